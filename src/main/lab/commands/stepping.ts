/** Commands that step through the ring, one change at a time. */
import type { Responses } from '../../../shared/api/contract'
import { isOnLink } from '../../../shared/model/fault'
import type { HeldView } from '../../../shared/model/held-messages'
import type { FaultView } from '../../../shared/model/schemas/faults'
import { LIVE_STATES } from '../../../shared/model/types'
import { endsStep, STEPPING } from '../../../shared/model/stepping'
import { LabFailure } from '../../host/protocol/failure'
import { sleep } from '../../util/timers'
import type { LabContext } from '../lab-context'
import type { CommandTable } from './types'

/** A step ends without a change after this long. That is enough for a hung node to be found down. */
const MAX_STEP_MS = 5000
/** The same for a ring on which nothing is wrong or under way, plus its links' delay. */
const AT_REST_MS = 300
/** An exponential delay exceeds this many times its jitter in less than 1 % of messages. */
const JITTERS = 5
/** How long to wait for the reply to a delivered request, before the next message is delivered. */
const REPLY_MS = 100
const POLL_MS = 1
const MAX_REPORTED = 16

export function steppingCommands(lab: LabContext): Pick<CommandTable, 'held.stepThrough' | 'held.next'> {
  const { model } = lab
  let isInStep = false
  return {
    'held.stepThrough': () => {
      const nodes = [...model.nodes.values()].filter(({ state }) => LIVE_STATES.includes(state))
      const remote = nodes.find((node) => node.process !== undefined || node.outside === true)
      if (remote !== undefined)
        throw new LabFailure('conflict', `cannot step through a node in another process: ${remote.id}`)
      return lab.act('held.stepThrough', 'step through', [], async () => {
        await lab.clock.set({ rate: model.clock.rate, paused: true, stepping: true })
        return {}
      })
    },
    'held.next': async () => {
      if (lab.clock.requested.stepping !== true)
        throw new LabFailure('conflict', 'not stepping through the ring: send held.stepThrough first')
      if (isInStep) throw new LabFailure('conflict', 'a step is already running')
      isInStep = true
      return step(lab).finally(() => (isInStep = false))
    }
  }
}

/** Runs the nodes' clock and delivers messages until something changes. The model's clock stays paused meanwhile. */
async function step(lab: LabContext): Promise<Responses['held.next']> {
  const { model, host, timers } = lab
  const delivered: HeldView[] = []
  let changed = false
  const unsubscribe = model.subscribe((update) => {
    if (update.kind === 'batch') changed ||= update.events.some((event) => endsStep(event, model.nodes))
  })
  const poll = async (): Promise<void> => {
    await sleep(timers, POLL_MS)
    await host.call('sync', {})
    model.flush()
  }
  const isOn = (): boolean => !changed && lab.clock.requested.stepping === true
  const waiting = (): HeldView[] => model.held.filter(({ caughtBy }) => caughtBy === STEPPING)
  const startedMs = timers.now()
  /** When a client's request last made progress. A delayed message of it is under way, but not waiting. */
  let activeMs = startedMs
  const quietMs = model.faults.reduce((sum, fault) => sum + maxDelayMs(fault), AT_REST_MS)
  const isOver = (): boolean =>
    timers.now() - startedMs > MAX_STEP_MS ||
    (timers.now() - activeMs > quietMs && waiting().length === 0 && isAtRest(lab))
  try {
    await host.call('clock', { rate: 1, paused: false, stepping: true })
    for (await poll(); isOn() && !isOver();) {
      const [oldest] = waiting()
      if (oldest !== undefined) {
        delivered.push(oldest)
        if (oldest.trace?.kind === 'request') activeMs = timers.now()
        await host.call('decide', { held: [oldest.held], decision: 'deliver', ms: 0 })
      }
      const [before, untilMs] = [new Set(model.held.map(({ held }) => held)), timers.now() + REPLY_MS]
      // Waiting for a delayed request would hold up the other messages until their deadlines pass.
      const isPrompt = oldest?.isAnswer === false && !model.faults.some((fault) => delays(fault, oldest))
      const awaitsReply = (): boolean => isPrompt && timers.now() < untilMs && !hasEffect(oldest, before, model.held)
      do await poll()
      while (isOn() && awaitsReply())
    }
  } finally {
    await host.call('clock', lab.clock.requested)
    model.flush()
    unsubscribe()
  }
  return { changed, delivered: delivered.slice(-MAX_REPORTED) }
}

/** Whether the receiver of a request has sent anything since. */
const hasEffect = ({ to }: HeldView, before: ReadonlySet<string>, now: readonly HeldView[]): boolean =>
  now.some(({ held, from }) => from === to && !before.has(held))

/** How long a fault can keep a message under way. */
function maxDelayMs({ state, what }: FaultView): number {
  if (state !== 'on') return 0
  if (what.kind === 'delay') return what.ms + JITTERS * what.jitterMs
  if (what.kind === 'reorder') return what.ms
  return what.kind === 'bandwidth' ? MAX_STEP_MS : 0
}

const delays = (fault: FaultView, { from, to }: HeldView): boolean =>
  maxDelayMs(fault) > 0 && isOnLink(fault.what, from, to)

function isAtRest({ model }: LabContext): boolean {
  const { health, copies } = model.state()
  return health.joining === 0 && health.behind.length === 0 && (copies?.short ?? 0) === 0
}
