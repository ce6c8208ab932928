/** Randomness for simulations: the draws that runs need. */
import { SeededRandom } from '../faults/seeded-random'

export class SimRandom extends SeededRandom {
  /** A whole number, 0 ≤ n < `below`. */
  int(below: number): number {
    return Math.floor(this.next() * below)
  }

  pick<T>(from: readonly T[]): T {
    return from[this.int(from.length)] as T
  }

  /** Between `low` and `high`, every order of magnitude equally likely. */
  magnitude(low: number, high: number): number {
    return low * (high / low) ** this.next()
  }
}
