/**
 * Measures a program's time so that other load on the machine does not count: its processor time, plus the time for
 * which it blocks in a step. It works from samples, because most steps are too short to measure one by one. Systems
 * that cannot list processes count all of a step as blocked, which gives real time.
 */

export const SAMPLE_MS = 500
/** What a sample costs a process that waits for the processor or a disk, so that even such a wait ends. */
const WAITING_MS = SAMPLE_MS / 50

export interface Sample {
  /** The processor time of all of the program's processes so far. */
  readonly cpuMs: number
  /** Whether any of their threads runs, or waits for the processor or a disk. */
  readonly isRunnable: boolean
  /** The number of the step in progress, from 1; null between steps. */
  readonly step: number | null
}

export class TimeMeter {
  /** The time since the first step, which may compile. */
  totalMs = 0
  /** The time of the step in progress, and the part of it that the program computed. */
  stepMs = 0
  computedMs = 0
  #last: Sample = { cpuMs: 0, isRunnable: false, step: 1 }

  add(sample: Sample): void {
    const { step, isRunnable } = sample
    const last = this.#last
    this.#last = sample
    const cpuMs = Math.max(0, sample.cpuMs - last.cpuMs)
    const isBlocked = step !== null && !isRunnable
    if (last.step !== 1) this.totalMs += isBlocked ? Math.max(cpuMs, SAMPLE_MS) : cpuMs
    if (step === null || step !== last.step) {
      this.stepMs = this.computedMs = 0
      return
    }
    // Threads that compute in parallel cost no more than the real time.
    const costMs = isBlocked ? SAMPLE_MS : Math.min(Math.max(cpuMs, WAITING_MS), SAMPLE_MS)
    this.stepMs += costMs
    if (!isBlocked) this.computedMs += costMs
  }
}
