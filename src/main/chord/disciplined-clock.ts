/** The clock of a node as a service may correct it: small errors by and by, so that time never runs backwards, large ones at once. */
import type { Cancel, Clock } from './ports'

/** Errors from here on are put right at once, ms. */
export const STEP_MS = 128
/** How much of each second a slow correction gains or loses. */
const SLEW = 0.05

export class DisciplinedClock implements Clock {
  readonly #clock: Clock
  /** The correction at `#fromMs`, and where it is going. */
  #start = 0
  #end = 0
  #fromMs = 0
  /** What was read last during slow corrections, of which time of the clock below. */
  #shown = { ofMs: Number.NEGATIVE_INFINITY, ms: 0 }

  constructor(clock: Clock) {
    this.#clock = clock
  }

  now(): number {
    return this.#clock.now()
  }

  /** As everybody in the node reads it. */
  wall(): number {
    const ofMs = this.#clock.wall()
    // Nobody corrects most clocks.
    if (this.#end === 0 && this.#start === 0) return ofMs
    const ms = Math.floor(ofMs + this.steeredMs)
    // The correction goes on within a millisecond of the clock below. Only who turns that one back turns this one back.
    this.#shown = { ofMs, ms: ofMs < this.#shown.ofMs ? ms : Math.max(ms, this.#shown.ms) }
    return this.#shown.ms
  }

  /** As it would be without corrections. */
  uncorrectedWall(): number {
    return this.#clock.wall()
  }

  /** The correction of this moment, ms. */
  get steeredMs(): number {
    const leftMs = this.#end - this.#start
    const doneMs = (this.#clock.now() - this.#fromMs) * SLEW
    return doneMs >= Math.abs(leftMs) ? this.#end : this.#start + Math.sign(leftMs) * doneMs
  }

  /** The correction that it has in the end, ms. */
  get goalMs(): number {
    return this.#end
  }

  /** Corrects the clock by so much, all in all. Returns whether it was put right at once. */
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
