/** The random distributions that simulations need. */
import { SeededRandom } from '../faults/seeded-random'

export class SimRandom extends SeededRandom {
  /** An integer, 0 ≤ n < `below`. */
  int(below: number): number {
    return Math.floor(this.next() * below)
  }

  pick<T>(from: readonly T[]): T {
    return from[this.int(from.length)] as T
  }

  /** Log-uniform between `low` and `high`. */
  magnitude(low: number, high: number): number {
    return low * (high / low) ** this.next()
  }
}
