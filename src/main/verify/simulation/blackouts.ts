/**
 * All processes end at once, as when the power fails or a person quits the lab. Then the ring begins anew from its disks: one
 * node founds it, and the others join. Nobody knows the views of before.
 */
import type { Id } from '../../../shared/ids'
import type { PlannedFault } from './profile'
import type { SimFaults } from './fault-interpreter'
import { SimRandom } from '../../sim/random'
import { name, type Slot } from './slot'
import type { World } from './world'

export interface BlackoutDeps {
  log(text: string): void
  freshId(share: number): Id
  /** Gives the next process of a slot its clock and its disk. Resolves to whether it can start. */
  prepare(slot: Slot): Promise<boolean>
}

/** Share of the blackouts after which a new, empty node founds the ring. */
const EMPTY_FOUNDER = 0.2

export class Blackouts {
  readonly #world: World
  readonly #faults: SimFaults
  readonly #deps: BlackoutDeps
  /** Who is still to start again, the founder first. */
  #down: Slot[] = []

  constructor(world: World, faults: SimFaults, deps: BlackoutDeps) {
    this.#world = world
    this.#faults = faults
    this.#deps = deps
  }

  play({ a, b, c, ms }: PlannedFault): void {
    const world = this.#world
    if (this.#down.length > 0) return
    const up = world.up()
    const first = Math.floor(a * up.length)
    this.#down = [...up.slice(first), ...up.slice(0, first)]
    if (b < EMPTY_FOUNDER) this.#down.unshift(world.addSlot(this.#deps.freshId(c)))
    this.#deps.log(`all nodes crash, and start again after ${Math.ceil(ms)} ms`)
    for (const slot of up) this.#faults.crash(slot)
    world.network.era++
    world.views.forget()
    world.data.blackout()
    // The lab starts its nodes at once. Nodes in processes of their own may come one by one.
    const random = new SimRandom(`${world.profile.seed}/blackout/${c}`)
    const gapMs = c < 0.5 ? 0 : random.magnitude(1, 2000)
    for (const i of this.#down.keys()) world.clock.deadline(ms + i * gapMs, () => void this.#startNext())
  }

  /** The faults are over: whoever is still to start does so at once. */
  async stop(): Promise<void> {
    while (this.#down.length > 0) await this.#startNext()
  }

  async #startNext(): Promise<void> {
    const world = this.#world
    const slot = this.#down.shift()
    if (slot === undefined || slot.node !== null) return
    // Its disk is in order again when the faults end, at the latest.
    if (!(await this.#deps.prepare(slot))) return void this.#down.push(slot)
    const contacts = world.members().slice(0, 3)
    world.log(`${name(slot)} ${contacts.length === 0 ? 'founds the ring' : 'joins'} with ${slot.store.size} records`)
    if (contacts.length === 0) world.boot(slot).bootstrap(true)
    else world.join(slot, contacts)
  }
}
