/** Opens on a viewer's screen the walkthrough of what has just happened to the ring. */
import type { Recorded } from '../../../shared/events'
import { subjectsIn } from '../../../shared/walkthrough/subjects'
import type { Subject } from '../../../shared/walkthrough/types'
import { titleOf } from '../../../shared/walkthrough/walkthrough'
import { indexOf, playerStore, playSubject, replay, subjectOfEvent } from '../../actions/player'
import { toast } from '../../actions/window'
import { windowStore } from '../../state/lab'
import type { WindowState } from '../../state/window-state'

/** Changes that arrive within this time are considered together. */
const GATHER_MS = 300
/** Requests closer together than this come from a program, not from a presenter who explains them. */
const REQUEST_GAP_MS = 1500
/** Actions that build a whole ring. Its nodes' joins are not explained. */
const BUILDS_RING = /^(lab\.(start|reset|reopen)|ring\.attach|\w+\.restore)$/
const BUILDING_MS = 30_000

/** Runs until the returned function is called. `isWanted` says whether the window shows walkthroughs now. */
export function followPresenter(isWanted: (state: WindowState) => boolean): () => void {
  let seen: { startedAt: number; seq: number } | null = null
  let timer: ReturnType<typeof setTimeout> | undefined
  const check = (): void => {
    clearTimeout(timer)
    timer = undefined
    const state = windowStore.get()
    const { startedAt, seq, events } = state.live
    const afterSeq = seen?.startedAt === startedAt ? seen.seq : seq
    seen = { startedAt, seq }
    const showsRaft = state.pinned?.kind === 'service' && state.pinned.service === 'raft'
    const subject = isWanted(state) ? newSubject(events, afterSeq, showsRaft) : undefined
    if (subject !== undefined) offer(('event' in subject ? null : subjectOfEvent(subject.seq)) ?? subject)
  }
  const stop = windowStore.subscribe(() => {
    const { loaded, startedAt, events } = windowStore.get().live
    if (loaded && seen?.startedAt !== startedAt) check()
    else if (seen !== null && (events.at(-1)?.seq ?? 0) > seen.seq) timer ??= setTimeout(check, GATHER_MS)
  })
  return () => {
    stop()
    clearTimeout(timer)
  }
}

/** The subject worth following among the events after `afterSeq`. A change of the ring outranks a request. */
export function newSubject(events: readonly Recorded[], afterSeq: number, showsRaft: boolean): Subject | undefined {
  const all = subjectsIn(events)
  // A subject can begin before the event that reveals it.
  const known = new Set(
    subjectsIn(events.filter(({ seq }) => seq <= afterSeq)).map(({ kind, seq }) => `${kind} ${seq}`)
  )
  const fresh = all.filter(({ kind, seq }) => !known.has(`${kind} ${seq}`))
  if (showsRaft) return fresh.find(({ kind }) => kind === 'election') ?? fresh.find(({ kind }) => kind === 'commit')
  const change = fresh.findLast((one) => one.kind !== 'request' && !('event' in one) && !buildsRing(events, one))
  const requests = all.filter(({ kind }) => kind === 'request')
  const [previous, request] = [requests.at(-2), requests.at(-1)]
  const isAlone = request !== undefined && request.atMs - (previous?.atMs ?? -Infinity) > REQUEST_GAP_MS
  return change ?? (isAlone && fresh.includes(request) ? request : undefined)
}

function buildsRing(events: readonly Recorded[], { kind, seq, atMs }: Subject): boolean {
  const action = events.findLast(
    (event) => event.type === 'user' && event.seq < seq && !event.action.startsWith('key.')
  )
  return (
    kind === 'join' && action?.type === 'user' && BUILDS_RING.test(action.action) && atMs - action.atMs < BUILDING_MS
  )
}

/** A viewer who is going through an earlier walkthrough at their own pace, or is typing, is not interrupted. */
function offer(subject: Subject): void {
  const player = playerStore.get()
  const step = player === null ? 0 : indexOf(player)
  const isStudying = player?.isPlaying === false && step > 0 && step < player.walkthrough.steps.length - 1
  const field = document.activeElement
  if (isStudying || (field instanceof HTMLInputElement && field.value !== ''))
    toast('info', `Now: ${titleOf(subject)}`, { action: { label: 'Show', run: () => void replay(subject) } })
  // The change has a caption, so a walkthrough that cannot be read is no error.
  else playSubject(subject).catch(() => undefined)
}
