/**
 * Faults of whole machines: all their virtual nodes crash or leave together. A crash must not lose an acknowledged
 * write while fewer than a majority of its view's members are on the machine or already down.
 */
import type { Id } from '../../../shared/ring/ids'
import { mayFail } from './fault-budget'
import type { PlannedFault } from './planned-fault'
import type { SimFaults } from './fault-interpreter'
import { name, type Slot } from './slot'
import type { World } from './world'

export class MachineFaults {
  readonly #world: World
  readonly #faults: SimFaults
  readonly #log: (text: string) => void

  constructor(world: World, faults: SimFaults, log: (text: string) => void) {
    this.#world = world
    this.#faults = faults
    this.#log = log
  }

  /** Applies the fault to the machine of `one`, if the guard allows it. */
  play(fault: PlannedFault, one: Slot | undefined): void {
    const isThere = ({ machine }: Slot): boolean => machine !== undefined && machine === one?.machine
    const slots = this.#world.up().filter((slot) => slot === one || isThere(slot))
    const ids = slots.map(({ id }) => id)
    const how = fault.kind === 'machine-leave' ? 'leave' : 'crash'
    if (slots.length === 0 || slots.some(({ leaving }) => leaving) || !mayFail(this.#world, how, ...ids)) return
    const who = slots.map(name).join(', ')
    if (how === 'leave') {
      this.#log(`a machine leaves: ${who}`)
      for (const slot of slots) this.#world.leave(slot, ids)
    } else void this.#crash(ids, who, fault.b < 0.3)
  }

  async #crash(ids: readonly Id[], who: string, silent: boolean): Promise<void> {
    const { ledger, views, data } = this.#world
    // With two lineages, the view that counts is the one that acknowledged the write.
    const safe = [...ledger.debts].filter(
      ([keyId, { version }]) =>
        views.survives(keyId, ids, data.hasForked(keyId) ? version.writer : null) && !data.wasForgotten(keyId, version)
    )
    this.#log(`a machine crashes${silent ? ' and is silent' : ''}: ${who}`)
    await this.#faults.set({ faults: [{ kind: 'crash', nodes: [...ids], silent }] })
    const lost = safe.find(([keyId]) => !ledger.debts.has(keyId))
    if (lost !== undefined) data.found('K11 a machine takes no write with it', `${lost[1].key} was lost with ${who}`)
  }
}
