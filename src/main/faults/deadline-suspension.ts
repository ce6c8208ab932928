/** How long messages of each trace were held while those who wait for them were to wait on. */
import { BoundedMap } from '../../shared/util/bounded-map'

/** Traces that are remembered: more than there are requests under way. */
const REMEMBERED = 1024

interface Held {
  /** Messages in hand now, and since when there is one without a break, ms. */
  count: number
  sinceMs: number
  /** Before that, ms. */
  beforeMs: number
}

export class DeadlineSuspension {
  readonly #now: () => number
  readonly #traces = new BoundedMap<number, Held>(REMEMBERED)

  constructor(now: () => number) {
    this.#now = now
  }

  begin(trace: number): void {
    const held = this.#traces.get(trace) ?? { count: 0, sinceMs: 0, beforeMs: 0 }
    if (held.count++ === 0) held.sinceMs = this.#now()
    this.#traces.set(trace, held)
  }

  end(trace: number): void {
    const held = this.#traces.get(trace)
    if (held === undefined || --held.count > 0) return
    held.beforeMs += this.#now() - held.sinceMs
  }

  /** So far, ms. */
  heldMs(trace: number): number {
    const held = this.#traces.get(trace)
    if (held === undefined) return 0
    return held.beforeMs + (held.count > 0 ? this.#now() - held.sinceMs : 0)
  }
}
