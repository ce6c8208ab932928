/** Samples event loop lag: how late a timer fires. */
import type { Timers } from '../../util/timers'

const INTERVAL_MS = 50
/** In a calm ring, the sampler would otherwise cause most of the thread's wake-ups. */
const CALM_INTERVAL_MS = 500

export class LagSampler {
  readonly #timers: Timers
  #intervalMs = INTERVAL_MS
  #dueMs = 0
  #cancel: () => void = () => {}
  #lagsMs: number[] = []

  // Node's built-in monitor forgets its last sample whenever it is read, and so misses a delay at that moment.
  constructor(timers: Timers) {
    this.#timers = timers
    this.#arm(timers.now())
  }

  /** Sets how often to sample, from the next sample on. */
  setCalm(isCalm: boolean): void {
    this.#intervalMs = isCalm ? CALM_INTERVAL_MS : INTERVAL_MS
  }

  /** The samples since the last call, in ascending order. There is at least one. */
  take(): number[] {
    this.#sample()
    return this.#lagsMs.splice(0).sort((a, b) => a - b)
  }

  close(): void {
    this.#cancel()
  }

  readonly #sample = (): void => {
    const now = this.#timers.now()
    this.#lagsMs.push(Math.max(0, now - this.#dueMs))
    this.#arm(now)
  }

  #arm(nowMs: number): void {
    this.#cancel()
    this.#dueMs = nowMs + this.#intervalMs
    this.#cancel = this.#timers.background(this.#intervalMs, this.#sample)
  }
}
