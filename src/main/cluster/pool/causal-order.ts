/**
 * Orders the events of several machines so that no effect precedes its cause. Their clocks are only known to within an
 * error. Events further apart than that error are ordered by time. Of two closer events, the one with the lower Lamport
 * timestamp comes first, because only it can have caused the other (Lamport, "Time, Clocks, and the Ordering of
 * Events", 1978).
 */
import type { EventStamps } from '../../../shared/model/events'
import type { Timed } from '../../host/protocol/batch'

/** A clock that timestamps events, with its maximum offset from ours. */
export interface EventClock {
  readonly errorMs: number
}

export type Stamped = Timed & EventStamps

/** An event that arrives more than this late keeps its time: the stream did not wait for its host. */
const LATE_MS = 1000

export class CausalOrder {
  readonly #clockOf: (event: Timed) => EventClock
  /** The time of the last event that was released. */
  #lastMs = -Infinity

  constructor(clockOf: (event: Timed) => EventClock) {
    this.#clockOf = clockOf
  }

  /**
   * Releases the events up to `upToMs` in order, and returns the `rest` for the next call. All events up to that time
   * must have been reported. RPC events are released at once, because they accompany the recording's call columns.
   */
  take(events: readonly Timed[], upToMs: number): { ripe: Timed[]; rest: Timed[] } {
    const placed = new Placing(events, this.#clockOf, upToMs)
    let floorMs = -Infinity
    for (const event of placed.ripe) {
      if (event.type === 'rpc') continue
      if (event.atMs > this.#lastMs - LATE_MS) floorMs = Math.max(floorMs, this.#lastMs)
      // Sorting the events by time must reproduce this order.
      event.atMs = floorMs = Math.max(event.atMs, floorMs)
    }
    this.#lastMs = Math.max(this.#lastMs, floorMs)
    return placed
  }
}

/** Places each event after all its possible causes, and otherwise by time. */
class Placing {
  readonly ripe: Timed[] = []
  readonly rest: Timed[] = []
  readonly #waiting: number[] = []
  readonly #all: readonly Stamped[]
  readonly #errors: readonly number[]
  readonly #mostErrorMs: number
  readonly #placed: Uint8Array
  readonly #upToMs: number

  constructor(events: readonly Timed[], clockOf: (event: Timed) => EventClock, upToMs: number) {
    this.#all = [...events].sort((a, b) => a.atMs - b.atMs)
    this.#errors = this.#all.map((event) => clockOf(event).errorMs)
    this.#mostErrorMs = this.#errors.reduce((most, one) => Math.max(most, one), 0)
    this.#placed = new Uint8Array(this.#all.length)
    this.#upToMs = upToMs
    for (let i = 0; i < this.#all.length; i++) this.#place(i, i)
  }

  /** All events before `from` are already placed. */
  #place(i: number, from: number): void {
    if (this.#placed[i] === 1) return
    this.#placed[i] = 1
    const event = this.#all[i] as Stamped
    const untilMs = event.atMs + (this.#errors[i] as number) + this.#mostErrorMs
    // Timestamps decrease from effect to cause, so the recursion ends.
    if (event.lamport !== undefined && this.#mostErrorMs > 0)
      for (let j = from; j < this.#all.length && (this.#all[j] as Stamped).atMs <= untilMs; j++)
        if (this.#placed[j] === 0 && this.#mayHaveCaused(j, i)) this.#place(j, from)
    const isOver = event.atMs + (this.#errors[i] as number) <= this.#upToMs
    if (event.type === 'rpc' || (isOver && !this.#waiting.some((cause) => this.#mayHaveCaused(cause, i))))
      this.ripe.push(event)
    else {
      this.rest.push(event)
      this.#waiting.push(i)
    }
  }

  #mayHaveCaused(cause: number, effect: number): boolean {
    const [a, b] = [this.#all[cause] as Stamped, this.#all[effect] as Stamped]
    if (a.lamport === undefined || b.lamport === undefined || a.lamport >= b.lamport) return false
    return a.atMs <= b.atMs + (this.#errors[cause] as number) + (this.#errors[effect] as number)
  }
}
