/**
 * Applies faults in the simulator: message and clock faults go into the fault table, and nodes crash, hang or pause.
 */
import type { MessageCondition } from '../../../shared/model/condition'
import { type Fault, type FaultView, isLinkFault, namesOf, type NodeFault } from '../../../shared/model/fault'
import type { Id } from '../../../shared/ring/ids'
import type { FaultableMessage } from '../../faults/message'
import { type FaultRequest, FaultSchedule } from '../../faults/schedule'
import type { Slot } from './slot'
import type { World } from './world'

export class SimFaults {
  readonly #world: World
  readonly #schedule: FaultSchedule
  readonly #contacts: () => readonly Slot[]
  #isCalm = true

  /** Nodes that restart when their crash fault is cleared join through `contacts`. */
  constructor(world: World, contacts: () => readonly Slot[]) {
    this.#world = world
    this.#contacts = contacts
    const { clock, faults, profile } = world
    // Deferred until the message has been routed, because the table is in the middle of deciding on it.
    faults.onSpent = (fault) => void clock.deadline(0, () => this.#schedule.end(fault))
    this.#schedule = new FaultSchedule({
      clock,
      atMs: () => clock.now(),
      changed: (views) => {
        this.#isCalm = views.every(
          ({ state, what }) => state !== 'on' || what.kind === 'crash' || what.kind === 'clock'
        )
        const on = views.filter(({ state, what }) => state === 'on' && what.kind !== 'crash' && what.kind !== 'hang')
        faults.set(
          on.map(({ fault, what, flap }) => ({ fault, what, flap })),
          profile.seed
        )
      },
      begin: (fault) => this.#act(fault, 'begin'),
      end: (fault) => this.#act(fault, 'end'),
      onPhase: () => undefined
    })
  }

  /** Whether every node that runs can answer every other. */
  get isCalm(): boolean {
    return this.#isCalm
  }

  /** Sets faults. Immediate ones are in effect when it resolves, within the same simulation event. */
  set(order: Omit<FaultRequest, 'when'>): Promise<FaultView[]> {
    return this.#schedule.set(order)
  }

  /**
   * Calls `then` once the `nth` matching message is in flight, in a separate event, so that no node dies in the middle
   * of a function. A later call with the same `name` replaces the earlier one.
   */
  atMessage(name: string, message: MessageCondition, nth: number, then: (message: FaultableMessage) => void): void {
    const { faults, clock } = this.#world
    faults.watch({
      name,
      message,
      seen: (seen) => {
        if (nth > 1) this.atMessage(name, message, nth - 1, then)
        else clock.deadline(0, () => then(seen))
        return false
      }
    })
  }

  /** Clears the faults that match `which`. */
  clear(which: (fault: FaultView) => boolean): Promise<number> {
    return this.#schedule.clear(which)
  }

  /** Drops a node from a fault whose effect the caller has ended directly. */
  forget(id: Id, kind: 'crash' | 'hang'): void {
    this.#schedule.forget((node, { what }) => node === id && what.kind === kind)
  }

  #act(fault: Fault, phase: 'begin' | 'end'): void {
    if (isLinkFault(fault)) return
    for (const id of namesOf(fault.nodes)) {
      const slot = this.#world.slots.find((one) => one.id === id)
      if (slot !== undefined) this.#apply(slot, fault, phase)
    }
  }

  #apply(slot: Slot, fault: NodeFault, phase: 'begin' | 'end'): void {
    const world = this.#world
    const isUp = slot.node !== null
    if (fault.kind === 'crash') {
      if (phase === 'begin') this.crash(slot, fault.silent)
      if (phase === 'end' && !isUp) world.join(slot, this.#contacts())
    } else if (fault.kind === 'hang') {
      if (phase === 'end') world.faults.resume(slot.id)
      else if (isUp && !slot.leaving) world.faults.hang(slot.id)
    } else if (fault.kind === 'pause' && phase === 'end') slot.pausedMs = world.clock.now()
  }

  /** Kills a node's process, which also ends its hang. */
  crash(slot: Slot, withHost = false): void {
    if (slot.node === null) return
    this.forget(slot.id, 'hang')
    this.#world.crash(slot, withHost)
  }
}
