/**
 * Faults in the middle of a hand-off. When a message of a given method is in flight, its caller or callee crashes or
 * pauses, the link between them is cut, or the message is dropped, duplicated or delayed past its timeout. Also leaves
 * at bad moments: right after a pause, or while the successor pauses or crashes.
 */
import type { MessageCondition } from '../../../shared/model/condition'
import type { Fault } from '../../../shared/model/fault'
import type { Decision } from '../../../shared/model/held-messages'
import type { Id } from '../../../shared/ring/ids'
import type { FaultableMessage } from '../../faults/message'
import type { PlannedFault, HandoffKind } from './planned-fault'
import { name, type Slot } from './slot'
import type { World } from './world'

/** The actions that the nemesis carries out for these faults. */
export interface Actions {
  crash(slot: Slot | undefined, fault: PlannedFault, what: string): boolean
  /** Sets faults for `ms`; `why` is appended to their log line. */
  set(faults: readonly Fault[], ms: number, why: string): void
  /** Calls `then` when the `nth` matching message is in flight. */
  atMessage(message: MessageCondition, nth: number, then: (message: FaultableMessage) => void): void
  leave(slot: Slot): boolean
}

/** The methods that nodes call during a hand-off. */
const METHODS = [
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
const CRASHES = ['crash caller', 'crash callee'] as const
/** What may happen to a held message. */
const DECISIONS = ['drop', 'duplicate', 'delay'] as const
const ACTIONS = [...CRASHES, 'pause caller', 'pause callee', 'cut', ...DECISIONS] as const
type Action = (typeof ACTIONS)[number]

/** Delay of a late message, ms: longer than any call timeout or hand-off deadline. */
const LATE_MS = 1500
/** How long to wait for a message to hold, ms. */
const HOLD_MS = 600_000

/** Derives another random fraction from digits of the fault's numbers that no other choice uses. */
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
  readonly #actions: Actions
  /** The decision for the next held request or reply of each method. */
  readonly #decisions = new Map<string, Decision>()

  constructor(world: World, actions: Actions) {
    this.#world = world
    this.#actions = actions
    world.faults.heldMessages.onChange = () => void world.clock.deadline(0, () => this.#decide())
  }

  /** Waits for the message that triggers the fault. */
  await(fault: PlannedFault, kind: HandoffKind): void {
    const method = choose(METHODS, fault.a)
    const answers = fault.b < 0.5
    const action: Action = kind === 'crash-in-handoff' ? choose(CRASHES, share(fault)) : choose(ACTIONS, share(fault))
    const decision = DECISIONS.find((one) => one === action)
    if (decision !== undefined) return this.#hold(method, answers, decision)
    this.#actions.atMessage({ message: method, answers }, 1 + Math.floor(fault.c * 3), ({ from, to }) => {
      const [caller, callee] = (answers ? [to, from] : [from, to]).map((id) => this.#slot(id))
      if (caller !== undefined && callee !== undefined)
        this.#act(action, fault, { caller, callee, message: answers ? `answer to ${method}` : method })
    })
  }

  /** Holds the next message of a method, and then applies the decision to it. */
  #hold(method: string, isAnswer: boolean, decision: Decision): void {
    this.#decisions.set(`${method} ${isAnswer}`, decision)
    const what = isAnswer ? 'answers' : 'requests'
    const hold: Fault = { kind: 'hold', from: null, to: null, method, what, count: 1, freeze: false }
    this.#actions.set([hold], HOLD_MS, `to ${decision} it`)
  }

  #decide(): void {
    const { heldMessages } = this.#world.faults
    for (const { held, method, isAnswer, deliverAtMs } of heldMessages.views)
      if (deliverAtMs === null)
        heldMessages.decide([held], this.#decisions.get(`${method} ${isAnswer}`) ?? 'deliver', LATE_MS)
  }

  #slot(id: Id | undefined): Slot | undefined {
    return this.#world.slots.find((slot) => slot.id === id && slot.node !== null)
  }

  #act(
    action: Action,
    fault: PlannedFault,
    { caller, callee, message }: { caller: Slot; callee: Slot; message: string }
  ): void {
    const when = `when the ${message} of ${name(caller)} and ${name(callee)} is in flight`
    if (action === 'crash caller') this.#actions.crash(caller, fault, `crashes ${when}`)
    else if (action === 'crash callee') this.#actions.crash(callee, fault, `crashes ${when}`)
    else if (action === 'pause caller') this.#actions.set([pause(caller)], fault.ms, when)
    else if (action === 'pause callee') this.#actions.set([pause(callee)], fault.ms, when)
    else this.#actions.set([cut(caller, callee), cut(callee, caller)], fault.ms, when)
  }

  /** A node leaves, and the successor that takes over its range pauses or crashes before the leave completes. */
  leaveInDoubt(fault: PlannedFault, slot: Slot | undefined): void {
    if (slot === undefined) return
    const taker = this.#slot(slot.node?.beliefs().successors[0])
    if (taker === undefined || taker === slot || !this.#actions.leave(slot)) return
    const { mostMs } = this.#world.profile.conditions
    this.#world.clock.deadline(mostMs * 10 * fault.b, () => {
      if (fault.c < 0.4) this.#actions.crash(taker, fault, `crashes while ${name(slot)} leaves`)
      else this.#actions.set([pause(taker)], fault.ms, `while ${name(slot)} leaves`)
    })
  }

  /** A node pauses, and the successor that takes over its range crashes before it resumes. */
  crashBehindPause(fault: PlannedFault, slot: Slot | undefined): void {
    const next = this.#slot(slot?.node?.beliefs().successors[0])
    if (slot === undefined || next === undefined || next === slot) return
    this.#actions.set([pause(slot)], fault.ms, 'with its successor about to crash')
    this.#world.clock.deadline(fault.ms * fault.b, () => {
      this.#actions.crash(next, fault, `crashes behind ${name(slot)}, which is paused`)
    })
  }

  /** A node pauses, and leaves as soon as it resumes. */
  leaveAfterPause(fault: PlannedFault, slot: Slot | undefined): void {
    if (slot === undefined) return
    const { endpoint } = slot
    this.#actions.set([pause(slot)], fault.ms, 'and will then leave')
    this.#world.clock.deadline(fault.ms + fault.b * 200, () => {
      if (slot.endpoint === endpoint && endpoint !== null) this.#actions.leave(slot)
    })
  }
}
