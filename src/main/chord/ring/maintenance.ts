/**
 * Schedules a node's maintenance rounds: immediately after a change, then with pauses that double up to the slow
 * period. The rounds of one node never overlap.
 */
import type { Clock, Random, ScheduledTask } from '../ports'
import { type Activity, Tracing } from '../tracing'
import { detach } from '../timers'

/** First pause after a change, in protocol time. */
const FIRST_PAUSE_MS = 20
/** Minimum time between the starts of two rounds, so that one round handles a whole burst of hints. */
const SPACING_MS = 1
/** A pause is at least this multiple of the previous round's duration, so that slow peers get fewer calls. */
const PAUSE_FACTOR = 3
/** Relative jitter of a pause, so that nodes do not synchronise. */
const JITTER = 0.2

/**
 * How much work a round should do. `hurried`: something just changed, and more changes are likely. `thorough`: the ring
 * has been stable briefly. `calm`: it has been stable for a long time.
 */
export type Pace = 'hurried' | 'thorough' | 'calm'

export class Maintenance {
  readonly #clock: Clock
  readonly #random: Random
  readonly #tracing: Tracing
  #slowMs: number
  /** Runs one round; true requests another one immediately. */
  readonly #round: (pace: Pace) => Promise<boolean>
  /** Whether the pauses start short after a change. Otherwise, each is the slow period. */
  readonly #backsOff: boolean
  #pauseMs: number
  #cancel: ScheduledTask = () => {}
  #waiting = false
  #lastStartMs = Number.NEGATIVE_INFINITY
  #woken = false
  /** The activity that triggered the next round; null for the timer. */
  #wokenBy: Activity | null = null
  /** Duration of the last round. */
  #tookMs = 0
  #stopped = true
  #ended = false
  #running: Promise<void> | null = null

  constructor(
    clock: Clock,
    random: Random,
    slowMs: number,
    round: (pace: Pace) => Promise<boolean>,
    tracing = new Tracing(),
    { backsOff = true } = {}
  ) {
    this.#clock = clock
    this.#tracing = tracing
    this.#random = random
    this.#slowMs = slowMs
    this.#round = round
    this.#backsOff = backsOff
    this.#pauseMs = FIRST_PAUSE_MS
  }

  /** When the next round is due; null during a round, when stopped, or if the clock cannot tell. */
  get dueMs(): number | null {
    return this.#stopped || this.#running !== null ? null : (this.#cancel.dueMs?.() ?? null)
  }

  /** Sets the slow period. */
  setPeriod(slowMs: number): void {
    this.#slowMs = slowMs
    // The current pause may be much longer than the new period.
    this.shortenPauses()
  }

  /** Starts the rounds, unless `stop` was called. With `calm`, starts at the slow period. */
  start(calm = false): void {
    if (this.#ended) return
    this.#stopped = false
    if (!calm) return this.wake()
    this.#pauseMs = this.#slowMs
    // In a running ring, nodes are at different points in their pauses.
    this.#schedule(this.#slowMs * this.#random.next(), false)
  }

  stop(): void {
    this.#ended = true
    this.#stopped = true
    this.#waiting = false
    this.#cancel()
  }

  /** Requests a round as soon as the current one ends. */
  wake(): void {
    this.#pauseMs = FIRST_PAUSE_MS
    if (!this.#woken) this.#wokenBy = this.#tracing.current
    this.#woken = true
    if (this.#running === null && !this.#waiting) this.#scheduleSoon()
  }

  /** Resets the backoff without an immediate round, for changes that a round of this node cannot act on. */
  shortenPauses(): void {
    this.#pauseMs = FIRST_PAUSE_MS
    if (this.#running === null && !this.#waiting) this.#schedule(this.#nextPauseMs(), false)
  }

  /** Runs one round now, for single-stepping while the clock is paused. */
  async step(): Promise<void> {
    while (this.#running !== null) await this.#running
    if (!this.#stopped) await this.#run()
  }

  #scheduleSoon(): void {
    const sinceMs = this.#clock.now() - this.#lastStartMs
    this.#schedule(sinceMs >= SPACING_MS ? 0 : SPACING_MS - sinceMs, true)
  }

  #schedule(delayMs: number, soon: boolean): void {
    if (this.#stopped) return
    this.#cancel()
    this.#waiting = soon
    this.#cancel = this.#clock.schedule(delayMs, () => {
      this.#waiting = false
      if (this.#running === null) detach(this.#clock, this.#run())
    })
  }

  #run(): Promise<void> {
    this.#running = this.#once().finally(() => {
      this.#running = null
      if (this.#woken) this.#scheduleSoon()
      else this.#schedule(this.#nextPauseMs(), false)
    })
    return this.#running
  }

  async #once(): Promise<void> {
    const quiet = this.#pauseMs < this.#slowMs ? 'thorough' : 'calm'
    const pace = this.#woken ? 'hurried' : quiet
    const activity = this.#tracing.begin('maintenance', this.#wokenBy)
    this.#woken = false
    this.#wokenBy = null
    this.#lastStartMs = this.#clock.now()
    const again = await this.#tracing.within(activity, () => this.#round(pace))
    this.#tookMs = this.#clock.now() - this.#lastStartMs
    if (again) this.#tracing.within(activity, () => this.wake())
  }

  #nextPauseMs(): number {
    const leastMs = this.#backsOff ? PAUSE_FACTOR * this.#tookMs : this.#slowMs
    const pauseMs = Math.min(Math.max(this.#pauseMs, leastMs), this.#slowMs)
    this.#pauseMs = Math.min(this.#pauseMs, this.#slowMs) * 2
    return pauseMs * (1 + JITTER * (2 * this.#random.next() - 1))
  }
}
