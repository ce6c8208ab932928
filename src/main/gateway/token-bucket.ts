/** A sustained rate, and how much may be used at once after a pause. */
export interface Rate {
  perSecond: number
  burst: number
}

/** A token bucket. It starts full. */
export class TokenBucket {
  readonly #rate: Rate
  readonly #nowMs: () => number
  #tokens: number
  #filledAtMs: number

  constructor(rate: Rate, nowMs = (): number => performance.now()) {
    this.#rate = rate
    this.#nowMs = nowMs
    this.#tokens = rate.burst
    this.#filledAtMs = nowMs()
  }

  /** The time until a token is available; 0 if there is one now. */
  get waitMs(): number {
    const { perSecond, burst } = this.#rate
    const nowMs = this.#nowMs()
    this.#tokens = Math.min(burst, this.#tokens + ((nowMs - this.#filledAtMs) * perSecond) / 1000)
    this.#filledAtMs = nowMs
    return Math.max(0, Math.ceil(((1 - this.#tokens) * 1000) / perSecond))
  }

  /** Takes a token and returns 0, or returns the time until there is one. */
  take(): number {
    const { waitMs } = this
    if (waitMs === 0) this.#tokens--
    return waitMs
  }

  /** Takes tokens for work whose cost was not known beforehand. The bucket may go into debt. */
  charge(tokens: number): void {
    this.#tokens -= tokens
  }
}

/** The header that tells a client how long to wait, in whole seconds. */
export function retryAfter(waitMs: number): Record<string, string> {
  return { 'retry-after': String(Math.ceil(waitMs / 1000)) }
}
