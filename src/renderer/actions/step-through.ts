/** Steps through the live ring, and shows each change in the player. */
import { changeSteps } from '../../shared/walkthrough/changes'
import type { Step } from '../../shared/walkthrough/types'
import { requestOrToast } from './lab'
import { toast } from './window'
import { windowStore } from '../state/lab'
import { sendRequest } from '../state/session'
import { goTo, indexOf, playerStore, showWalkthrough } from './player'

/** How many earlier changes Back can reach. */
const MAX_STEPS = 10

let isBusy = false

/** Begins stepping or, if that is on, shows the next change. */
export async function stepThrough(): Promise<void> {
  if (windowStore.get().live.clock.stepping !== true) return void (await requestOrToast('held.stepThrough', {}))
  const player = playerStore.get()
  const isOwn = player?.advance !== undefined
  // One message can cause several changes. Show them all before the ring moves on.
  if (isOwn && indexOf(player) < player.walkthrough.steps.length - 1) return goTo(indexOf(player) + 1)
  if (isBusy) return
  isBusy = true
  await showNext(isOwn ? player.walkthrough.steps : []).finally(() => (isBusy = false))
}

async function showNext(earlier: readonly Step[]): Promise<void> {
  const before = await sendRequest('lab.state', {})
  const next = await requestOrToast('held.next', {})
  if (!before.ok || next === null) return
  const state = before.value
  // A batch can be stamped a little before the state was read, so select by event number.
  const read = await sendRequest('record.batches', {
    afterMs: Math.max(0, state.atMs - 1000),
    toMs: Number.MAX_SAFE_INTEGER
  })
  const batches = read.ok ? read.value.batches.filter(({ lastSeq }) => lastSeq > state.seq) : []
  const fresh = changeSteps(state, batches, next.delivered)
  const [first] = fresh
  if (first === undefined)
    return toast('info', 'Nothing changed. Add a node, crash one or send a request, then step again.')
  const steps = [...earlier.slice(-MAX_STEPS), ...fresh]
  const { density, settings } = state
  const times = { fromMs: first.atMs, tookMs: 0, calls: 0 }
  const walkthrough = {
    title: 'Step through',
    steps,
    ...times,
    bits: settings.bits,
    density,
    isComplete: true,
    notes: [],
    parts: []
  }
  showWalkthrough(walkthrough, { stepId: first.id, isPlaying: false, advance: () => void stepThrough() })
}
