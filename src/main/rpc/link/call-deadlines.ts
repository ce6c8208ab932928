/** Tracks the deadlines of all calls of a node with a single timer, set for the earliest. */
import type { Cancel, Clock } from '../../chord/ports'
import type { Link } from './link'

/**
 * A timer that fires later than this means that the process was busy. That time does not count against the peers, whose
 * replies may already be in the socket.
 */
const LATE_MS = 20

export class CallDeadlines {
  readonly #clock: Clock
  readonly #links: () => Iterable<Link>
  #armedForMs = Infinity
  #cancel: Cancel = () => undefined

  constructor(clock: Clock, links: () => Iterable<Link>) {
    this.#clock = clock
    this.#links = links
  }

  /** Registers the deadline of a new call. */
  awaits(deadlineMs: number): void {
    if (deadlineMs >= this.#armedForMs) return
    this.#armedForMs = deadlineMs
    this.#cancel()
    // Wait at least 1 ms, so that one sweep handles deadlines that are close together.
    this.#cancel = this.#clock.deadline(Math.max(1, deadlineMs - this.#clock.now()), this.#sweep)
  }

  stop(): void {
    this.#cancel()
  }

  readonly #sweep = (): void => {
    const now = this.#clock.now()
    const lateMs = now - this.#armedForMs
    this.#armedForMs = Infinity
    // Add a margin: replies are read on the next tick of the event loop.
    if (lateMs > LATE_MS) for (const link of this.#links()) link.postpone(lateMs + LATE_MS)
    let earliest = Infinity
    for (const link of this.#links()) earliest = Math.min(earliest, link.expire(now))
    if (earliest < Infinity) this.awaits(earliest)
  }
}
