/**
 * The window's redraw clock. Even an idle ring runs periodic maintenance, and drawing that live keeps a CPU busy. So
 * while the user is inactive and nothing else happens, the window rests: every two seconds it draws what has happened
 * in a single frame.
 */

/** How long the user counts as active after the last input, ms. */
export const ATTENDED_MS = 15_000
/** How long the window stays awake after any event other than maintenance, ms. */
export const AWAKE_AFTER_EVENT_MS = 4_000
const TICK_MS = 100
const BEAT_MS = 2_000
const EARLY_MS = 1

export interface PacerClock {
  /** The window's monotonic time, ms. */
  nowMs(): number
  /** Lab time, ms. A resting window ticks on its even seconds. */
  labNowMs(): number
}

/** Ticks ten times a second while the window is awake, and every two seconds while it rests. */
export class Pacer {
  readonly #clock: PacerClock
  readonly #listeners = new Set<() => void>()
  #awakeUntilMs: number
  #timer: ReturnType<typeof setTimeout> | null = null
  #tickedAtMs = 0
  #wasResting = false

  constructor(clock: PacerClock) {
    this.#clock = clock
    this.#awakeUntilMs = clock.nowMs() + ATTENDED_MS
  }

  get isResting(): boolean {
    return this.#clock.nowMs() >= this.#awakeUntilMs
  }

  /** Lab time at the last tick, ms. */
  get atMs(): number {
    if (this.#timer === null) this.#tickedAtMs = this.#clock.labNowMs()
    return this.#tickedAtMs
  }

  /** Keeps the window awake for `forMs` from now, and wakes it at once. */
  keepAwake(forMs: number): void {
    this.#awakeUntilMs = Math.max(this.#awakeUntilMs, this.#clock.nowMs() + forMs)
    if (this.#wasResting) this.#tick()
  }

  /** Calls `listener` on every tick, in subscription order, until the returned function is called. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    if (this.#timer === null) this.#arm()
    return () => {
      this.#listeners.delete(listener)
      if (this.#listeners.size > 0 || this.#timer === null) return
      clearTimeout(this.#timer)
      this.#timer = null
    }
  }

  readonly #tick = (): void => {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#arm()
    for (const listener of this.#listeners) listener()
  }

  #arm(): void {
    this.#wasResting = this.isResting
    this.#tickedAtMs = this.#clock.labNowMs()
    const stepMs = this.#wasResting ? BEAT_MS : TICK_MS
    // A timer may fire slightly early. Skip to the next tick then, instead of repeating this one.
    const inMs = stepMs - (Math.max(0, this.#tickedAtMs) % stepMs) + EARLY_MS
    this.#timer = setTimeout(this.#tick, inMs < stepMs / 10 ? inMs + stepMs : inMs)
  }
}
