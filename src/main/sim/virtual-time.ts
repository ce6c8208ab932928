/**
 * Virtual time for a whole lab. It advances only while a caller waits for something, and then jumps from one timer to
 * the next. All promise callbacks finish between two timers, so a run depends only on what was scheduled.
 */
import type { Cancel } from '../chord/ports'
import { suspendPacing } from '../util/pace'
import type { Timers } from '../util/timers'
import { afterCallbacks, START_WALL_MS, TaskQueue, TASKS_PER_TURN } from './task-queue'

/** Each reading advances the clock, because the moments of a recording are named by their time. */
const READING_MS = 0.001

interface Waiter {
  /** Checked after every timer. */
  readonly done: () => boolean
  readonly resolve: () => void
  readonly reject: (cause: unknown) => void
}

export class VirtualTime implements Timers {
  readonly #queue = new TaskQueue()
  readonly #waiters = new Set<Waiter>()
  readonly #startWallMs: number
  readonly #readingMs: number
  #nowMs = 0
  #ran = 0
  /** How many pieces of outside work are in progress. */
  #outside = 0
  /** Set while timers are being run. */
  #resumePacing: (() => void) | null = null

  constructor(startWallMs = START_WALL_MS, readingMs = READING_MS) {
    this.#readingMs = readingMs
    this.#startWallMs = startWallMs
  }

  now(): number {
    return (this.#nowMs += this.#readingMs)
  }

  wall(): number {
    return Math.floor(this.#startWallMs + this.#nowMs)
  }

  deadline(delayMs: number, task: () => void): Cancel {
    if (delayMs === Infinity) return () => undefined
    this.#wake()
    return this.#queue.add(this.#nowMs + Math.max(0, delayMs), task)
  }

  background(delayMs: number, task: () => void): Cancel {
    return this.deadline(delayMs, task)
  }

  soon(task: () => void): Cancel {
    return this.deadline(0, task)
  }

  /** Advances until `done` is true or `limitMs` has passed, and resolves to `done()`. Rejects if a timer throws. */
  async until(done: () => boolean, limitMs: number): Promise<boolean> {
    let isLate = false
    const cancel = this.deadline(limitMs, () => (isLate = true))
    await this.#waitFor(() => isLate || done()).finally(cancel)
    return done()
  }

  /** Advances by `ms`. */
  async pass(ms: number): Promise<void> {
    await this.until(() => false, ms)
  }

  /** Advances until `work` has settled, and settles like it. */
  async run<T>(work: Promise<T>): Promise<T> {
    let isOver = false
    const end = (): void => {
      isOver = true
      this.#wake()
    }
    work.then(end, end)
    await this.#waitFor(() => isOver)
    return work
  }

  /**
   * Stops time until `work` has settled, and settles like it. `work` is anything that takes real time, such as a reply
   * from a child process; it must not wait for virtual time. Results are delivered in the order of the calls.
   */
  outside<T>(work: Promise<T>): Promise<T> {
    this.#outside++
    const end = (): void => {
      this.#outside--
      this.#wake()
    }
    work.then(end, end)
    return new Promise<void>((resolve) => this.soon(resolve)).then(() => work)
  }

  /** Fails all waiting callers, which stops time. */
  stop(cause: unknown): void {
    for (const waiter of this.#waiters) waiter.reject(cause)
    this.#waiters.clear()
  }

  #waitFor(done: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiters.add({ done, resolve, reject })
      this.#wake()
    })
  }

  #wake(): void {
    if (this.#resumePacing !== null || this.#waiters.size === 0) return
    this.#resumePacing = suspendPacing()
    afterCallbacks(this.#turn)
  }

  readonly #turn = (): void => {
    try {
      // A released caller may wait again at once. Let it continue before time does.
      if (this.#release()) return afterCallbacks(this.#turn)
      const task = this.#waiters.size === 0 || this.#outside > 0 ? null : this.#queue.take(Infinity)
      if (task === null) return this.#rest()
      this.#nowMs = Math.max(this.#nowMs, task.atMs)
      task.run()
    } catch (cause) {
      this.stop(cause)
    }
    if (++this.#ran % TASKS_PER_TURN === 0) afterCallbacks(() => setImmediate(this.#turn))
    else afterCallbacks(this.#turn)
  }

  /** Resolves the waiters that are done. Returns whether there were any. */
  #release(): boolean {
    const { size } = this.#waiters
    for (const waiter of this.#waiters) if (waiter.done() && this.#waiters.delete(waiter)) waiter.resolve()
    return this.#waiters.size < size
  }

  #rest(): void {
    this.#resumePacing?.()
    this.#resumePacing = null
  }
}
