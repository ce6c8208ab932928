/** The outgoing calls of one link that await a reply. */
import { keepNewest } from '../../../shared/util/bounded-map'
import { ChordError } from '../../chord/errors'
import { PROMPT_METHODS } from '../../chord/messages'
import type { CallTrace } from '../../chord/tracing'
import type { FrameHead } from '../wire/frames'
import type { MethodSpec } from '../wire/method-spec'

/** How many timed-out calls are remembered, to measure how late their replies arrive. */
const MAX_OVERDUE = 64
const FIRST_SLOTS = 8
/** Call ids wrap around after this value. */
const MAX_ID = 0x3fffffff

const emptySlots = (length: number): undefined[] => Array.from({ length })

export interface OpenCall {
  readonly id: number
  readonly spec: MethodSpec
  readonly trace: CallTrace | undefined
  readonly madeAtMs: number
  deadlineMs: number
  /** The limit up to which a busy process may postpone the deadline. */
  readonly latestMs: number
  resolve(reply: never): void
  reject(error: ChordError): void
}

export class PendingCalls {
  /**
   * Calls, indexed by id modulo the length. A Map would work, but its discarded tables point to each other, so the
   * garbage collector treats every finished call as live and copies it twice.
   */
  #slots: (OpenCall | undefined)[] = emptySlots(FIRST_SLOTS)
  #lastId = 0
  size = 0
  /** The start times of timed-out calls, by id. */
  readonly #overdue = new Map<number, number>()

  /** Returns the next call id whose slot is free. */
  nextId(): number {
    if (2 * this.size >= this.#slots.length) this.#grow()
    do this.#lastId = (this.#lastId % MAX_ID) + 1
    while (this.#slots[this.#lastId % this.#slots.length] !== undefined)
    return this.#lastId
  }

  add(call: OpenCall): void {
    this.#slots[call.id % this.#slots.length] = call
    this.size++
  }

  /** Removes and returns the call that this frame answers; undefined for a late reply. */
  take({ id, served }: FrameHead): OpenCall | undefined {
    const call = this.#slots[id % this.#slots.length]
    if (call?.id !== id) return undefined
    this.#remove(call)
    if (served !== undefined) call.trace?.answered(served)
    return call
  }

  #remove({ id }: OpenCall): void {
    this.#slots[id % this.#slots.length] = undefined
    this.size--
  }

  /** The pending calls, oldest first. */
  #all(): OpenCall[] {
    return this.size === 0 ? [] : this.#slots.filter((call) => call !== undefined).sort((a, b) => a.id - b.id)
  }

  #grow(): void {
    const calls = this.#all()
    this.#slots = emptySlots(2 * this.#slots.length)
    for (const call of calls) this.#slots[call.id % this.#slots.length] = call
  }

  /** Returns the start time of the call that a late reply belongs to; undefined if it is not tracked. */
  takeOverdue(id: number): number | undefined {
    const madeAtMs = this.#overdue.get(id)
    this.#overdue.delete(id)
    return madeAtMs
  }

  /** Extends every deadline by `ms`, up to the call's `latestMs`. */
  postpone(ms: number): void {
    for (const call of this.#all()) call.deadlineMs = Math.min(call.deadlineMs + ms, call.latestMs)
  }

  /** Fails timed-out calls, passes those that the peer may abandon to `cancel`, and returns the next deadline. */
  expire(nowMs: number, address: string, cancel: (id: number) => void): number {
    let earliest = Infinity
    for (const call of this.#all()) {
      if (call.deadlineMs > nowMs) {
        if (call.deadlineMs < earliest) earliest = call.deadlineMs
        continue
      }
      const { id } = call
      this.#remove(call)
      // A reply that measures latency is useful even when it is late.
      if (PROMPT_METHODS.has(call.spec.name)) this.#overdue.set(id, call.madeAtMs)
      else cancel(id)
      call.reject(new ChordError('timeout', `no answer in time: ${call.spec.name} at ${address}`))
    }
    keepNewest(this.#overdue, MAX_OVERDUE)
    return earliest
  }

  /** Fails all calls with `error`. */
  fail(error: ChordError): void {
    const calls = this.#all()
    for (const call of calls) this.#remove(call)
    this.#overdue.clear()
    for (const call of calls) call.reject(error)
  }
}
