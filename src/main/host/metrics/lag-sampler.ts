/** Samples event loop lag: how late a timer fires. */
import { every, type Timers } from '../../util/timers'

const INTERVAL_MS = 50

export class LagSampler {
  readonly close: () => void
  readonly #timers: Timers
  #sampledAtMs: number
  #lagsMs: number[] = []

  constructor(timers: Timers) {
    this.#timers = timers
    this.#sampledAtMs = timers.now()
    // Node's built-in monitor forgets its last sample whenever it is read, and so misses a delay at that moment.
    this.close = every(
      INTERVAL_MS,
      () => this.#sample(),
      (ms, task) => timers.background(ms, task)
    )
  }

  /** The samples since the last call, in ascending order. There is at least one. */
  take(): number[] {
    this.#sample()
    return this.#lagsMs.splice(0).sort((a, b) => a - b)
  }

  #sample(): void {
    const now = this.#timers.now()
    this.#lagsMs.push(Math.max(0, now - this.#sampledAtMs - INTERVAL_MS))
    this.#sampledAtMs = now
  }
}
