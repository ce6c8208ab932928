/**
 * A simulated process: one incarnation of a node. All its timers and messages pass through here, so a paused process
 * receives nothing until it resumes, and a dead one never again.
 */
import type { Id } from '../../shared/ring/ids'
import type { Cancel, Clock } from '../chord/ports'
import type { FaultTable } from '../faults/table'
import type { SimClock } from './clock'

export interface ProcessOptions {
  /** The node that runs in it. */
  id: Id
  clock: SimClock
  /** Determines whether the process is paused. */
  faults: FaultTable
  /** Offset of the process's wall clock from the simulated clock. */
  wallSkewMs?: number
  /** Draws how late a timer fires, ms. It reorders the process's tasks, and lets more of them share a batch. */
  timerLagMs?: () => number
  /** Called for each event that reaches the process, for the trace hash. */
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

  get isPaused(): boolean {
    const { faults, id } = this.#options
    return !faults.quiet && faults.isPaused(id)
  }

  /** Runs `task` in the process: now, once it resumes, or never if it is dead. */
  reach(task: () => void): void {
    if (!this.#alive) return
    const { faults, id, onEvent } = this.#options
    // Deferred tasks run in the order in which they came due, each as a separate event.
    if (this.isPaused) return faults.whenResumed(id, () => this.#clock.deadline(0, () => this.reach(task)))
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
    const cancel = this.#clock.deadline(delayMs + (this.#options.timerLagMs?.() ?? 0), () =>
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
