/** A Random port seeded by a string. */
import { mulberry32 } from '../../shared/util/random'
import type { Random } from '../chord/ports'

export class SeededRandom implements Random {
  readonly #next: () => number

  /** Different seeds give independent streams, so callers derive substreams by appending a label. */
  constructor(seed: string) {
    let state = 0x9e3779b9
    for (let i = 0; i < seed.length; i++) state = Math.imul(state ^ seed.charCodeAt(i), 0x01000193)
    this.#next = mulberry32(state)
  }

  next(): number {
    return this.#next()
  }

  chance(probability: number): boolean {
    return this.next() < probability
  }
}
