import type { Cancel } from '../../chord/ports'
import { SystemClock } from '../../host/time/system-clock'

/** A real clock with controllable deadlines: `skip` advances it and runs what is due. */
export class SkippedClock extends SystemClock {
  #skippedMs = 0
  readonly #timers = new Map<() => void, number>()
  /** Whether only `skip` ends a deadline, so that a busy machine cannot. */
  isManual = false

  override now(): number {
    return super.now() + this.#skippedMs
  }

  override deadline(delayMs: number, task: () => void): Cancel {
    const cancel = super.deadline(delayMs, () => {
      if (!this.isManual) this.#run(task)
    })
    this.#timers.set(task, this.now() + delayMs)
    return () => {
      cancel()
      this.#timers.delete(task)
    }
  }

  skip(ms: number): void {
    this.#skippedMs += ms
    for (const [task, atMs] of [...this.#timers]) if (atMs <= this.now()) this.#run(task)
  }

  #run(task: () => void): void {
    if (this.#timers.delete(task)) task()
  }
}
