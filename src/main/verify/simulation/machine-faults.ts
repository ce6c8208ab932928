/**
 * Machines with several places on the ring: all of them crash at once, or leave together. A crash takes no acknowledged write
 * with it while fewer than a majority of the members of its view are on the machine, or down already.
 */
import type { Id } from '../../../shared/ids'
import { mayFail } from './fault-budget'
import type { PlannedFault } from './profile'
import type { SimFaults } from './fault-interpreter'
import { name, type Slot } from './slot'
import type { World } from './world'

export class MachineFaults {
  readonly #world: World
  readonly #faults: SimFaults
  readonly #say: (text: string) => void

  constructor(world: World, faults: SimFaults, say: (text: string) => void) {
    this.#world = world
    this.#faults = faults
    this.#say = say
  }

  /** Befalls the machine of `one`, where nothing forbids it. */
  play(fault: PlannedFault, one: Slot | undefined): void {
    const isThere = ({ machine }: Slot): boolean => machine !== undefined && machine === one?.machine
    const places = this.#world.up().filter((slot) => slot === one || isThere(slot))
    const ids = places.map(({ id }) => id)
    const how = fault.kind === 'machine-leave' ? 'leave' : 'crash'
    if (places.length === 0 || places.some(({ leaving }) => leaving) || !mayFail(this.#world, how, ...ids)) return
    const who = places.map(name).join(', ')
    if (how === 'leave') {
      this.#say(`a machine leaves: ${who}`)
      for (const slot of places) this.#world.leave(slot, ids)
    } else void this.#crash(ids, who, fault.b < 0.3)
  }

  async #crash(ids: readonly Id[], who: string, silent: boolean): Promise<void> {
    const { ledger, views, data } = this.#world
    const kept = [...ledger.debts].filter(
      ([keyId, { version }]) => views.survives(keyId, ids) && !data.wasForgotten(keyId, version)
    )
    this.#say(`a machine crashes${silent ? ' and is silent' : ''}: ${who}`)
    await this.#faults.set({ faults: [{ kind: 'crash', nodes: [...ids], silent }] })
    const lost = kept.find(([keyId]) => !ledger.debts.has(keyId))
    if (lost !== undefined) data.found('K11 a machine takes no write with it', `${lost[1].key} went with ${who}`)
  }
}
