/** The calls over one link that wait for their answers. */
import { keepNewest } from '../../../shared/util/bounded-map'
import { ChordError } from '../../chord/errors'
import { PROMPT_METHODS } from '../../chord/messages'
import type { CallTrace } from '../../chord/tracing'
import type { FrameHead } from '../wire/frames'
import type { MethodSpec } from '../wire/method-spec'

/** Calls remembered after their deadline, for how late their answers come. */
const MAX_OVERDUE = 64
const FIRST_SLOTS = 8
/** Numbers of calls start again after this one. */
const MAX_ID = 0x3fffffff

const emptySlots = (length: number): undefined[] => Array.from({ length })

export interface OpenCall {
  readonly id: number
  readonly spec: MethodSpec
  readonly trace: CallTrace | undefined
  readonly madeAtMs: number
  deadlineMs: number
  /** However busy this end is, it waits no longer. */
  readonly latestMs: number
  resolve(reply: never): void
  reject(error: ChordError): void
}

export class PendingCalls {
  /**
   * Each call lies at its number modulo the length. A Map would do, but the tables that it discards point to each other, so the
   * garbage collector takes every answered call for alive and copies it twice.
   */
  #slots: (OpenCall | undefined)[] = emptySlots(FIRST_SLOTS)
  #lastId = 0
  size = 0
  /** When calls were made whose time is over, by their number. */
  readonly #overdue = new Map<number, number>()

  /** The number of the next call: one whose slot is free. */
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

  /** Takes the call out that this frame answers; a late answer finds none. */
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

  /** In the order in which they were made. */
  #all(): OpenCall[] {
    return this.size === 0 ? [] : this.#slots.filter((call) => call !== undefined).sort((a, b) => a.id - b.id)
  }

  #grow(): void {
    const calls = this.#all()
    this.#slots = emptySlots(2 * this.#slots.length)
    for (const call of calls) this.#slots[call.id % this.#slots.length] = call
  }

  /** When the call was made that a late answer belongs to; undefined where nobody wants to know. */
  takeOverdue(id: number): number | undefined {
    const madeAtMs = this.#overdue.get(id)
    this.#overdue.delete(id)
    return madeAtMs
  }

  /** Gives every call this much more time, as long as that makes sense. */
  postpone(ms: number): void {
    for (const call of this.#all()) call.deadlineMs = Math.min(call.deadlineMs + ms, call.latestMs)
  }

  /** Ends the calls to `address` whose time is over. `cancel` is told which the peer need not go on with. Returns the earliest deadline of the rest. */
  expire(nowMs: number, address: string, cancel: (id: number) => void): number {
    let earliest = Infinity
    for (const call of this.#all()) {
      if (call.deadlineMs > nowMs) {
        if (call.deadlineMs < earliest) earliest = call.deadlineMs
        continue
      }
      const { id } = call
      this.#remove(call)
      // An answer that says how long answers take is wanted even now.
      if (PROMPT_METHODS.has(call.spec.name)) this.#overdue.set(id, call.madeAtMs)
      else cancel(id)
      call.reject(new ChordError('timeout', `no answer in time: ${call.spec.name} at ${address}`))
    }
    keepNewest(this.#overdue, MAX_OVERDUE)
    return earliest
  }

  /** Nothing is answered any more. */
  fail(error: ChordError): void {
    const calls = this.#all()
    for (const call of calls) this.#remove(call)
    this.#overdue.clear()
    for (const call of calls) call.reject(error)
  }
}
