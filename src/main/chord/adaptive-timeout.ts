/**
 * The adaptive RPC timeout. On a busy machine or a slow network a fixed timeout would declare live peers dead, and
 * replacing them would add more load. So it is computed as in TCP (Jacobson 1988; for a DHT: Rhea et al., "Handling
 * Churn in a DHT", 2004): the smoothed round-trip time plus four times its mean deviation.
 */

/** Weight of one sample in the mean, and in the mean deviation. */
const GAIN = 1 / 8
const DEVIATION_GAIN = 1 / 4
const DEVIATIONS = 4
/** On a slow but steady link the deviation tends to 0, and the timeout would close in on the round-trip time. */
const MIN_HEADROOM = 1.5
/** Upper bound, as a multiple of the minimum: a slower peer is of no use. */
const MAX_FACTOR = 10

/** Timeout before the first sample, as a multiple of the minimum; it must also cover connecting (RFC 6298, 2.1). */
const INITIAL_FACTOR = 3

/** A handler waits for at most this fraction of its caller's timeout, leaving the rest for the reply to travel. */
export const WAIT_SHARE = 0.8

export class AdaptiveTimeout {
  /** The minimum timeout, used on an idle network. */
  leastMs: number
  /** Null before the first sample. */
  #meanMs: number | null = null
  #deviationMs = 0

  constructor(leastMs: number) {
    this.leastMs = leastMs
  }

  get timeoutMs(): number {
    if (this.#meanMs === null) return INITIAL_FACTOR * this.leastMs
    return Math.min(Math.max(this.leastMs, this.answerMs, MIN_HEADROOM * this.#meanMs), this.mostMs)
  }

  /** The upper bound on the timeout. */
  get mostMs(): number {
    return MAX_FACTOR * this.leastMs
  }

  /** Estimated upper bound on the round-trip time; 0 before the first sample. */
  get answerMs(): number {
    return (this.#meanMs ?? 0) + DEVIATIONS * this.#deviationMs
  }

  /** Adds a round-trip sample. A call that got no reply yields none. */
  answered(tookMs: number): void {
    // The first sample counts in full (RFC 6298, 2.2), or a node joining a busy ring would declare all peers dead.
    if (this.#meanMs === null) {
      this.#meanMs = tookMs
      this.#deviationMs = tookMs / 2
      return
    }
    const error = tookMs - this.#meanMs
    this.#meanMs += GAIN * error
    this.#deviationMs += DEVIATION_GAIN * (Math.abs(error) - this.#deviationMs)
  }
}
