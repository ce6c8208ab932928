/**
 * Faults in the middle of hand-offs: one of the two parties dies or stands still when a message of a certain verb is on its
 * way, the two are cut off from each other, or the message is lost, doubled, or comes when nobody waits for it any more.
 * And leaves at bad moments: right after a pause, or with a taker that stands still or dies meanwhile.
 */
import type { MessageCondition } from '../../../shared/formats/condition'
import type { Fault } from '../../../shared/api/fault'
import type { Decision } from '../../../shared/api/held-messages'
import type { Id } from '../../../shared/ids'
import type { FaultableMessage } from '../../faults/message'
import type { PlannedFault, HandoffKind } from './profile'
import { name, type Slot } from './slot'
import type { World } from './world'

/** What carries the parts of a fault out. */
export interface Hands {
  crash(slot: Slot | undefined, fault: PlannedFault, what: string): boolean
  /** Sets faults off for `ms`; `why` is put into the log behind them. */
  set(faults: readonly Fault[], ms: number, why: string): void
  /** Calls `then` when the `nth` message of a kind is on its way. */
  atMessage(message: MessageCondition, nth: number, then: (message: FaultableMessage) => void): void
  leave(slot: Slot): boolean
}

/** What nodes say to each other while a range changes hands. */
const VERBS = [
  'prepare',
  'accept',
  'install',
  'push',
  'branches',
  'fetch',
  'replacedWrites',
  'replicate',
  'confirm',
  'viewsOf',
  'retire',
  'bringHome'
]
const CRASHES = ['crash asker', 'crash answerer'] as const
/** What becomes of a message that is held. */
const DECISIONS = ['drop', 'duplicate', 'delay'] as const
const ACTIONS = [...CRASHES, 'pause asker', 'pause answerer', 'cut', ...DECISIONS] as const
type Action = (typeof ACTIONS)[number]

/** A message that comes too late is held for so long, ms: longer than any call waits, and than a bound of a hand-off. */
const LATE_MS = 1500
/** A message of a verb is waited for no longer than this, ms. */
const HOLD_MS = 600_000

/** The parts of a fault's three numbers that no other choice uses. */
function share(fault: PlannedFault): number {
  return (fault.a * 1009 + fault.c * 9973) % 1
}

function choose<T>(from: readonly T[], part: number): T {
  return from[Math.floor(part * from.length)] as T
}

const pause = ({ id }: Slot): Fault => ({ kind: 'pause', nodes: id })
const cut = (from: Slot, to: Slot): Fault => ({ kind: 'cut', from: from.id, to: to.id })

export class HandoffFaults {
  readonly #world: World
  readonly #hands: Hands
  /** What becomes of the next message of each verb, there or back, that is held. */
  readonly #decisions = new Map<string, Decision>()

  constructor(world: World, hands: Hands) {
    this.#world = world
    this.#hands = hands
    world.faults.heldMessages.onChange = () => void world.clock.deadline(0, () => this.#decide())
  }

  /** Waits for the message that the fault is meant for. */
  await(fault: PlannedFault, kind: HandoffKind): void {
    const verb = choose(VERBS, fault.a)
    const answers = fault.b < 0.5
    const action: Action = kind === 'crash-in-handoff' ? choose(CRASHES, share(fault)) : choose(ACTIONS, share(fault))
    const decision = DECISIONS.find((one) => one === action)
    if (decision !== undefined) return this.#hold(verb, answers, decision)
    this.#hands.atMessage({ message: verb, answers }, 1 + Math.floor(fault.c * 3), ({ from, to }) => {
      const [asker, answerer] = (answers ? [to, from] : [from, to]).map((id) => this.#slot(id))
      if (asker !== undefined && answerer !== undefined)
        this.#act(action, fault, { asker, answerer, message: answers ? `answer to ${verb}` : verb })
    })
  }

  /** The next message of a verb comes into the tray, and out of it as was decided. */
  #hold(method: string, isAnswer: boolean, decision: Decision): void {
    this.#decisions.set(`${method} ${isAnswer}`, decision)
    const what = isAnswer ? 'answers' : 'requests'
    const hold: Fault = { kind: 'hold', from: null, to: null, method, what, count: 1, freeze: false }
    this.#hands.set([hold], HOLD_MS, `to ${decision} it`)
  }

  #decide(): void {
    const { heldMessages: tray } = this.#world.faults
    for (const { held, method, isAnswer, deliverAtMs } of tray.views)
      if (deliverAtMs === null) tray.decide([held], this.#decisions.get(`${method} ${isAnswer}`) ?? 'deliver', LATE_MS)
  }

  #slot(id: Id | undefined): Slot | undefined {
    return this.#world.slots.find((slot) => slot.id === id && slot.node !== null)
  }

  #act(
    action: Action,
    fault: PlannedFault,
    { asker, answerer, message }: { asker: Slot; answerer: Slot; message: string }
  ): void {
    const when = `when the ${message} of ${name(asker)} and ${name(answerer)} is on its way`
    if (action === 'crash asker') this.#hands.crash(asker, fault, `crashes ${when}`)
    else if (action === 'crash answerer') this.#hands.crash(answerer, fault, `crashes ${when}`)
    else if (action === 'pause asker') this.#hands.set([pause(asker)], fault.ms, when)
    else if (action === 'pause answerer') this.#hands.set([pause(answerer)], fault.ms, when)
    else this.#hands.set([cut(asker, answerer), cut(answerer, asker)], fault.ms, when)
  }

  /** A node leaves, and the taker of its range stands still or dies before that is over. */
  leaveInDoubt(fault: PlannedFault, slot: Slot | undefined): void {
    if (slot === undefined) return
    const taker = this.#slot(slot.node?.beliefs().successors[0])
    if (taker === undefined || taker === slot || !this.#hands.leave(slot)) return
    const { mostMs } = this.#world.profile.conditions
    this.#world.clock.deadline(mostMs * 10 * fault.b, () => {
      if (fault.c < 0.4) this.#hands.crash(taker, fault, `crashes while ${name(slot)} leaves`)
      else this.#hands.set([pause(taker)], fault.ms, `while ${name(slot)} leaves`)
    })
  }

  /** A node stands still, and the one that takes its range over dies before it goes on. */
  crashBehindPause(fault: PlannedFault, slot: Slot | undefined): void {
    const next = this.#slot(slot?.node?.beliefs().successors[0])
    if (slot === undefined || next === undefined || next === slot) return
    this.#hands.set([pause(slot)], fault.ms, 'with the node behind it about to crash')
    this.#world.clock.deadline(fault.ms * fault.b, () => {
      this.#hands.crash(next, fault, `crashes behind ${name(slot)}, which stands still`)
    })
  }

  /** A node stands still, and leaves as soon as it goes on. */
  leaveAfterPause(fault: PlannedFault, slot: Slot | undefined): void {
    if (slot === undefined) return
    const { endpoint } = slot
    this.#hands.set([pause(slot)], fault.ms, 'and will leave then')
    this.#world.clock.deadline(fault.ms + fault.b * 200, () => {
      if (slot.endpoint === endpoint && endpoint !== null) this.#hands.leave(slot)
    })
  }
}
