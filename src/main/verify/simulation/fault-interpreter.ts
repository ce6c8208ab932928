/**
 * The simulator's interpreter of faults: what befalls messages and clocks goes into the ring's table, and nodes crash, hang
 * and stand still. Scenarios and the faults that a seed draws both come this way.
 */
import { isMessage, type MessageCondition } from '../../../shared/formats/condition'
import { type Fault, type FaultView, isLinkFault, namesOf, type NodeFault } from '../../../shared/api/fault'
import type { Id } from '../../../shared/ids'
import type { RingFacts } from '../../faults/conditions'
import type { FaultableMessage } from '../../faults/message'
import { type FaultOrder, FaultSchedule } from '../../faults/schedule'
import type { Slot } from './slot'
import type { World } from './world'

export class SimFaults {
  readonly #world: World
  readonly #schedule: FaultSchedule
  readonly #contacts: () => readonly Slot[]

  /** Nodes that start again when their crash is taken back join through `contacts`. */
  constructor(world: World, contacts: () => readonly Slot[]) {
    this.#world = world
    this.#contacts = contacts
    const { clock, faults, profile } = world
    // Once the message has gone where it goes: the table is being asked about it.
    faults.onSpent = (fault) => void clock.deadline(0, () => this.#schedule.end(fault))
    this.#schedule = new FaultSchedule({
      clock,
      atMs: () => clock.now(),
      changed: (views) => {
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

  get views(): FaultView[] {
    return this.#schedule.views
  }

  /** Sets faults off; those that begin now have begun when it resolves, within the same event of the simulation. */
  async set(order: FaultOrder): Promise<FaultView[]> {
    const views = await this.#schedule.set(order)
    const [view] = views
    if (view !== undefined && order.when !== undefined && isMessage(order.when)) this.#await(order.when, view.group)
    return views
  }

  /** The faults of a group begin before the message that they wait for leaves; then it meets what it set off. */
  #await(message: MessageCondition, group: string): void {
    const { faults } = this.#world
    const deliver = (): void => {
      const mine = faults.heldMessages.views.filter(({ caughtBy }) => caughtBy === group)
      faults.heldMessages.decide(
        mine.map(({ held }) => held),
        'deliver'
      )
    }
    faults.watch({
      name: group,
      message,
      seen: () => {
        void this.#schedule.comeTrue(group).then(deliver)
        return true
      }
    })
  }

  /**
   * Calls `then` in an event of its own, once the `nth` message of a kind is on its way: nobody dies in the middle of a
   * line of code. Of one `name` the latest call waits.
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

  /** Takes back the faults that `which` accepts. */
  clear(which: (fault: FaultView) => boolean): Promise<number> {
    return this.#schedule.clear(which)
  }

  /** Looks whether conditions have come true. */
  check(facts: RingFacts): void {
    this.#schedule.check(facts)
  }

  /** Somebody ended by hand what a fault had done to a node. */
  forget(id: Id, kind: 'crash' | 'hang'): void {
    this.#schedule.forget((node, { what }) => node === id && what.kind === kind)
  }

  #act(fault: Fault, phase: 'begin' | 'end'): void {
    if (isLinkFault(fault)) return
    for (const id of namesOf(fault.nodes)) {
      const slot = this.#world.slots.find((one) => one.id === id)
      if (slot !== undefined) this.#befall(slot, fault, phase)
    }
  }

  #befall(slot: Slot, fault: NodeFault, phase: 'begin' | 'end'): void {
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

  /** Ends the process of a node at once; a hang of it is over. */
  crash(slot: Slot, withHost = false): void {
    if (slot.node === null) return
    this.forget(slot.id, 'hang')
    this.#world.crash(slot, withHost)
  }
}
