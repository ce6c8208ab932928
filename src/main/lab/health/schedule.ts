/** Decides when the ring's health is checked. A check reads every node, so checks are throttled by their cost. */
import type { Timers } from '../../util/timers'

/** Checks take at most this share of the lab's time, unless that would delay the next one beyond `MAX_DELAY_MS`. */
const MAX_TIME_SHARE = 0.15
const MAX_DELAY_MS = 500

export class HealthSchedule {
  /** Whether an input of the health check has changed since the last check. */
  isDue = false
  #notBeforeMs = 0
  #cancel: (() => void) | undefined
  readonly #timers: Timers

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** How long the next check must still wait. */
  delayMs(nowMs: number): number {
    return Math.max(0, this.#notBeforeMs - nowMs)
  }

  /** Delays the next check in proportion to the duration of the last one. */
  throttle(startMs: number, endMs: number): void {
    this.#notBeforeMs = endMs + Math.min((endMs - startMs) / MAX_TIME_SHARE, MAX_DELAY_MS)
  }

  skipDelay(): void {
    this.#notBeforeMs = 0
  }

  /** Makes a check due after `ms` and then calls `onDue`. Replaces the previous such timer. */
  dueAfter(ms: number, onDue: () => void): void {
    this.#cancel?.()
    this.#cancel = this.#timers.background(ms, () => {
      this.isDue = true
      onDue()
    })
  }

  close(): void {
    this.#cancel?.()
  }
}
