/**
 * Adapts the number of concurrent requests to what the machine can finish before their deadline, as TCP adapts its congestion
 * window. Requests that all start at once share the CPU, and on a busy machine would all time out together.
 */

export const INITIAL_LIMIT = 4
export const MAX_LIMIT = 64
/** A request that is faster than this leaves room for twice as many within the deadline of 5 s. */
const FAST_MS = 1000

export class ConcurrencyLimit {
  readonly #nowMs: () => number
  readonly #waiting: (() => void)[] = []
  #limit = INITIAL_LIMIT
  #running = 0
  /** Counts the decreases. Requests that started in the same round fail for the same reason, and count once. */
  #round = 0
  /** How many rounds have failed since the last success. */
  failedRounds = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Runs `request` when the limit allows it, in the order of the calls. */
  async run<T>(request: () => Promise<T>): Promise<T> {
    if (this.#running + 1 <= this.#limit) this.#running++
    else await new Promise<void>((start) => this.#waiting.push(start))
    const round = this.#round
    const startedMs = this.#nowMs()
    try {
      const result = await request()
      this.failedRounds = 0
      // A slow request does not lower the limit, because injected delays make requests slow on an idle machine too.
      const step = this.#nowMs() - startedMs < FAST_MS ? 1 : 1 / this.#limit
      this.#limit = Math.min(MAX_LIMIT, this.#limit + step)
      return result
    } catch (cause) {
      if (round === this.#round) {
        this.#round++
        this.failedRounds++
        this.#limit = Math.max(1, this.#limit / 2)
      }
      throw cause
    } finally {
      this.#running--
      while (this.#waiting.length > 0 && this.#running + 1 <= this.#limit) {
        this.#running++
        this.#waiting.shift()?.()
      }
    }
  }
}
