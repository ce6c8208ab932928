/** The deadlines of all calls of a node, with one timer for the earliest of them. */
import type { Cancel, Clock } from '../../chord/ports'
import type { Link } from './link'

/**
 * A timer that fires later than this tells of a busy process, ms. The time in which this end could not run says nothing
 * about the peers, whose answers may lie in the socket: it does not count.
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

  /** A call was made that ends at this time at the latest. */
  awaits(deadlineMs: number): void {
    if (deadlineMs >= this.#armedForMs) return
    this.#armedForMs = deadlineMs
    this.#cancel()
    // Not closer than a millisecond: deadlines that lie together are swept together.
    this.#cancel = this.#clock.deadline(Math.max(1, deadlineMs - this.#clock.now()), this.#sweep)
  }

  stop(): void {
    this.#cancel()
  }

  readonly #sweep = (): void => {
    const now = this.#clock.now()
    const lateMs = now - this.#armedForMs
    this.#armedForMs = Infinity
    // And a little more: answers are read in the turn after this one.
    if (lateMs > LATE_MS) for (const link of this.#links()) link.postpone(lateMs + LATE_MS)
    let earliest = Infinity
    for (const link of this.#links()) earliest = Math.min(earliest, link.expire(now))
    if (earliest < Infinity) this.awaits(earliest)
  }
}
