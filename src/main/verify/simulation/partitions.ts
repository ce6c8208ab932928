/** The partition of a simulated network: its sides, and the links between them that have healed already. */
import type { Fault } from '../../../shared/model/fault'
import type { Id } from '../../../shared/ring/ids'
import type { SimFaults } from './fault-interpreter'
import type { World } from './world'

const TITLE = 'partition'

export class Partitions {
  readonly #world: World
  readonly #faults: SimFaults
  #sides: Id[][] = []
  #untilMs = 0
  #count = 0
  readonly #healed = new Set<string>()

  constructor(world: World, faults: SimFaults) {
    this.#world = world
    this.#faults = faults
    world.sideOf = (id) => {
      const index = this.#sides.findIndex((ids) => ids.includes(id))
      return this.isActive && index >= 0 ? { partition: this.#count, index } : null
    }
  }

  get isActive(): boolean {
    return this.#untilMs > this.#world.clock.now()
  }

  get sides(): readonly (readonly Id[])[] {
    return this.#sides
  }

  /** Cuts the sides off from each other for `ms`. */
  begin(sides: Id[][], ms: number): Promise<void> {
    this.#count++
    this.#sides = sides
    this.#untilMs = this.#world.clock.now() + ms
    this.#healed.clear()
    return this.#apply()
  }

  /** Puts a starting node on the side of its contact. */
  async sideWith(id: Id, contact: Id): Promise<void> {
    const side = this.#sides.find((ids) => ids.includes(contact))
    if (!this.isActive || side === undefined || side.includes(id)) return
    this.#sides = this.#sides.map((ids) => (ids === side ? [...ids, id] : ids.filter((one) => one !== id)))
    await this.#apply()
  }

  /** Restores the links between these pairs of nodes, in both directions. */
  heal(links: readonly (readonly [Id, Id])[]): Promise<void> {
    for (const [one, other] of links) this.#healed.add(`${one} ${other}`).add(`${other} ${one}`)
    return this.#apply()
  }

  end(): Promise<void> {
    this.#untilMs = 0
    return this.#apply()
  }

  /** The new cuts are set before the old ones are cleared, to leave no gap. */
  async #apply(): Promise<void> {
    const faults = this.isActive ? this.#cuts() : []
    const forMs = this.#untilMs - this.#world.clock.now()
    const [view] = faults.length === 0 ? [] : await this.#faults.set({ faults, forMs, title: TITLE })
    await this.#faults.clear(({ title, group }) => title === TITLE && group !== view?.group)
  }

  #cuts(): Fault[] {
    return this.#sides.flatMap((side) => {
      const others = this.#sides.filter((one) => one !== side).flat()
      // Until a link heals, one fault covers a whole side.
      const senders = this.#healed.size === 0 ? [side] : side.map((id) => [id])
      return senders.flatMap((from): Fault[] => {
        const to = others.filter((id) => !this.#healed.has(`${from[0]} ${id}`))
        return from.length === 0 || to.length === 0 ? [] : [{ kind: 'cut', from: [...from], to }]
      })
    })
  }
}
