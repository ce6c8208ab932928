/**
 * A simulated process: the life of one node between its start and its crash. Everything that would reach it, timers and
 * messages alike, goes through it: one that stands still takes nothing in until it goes on, a dead one never again.
 */
import type { Id } from '../../shared/ids'
import type { Cancel, Clock } from '../chord/ports'
import type { FaultTable } from '../faults/table'
import type { SimClock } from './clock'

export interface ProcessOptions {
  /** The node that runs in it. */
  id: Id
  clock: SimClock
  /** Says whether the node stands still. */
  faults: FaultTable
  /** How far the time that the process starts with is from that of the clock, ms. */
  wallSkewMs?: number
  /** Told of each thing that reaches the process, for the trace. */
  onEvent?: () => void
}

export class Process implements Clock {
  readonly #options: ProcessOptions
  readonly #clock: SimClock
  #alive = true

  constructor(options: ProcessOptions) {
    this.#options = options
    this.#clock = options.clock
  }

  get alive(): boolean {
    return this.#alive
  }

  /** Whether it stands still. */
  get isPaused(): boolean {
    const { faults, id } = this.#options
    return !faults.quiet && faults.isPaused(id)
  }

  /** Lets `task` reach the process: now, when it goes on, or never. */
  reach(task: () => void): void {
    if (!this.#alive) return
    const { faults, id, onEvent } = this.#options
    // What waited comes in the order in which it came due, each as an event of its own.
    if (this.isPaused) return faults.whenGoing(id, () => this.#clock.deadline(0, () => this.reach(task)))
    onEvent?.()
    task()
  }

  kill(): void {
    this.#alive = false
  }

  now(): number {
    return this.#clock.now()
  }

  wall(): number {
    return this.#clock.wall() + (this.#options.wallSkewMs ?? 0)
  }

  schedule(delayMs: number, task: () => void): Cancel {
    return this.deadline(delayMs, task)
  }

  deadline(delayMs: number, task: () => void): Cancel {
    let cancelled = false
    const cancel = this.#clock.deadline(delayMs, () =>
      this.reach(() => {
        if (!cancelled) task()
      })
    )
    return () => {
      cancelled = true
      cancel()
    }
  }
}
