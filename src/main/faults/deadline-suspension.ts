/** Tracks, per trace, how long deadlines were suspended because messages were held. */
import { BoundedMap } from '../../shared/util/bounded-map'

/** Number of traces to remember: more than there are requests in flight. */
const REMEMBERED = 1024

interface Held {
  /** Messages held now, and since when at least one has been held continuously. */
  count: number
  sinceMs: number
  /** Total of the earlier suspensions. */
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

  /** The total suspension so far. */
  heldMs(trace: number): number {
    const held = this.#traces.get(trace)
    if (held === undefined) return 0
    return held.beforeMs + (held.count > 0 ? this.#now() - held.sinceMs : 0)
  }
}
