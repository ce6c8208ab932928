/**
 * How long an answer may take before its absence means something. On a busy machine or a slow network all answers take
 * long, and a fixed deadline would then find live peers dead, whose replacement is more work still. So it is reckoned as
 * TCP does (Jacobson 1988; for a DHT: Rhea et al., "Handling Churn in a DHT", 2004): the mean time of the answers that came
 * and four times their mean deviation.
 */

/** Weight of one answer in the mean, and in the mean deviation. */
const GAIN = 1 / 8
const DEVIATION_GAIN = 1 / 4
const DEVIATIONS = 4
/** Bound, in multiples of the least: a peer that takes longer is of no use. */
const MOST = 10

/** Before the first answer nobody knows how long one takes, nor how long connecting does (RFC 6298, 2.1): so many times the least. */
const FIRST = 3

/** Who waits before it answers does so for this share of its caller's time, and leaves the rest for the way back. */
export const WAIT_SHARE = 0.8

export class AdaptiveTimeout {
  /** Deadline on a quiet network, ms. */
  leastMs: number
  /** Null before the first answer. */
  #meanMs: number | null = null
  #deviationMs = 0

  constructor(leastMs: number) {
    this.leastMs = leastMs
  }

  /** Deadline of one call, ms. */
  get timeoutMs(): number {
    if (this.#meanMs === null) return FIRST * this.leastMs
    return Math.min(Math.max(this.leastMs, this.answerMs), MOST * this.leastMs)
  }

  /** What hardly any answer has exceeded so far, ms; 0 before the first one. */
  get answerMs(): number {
    return (this.#meanMs ?? 0) + DEVIATIONS * this.#deviationMs
  }

  /** An answer came after so many ms. One that did not come says nothing of how long it would have taken. */
  answered(tookMs: number): void {
    // The first one counts in full (RFC 6298, 2.2): a node that comes into a busy ring must not take everybody for dead.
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
