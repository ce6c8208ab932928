/**
 * Events of several machines in one order, in which no effect stands before its cause. Their clocks are known up to an error
 * only. Two events that are further apart than that stand by their times; of two that are closer, the one with the lower Lamport
 * stamp comes first, for it alone may have caused the other (Lamport, "Time, Clocks, and the Ordering of Events", 1978).
 */
import type { EventStamps } from '../../../shared/events'
import type { Timed } from '../protocol'

/** A clock that events are timed by, and how far it may be off from ours, ms. */
export interface EventClock {
  readonly errorMs: number
}

export type Stamped = Timed & EventStamps

/** What comes later than this after its time keeps it, ms: whoever tells so late was not waited for. */
const LATE_MS = 1000

export class CausalOrder {
  readonly #clockOf: (event: Timed) => EventClock
  /** Time of the last event that was given out, ms. */
  #lastMs = -Infinity

  constructor(clockOf: (event: Timed) => EventClock) {
    this.#clockOf = clockOf
  }

  /**
   * Gives out what happened until `upToMs`, in order; `rest` is for the next time. Everything until then must have been told.
   * Calls are given out at once, for they stand beside the columns of the record.
   */
  take(told: readonly Timed[], upToMs: number): { ripe: Timed[]; rest: Timed[] } {
    const placed = new Placing(told, this.#clockOf, upToMs)
    let floorMs = -Infinity
    for (const event of placed.ripe) {
      if (event.type === 'rpc') continue
      if (event.atMs > this.#lastMs - LATE_MS) floorMs = Math.max(floorMs, this.#lastMs)
      // Whoever sorts events by their times has to find this order.
      event.atMs = floorMs = Math.max(event.atMs, floorMs)
    }
    this.#lastMs = Math.max(this.#lastMs, floorMs)
    return placed
  }
}

/** Puts events after all that may have caused them, and otherwise by time. */
class Placing {
  readonly ripe: Timed[] = []
  readonly rest: Timed[] = []
  readonly #waiting: number[] = []
  readonly #all: readonly Stamped[]
  readonly #errors: readonly number[]
  readonly #mostErrorMs: number
  readonly #placed: Uint8Array
  readonly #upToMs: number

  constructor(told: readonly Timed[], clockOf: (event: Timed) => EventClock, upToMs: number) {
    this.#all = [...told].sort((a, b) => a.atMs - b.atMs)
    this.#errors = this.#all.map((event) => clockOf(event).errorMs)
    this.#mostErrorMs = this.#errors.reduce((most, one) => Math.max(most, one), 0)
    this.#placed = new Uint8Array(this.#all.length)
    this.#upToMs = upToMs
    for (let i = 0; i < this.#all.length; i++) this.#place(i, i)
  }

  /** `from`: everything before it has its place. */
  #place(i: number, from: number): void {
    if (this.#placed[i] === 1) return
    this.#placed[i] = 1
    const event = this.#all[i] as Stamped
    const untilMs = event.atMs + (this.#errors[i] as number) + this.#mostErrorMs
    // Stamps fall from event to cause, so that this comes to an end.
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
