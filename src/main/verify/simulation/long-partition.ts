/**
 * A partition that outlasts several view changes. A holder of the keys is cut off, alone or with others. Meanwhile
 * nodes stop, restart and join one at a time, so that its view becomes outdated. Then the links heal one by one.
 */
import type { Id } from '../../../shared/ring/ids'
import { pause } from '../../chord/timers'
import { SimRandom } from '../../sim/random'
import { keepsMajorities } from './fault-budget'
import type { Partitions } from './partitions'
import type { PlannedFault } from './planned-fault'
import { name, type Slot } from './slot'
import type { World } from './world'

/** The actions that the nemesis carries out for this fault. */
export interface LongPartitionActions {
  log(text: string): void
  crash(slot: Slot): void
  restart(slot: Slot, contact: Slot): void
  join(contact: Slot, share: number): void
}

/** The partition ends with its last link, not by a timer. */
const FOREVER_MS = 3_600_000
/** Clients work for about this many events after each step. They rest in between, or a run would take minutes. */
const BURST_EVENTS = 200
const POLL_MS = 10

export class LongPartition {
  readonly #world: World
  readonly #partitions: Partitions
  readonly #actions: LongPartitionActions
  #random = new SimRandom('')
  #isPlaying = false
  #isStopped = false

  constructor(world: World, partitions: Partitions, actions: LongPartitionActions) {
    this.#world = world
    this.#partitions = partitions
    this.#actions = actions
  }

  get isPlaying(): boolean {
    return this.#isPlaying
  }

  stop(): void {
    this.#isStopped = true
  }

  /** `ms` is the longest time between two steps. */
  async play({ a, b, c, ms }: PlannedFault): Promise<void> {
    const members = this.#world.members()
    const holders = members.filter(({ store }) => store.size > 0)
    const isolated = holders[Math.floor(a * holders.length)]
    if (this.#partitions.isActive || isolated === undefined) return
    this.#random = new SimRandom(`${this.#world.profile.seed}/long-partition/${b}`)
    const near = members.filter((slot) => slot === isolated || this.#random.chance(c < 0.6 ? 0 : 0.25))
    const far = this.#world.slots.filter((slot) => !near.includes(slot))
    // If all nodes of a side were replaced, nothing would lead the other side to it. The guarantee excludes that.
    const running = far.filter((slot) => members.includes(slot))
    const witness = this.#random.pick(running.filter((slot) => !holders.includes(slot))) ?? running[0]
    this.#world.witnesses = idsOf(witness === undefined ? [isolated] : [isolated, witness])
    this.#isPlaying = true
    this.#actions.log(`a long partition cuts off ${near.map(name).join(', ')}`)
    await this.#partitions.begin([idsOf(near), idsOf(far)], FOREVER_MS)
    for (let steps = 2 + this.#random.int(5); steps > 0 && (await this.#passTime(ms)); steps--)
      this.#changeMembership(holders)
    await this.#healLinks(ms)
    this.#world.witnesses = []
    this.#isPlaying = false
  }

  #changeMembership(holders: readonly Slot[]): void {
    const world = this.#world
    const random = this.#random
    const far = world.members().filter(({ id, leaving }) => !leaving && this.#partitions.sides[1]?.includes(id))
    const contact: Slot | undefined = random.pick(random.chance(0.85) ? far : world.members())
    const down: Slot | undefined = random.pick(world.slots.filter(({ node }) => node === null))
    const stoppable = far.length > 2 ? far.filter(({ id }) => !world.witnesses.includes(id)) : []
    const former = stoppable.filter((slot) => holders.includes(slot) && slot.incarnations === 1)
    const victim: Slot | undefined = random.pick(former.length > 0 && random.chance(0.8) ? former : stoppable)
    if (victim !== undefined && random.chance(0.65)) return this.#stopNode(victim)
    if (contact === undefined) return
    if (down !== undefined && random.chance(0.5)) this.#actions.restart(down, contact)
    else this.#actions.join(contact, random.next())
  }

  /** A partition makes both sides skip each other, so the theorem's guard would let no node stop. */
  #stopNode(slot: Slot): void {
    const world = this.#world
    if (this.#random.chance(0.6) && keepsMajorities(world, 'crash', [slot.id])) return this.#actions.crash(slot)
    if (!keepsMajorities(world, 'leave', [slot.id])) return
    this.#actions.log(`${name(slot)} leaves`)
    world.leave(slot)
  }

  /** Heals the links of some far nodes at a time. Those of stopped nodes often come first: they then refuse. */
  async #healLinks(ms: number): Promise<void> {
    const [near = [], far = []] = this.#partitions.sides
    const isDown = (id: Id): boolean => this.#world.slots.some((slot) => slot.id === id && slot.node === null)
    const downFirst = this.#random.chance(0.5)
    const rounds = 1 + this.#random.int(3)
    const roundOf = new Map(far.map((id) => [id, downFirst && isDown(id) ? 0 : this.#random.int(rounds + 1)]))
    for (let round = 0; round < rounds && (await this.#passTime(ms)); round++) {
      const healed = far.filter((id) => roundOf.get(id) === round)
      const slots = this.#world.slots.filter(({ id }) => healed.includes(id))
      if (slots.length > 0) this.#actions.log(`the links across the partition heal for ${slots.map(name).join(', ')}`)
      await this.#partitions.heal(near.flatMap((one) => healed.map((other) => [one, other] as const)))
    }
    if (!(await this.#passTime(ms))) return
    this.#actions.log('the long partition ends')
    await this.#partitions.end()
    await this.#work()
  }

  /** Lets the clients work, rest and work again. Resolves to false if the fault phase has ended. */
  async #passTime(mostMs: number): Promise<boolean> {
    await this.#work()
    const restMs = mostMs * this.#random.magnitude(0.1, 1)
    this.#world.restClients(restMs)
    await pause(this.#world.clock, restMs)
    await this.#work()
    return !this.#isStopped
  }

  async #work(): Promise<void> {
    const { clock } = this.#world
    for (const end = clock.ran + BURST_EVENTS; clock.ran < end && !this.#isStopped;) await pause(clock, POLL_MS)
  }
}

const idsOf = (slots: readonly Slot[]): Id[] => slots.map(({ id }) => id)
