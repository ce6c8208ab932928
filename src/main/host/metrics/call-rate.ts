/**
 * A node's calls per second. A new rate sends the node's whole view to every window, and maintenance runs less than once
 * a second, so a count per second would resend all views all the time. Calm and large rings therefore report a mean.
 */

const MEAN_SECONDS = 10

/** A ring with more nodes than this reports means even while it is busy. */
export const LARGE_RING_NODES = 128

export class CallRate {
  perSecond = 0
  #calls = 0
  /** The calls and seconds since the rate was last updated. */
  #pending = { calls: 0, seconds: 0 }

  /** Whether the rate is zero, and no calls wait to be counted. */
  get isIdle(): boolean {
    return this.perSecond + this.#calls + this.#pending.calls === 0
  }

  add(calls: number): void {
    this.#calls += calls
  }

  /** Ends the current second. Returns whether the rate changed. */
  closeSecond(isMean: boolean): boolean {
    const earlier = isMean ? this.#pending : { calls: 0, seconds: 0 }
    const [calls, seconds] = [earlier.calls + this.#calls, earlier.seconds + 1]
    this.#calls = 0
    const waits = isMean && seconds < MEAN_SECONDS
    this.#pending = waits ? { calls, seconds } : { calls: 0, seconds: 0 }
    if (waits) return false
    const before = this.perSecond
    this.perSecond = Math.round(calls / seconds)
    return before !== this.perSecond
  }
}
