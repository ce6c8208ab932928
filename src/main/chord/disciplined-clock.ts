/** A wall clock that a service can correct. Small errors are slewed, so time never runs backwards; large ones step. */
import type { Cancel, Clock } from './ports'

/** Errors of at least this size are corrected in one step. */
export const STEP_MS = 128
/** The slew rate, in seconds per second. */
const SLEW = 0.05

export class DisciplinedClock implements Clock {
  readonly #clock: Clock
  /** The offset at `#fromMs`, and the target offset. */
  #start = 0
  #end = 0
  #fromMs = 0
  /** The last reading (`ms`), and the underlying clock's time at that reading (`ofMs`). */
  #shown = { ofMs: Number.NEGATIVE_INFINITY, ms: 0 }

  constructor(clock: Clock) {
    this.#clock = clock
  }

  now(): number {
    return this.#clock.now()
  }

  /** The corrected time, which the whole node uses. */
  wall(): number {
    const ofMs = this.#clock.wall()
    // Fast path: most clocks are never corrected.
    if (this.#end === 0 && this.#start === 0) return ofMs
    const ms = Math.floor(ofMs + this.steeredMs)
    // Slewing continues within one ms of the underlying clock, so clamp: go backwards only if that clock did.
    this.#shown = { ofMs, ms: ofMs < this.#shown.ofMs ? ms : Math.max(ms, this.#shown.ms) }
    return this.#shown.ms
  }

  uncorrectedWall(): number {
    return this.#clock.wall()
  }

  /** The current offset. */
  get steeredMs(): number {
    const leftMs = this.#end - this.#start
    const doneMs = (this.#clock.now() - this.#fromMs) * SLEW
    return doneMs >= Math.abs(leftMs) ? this.#end : this.#start + Math.sign(leftMs) * doneMs
  }

  /** The offset once slewing has finished. */
  get goalMs(): number {
    return this.#end
  }

  /** Sets the target offset. Returns whether the clock was stepped rather than slewed. */
  steer(toMs: number): boolean {
    const fromMs = this.steeredMs
    const isStep = Math.abs(toMs - fromMs) >= STEP_MS
    this.#shown = { ofMs: isStep ? Number.POSITIVE_INFINITY : this.#clock.wall(), ms: this.wall() }
    this.#start = isStep ? toMs : fromMs
    this.#end = toMs
    this.#fromMs = this.#clock.now()
    return isStep
  }

  schedule(delayMs: number, task: () => void): Cancel {
    return this.#clock.schedule(delayMs, task)
  }

  deadline(delayMs: number, task: () => void): Cancel {
    return this.#clock.deadline(delayMs, task)
  }
}
