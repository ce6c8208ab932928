/**
 * Blackouts: all processes stop at once, as when the power fails or the user quits the lab. The ring then restarts from
 * its disks: one node bootstraps it, and the others join. No node remembers the earlier views.
 */
import type { Id } from '../../../shared/ring/ids'
import type { PlannedFault } from './planned-fault'
import type { SimFaults } from './fault-interpreter'
import { SimRandom } from '../../sim/random'
import { name, type Slot } from './slot'
import type { World } from './world'

export interface BlackoutDeps {
  log(text: string): void
  freshId(share: number): Id
  /** Sets up the clock and disk of a slot's next process. Resolves to whether it can start. */
  prepare(slot: Slot): Promise<boolean>
}

/** Fraction of blackouts after which a new, empty node bootstraps the ring. */
const EMPTY_FIRST_NODE = 0.2

export class Blackouts {
  readonly #world: World
  readonly #faults: SimFaults
  readonly #deps: BlackoutDeps
  /** The slots that have yet to restart, the bootstrap node first. */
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
    if (b < EMPTY_FIRST_NODE) this.#down.unshift(world.addSlot(this.#deps.freshId(c)))
    this.#deps.log(`all nodes crash, and start again after ${Math.ceil(ms)} ms`)
    for (const slot of up) this.#faults.crash(slot)
    world.network.era++
    world.views.forget()
    world.data.blackout()
    // The lab starts its nodes together, but nodes in separate processes may start one by one.
    const random = new SimRandom(`${world.profile.seed}/blackout/${c}`)
    const gapMs = c < 0.5 ? 0 : random.magnitude(1, 2000)
    for (const i of this.#down.keys()) world.clock.deadline(ms + i * gapMs, () => void this.#startNext())
  }

  /** Ends the faults: restarts all remaining nodes at once. */
  async stop(): Promise<void> {
    while (this.#down.length > 0) await this.#startNext()
  }

  async #startNext(): Promise<void> {
    const world = this.#world
    const slot = this.#down.shift()
    if (slot === undefined || slot.node !== null) return
    // Try again later: the disk recovers when the faults end, at the latest.
    if (!(await this.#deps.prepare(slot))) return void this.#down.push(slot)
    const contacts = world.members().slice(0, 3)
    world.log(
      `${name(slot)} ${contacts.length === 0 ? 'bootstraps the ring' : 'joins'} with ${slot.store.size} records`
    )
    if (contacts.length === 0) world.boot(slot).bootstrap(true)
    else world.join(slot, contacts)
  }
}
