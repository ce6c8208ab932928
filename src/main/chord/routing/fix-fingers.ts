/**
 * Schedules fix_fingers: after a change, all fingers are checked until they are correct, then one at a time. Checks run
 * alongside the maintenance rounds and never delay them: wrong fingers cost hops, a stale successor list costs keys.
 */
import type { Id } from '../../../shared/ring/ids'
import type { FingerTable } from './finger-table'
import type { Pace } from '../ring/maintenance'

/** Clean passes over all fingers that are required after a change. The last one waits until the ring is calm. */
const CHECKS = 3
/** Maximum consecutive rounds that skip the check because the ring is busy. */
const MAX_POSTPONED = 4
/** How many times less often a finger is checked once all were found correct in a ring at rest. */
const REST_FACTOR = 4

type Fingers = Pick<FingerTable, 'farCount' | 'copy' | 'fixAll' | 'fixNext'>

export class FixFingers {
  readonly #fingers: Fingers
  /** The node whose table to copy initially; null while this node is alone. */
  readonly #neighbour: () => Id | null
  readonly #onFailure: (cause: unknown) => void
  readonly #restingSinceMs: () => number | null
  /** The start of the current rest, and the number of single checks during it. */
  #rest: { sinceMs: number | null; checks: number } = { sinceMs: null, checks: 0 }
  #checks = CHECKS
  #postponed = 0
  #changes = 0
  #hasCopied = false
  /** Calm rounds skipped since the last check. */
  #rested = 0
  #running: Promise<void> | null = null

  constructor(
    fingers: Fingers,
    neighbour: () => Id | null,
    onFailure: (cause: unknown) => void,
    restingSinceMs: () => number | null = () => null
  ) {
    this.#restingSinceMs = restingSinceMs
    this.#fingers = fingers
    this.#neighbour = neighbour
    this.#onFailure = onFailure
  }

  /** Treats all fingers as correct, as for precomputed ones: from now on they are checked one at a time. */
  settle(): void {
    this.#checks = 0
    this.#hasCopied = true
  }

  /** Schedules full checks, because the ring changed nearby. */
  unsettle(): void {
    this.#checks = CHECKS
    this.#postponed = 0
    this.#changes++
  }

  /** Called after a round that changed nothing. `busy`: the round was slow, so the ring has more urgent work. */
  check(pace: Pace, busy: boolean): void {
    if (this.#running !== null || !this.#isDue(pace, busy)) return
    this.#postponed = 0
    const work = this.#checks > 0 ? this.#fixAll() : this.#fixNext()
    this.#running = work.catch(this.#onFailure).finally(() => (this.#running = null))
  }

  /** Resolves when no check is running. */
  async whenDone(): Promise<void> {
    await this.#running
  }

  #isDue(pace: Pace, busy: boolean): boolean {
    if (pace === 'thorough') return this.#checks > 1 && (!busy || this.#postponed++ >= MAX_POSTPONED)
    // Check less often with more fingers: a wrong one costs less, and a larger ring has more nodes that check.
    if (this.#checks > 0) return true
    const { farCount } = this.#fingers
    if (++this.#rested < farCount) return false
    return !this.#isVerifiedAtRest(farCount) || this.#rested >= REST_FACTOR * farCount
  }

  /** Whether every far finger was checked since the ring came to rest. Any change in the ring starts the count again. */
  #isVerifiedAtRest(farCount: number): boolean {
    const sinceMs = this.#restingSinceMs()
    if (sinceMs !== this.#rest.sinceMs) this.#rest = { sinceMs, checks: 0 }
    return sinceMs !== null && this.#rest.checks >= farCount
  }

  async #fixAll(): Promise<void> {
    const neighbour = this.#hasCopied ? null : this.#neighbour()
    if (neighbour !== null) {
      this.#hasCopied = true
      await this.#fingers.copy(neighbour)
    }
    const changes = this.#changes
    const right = await this.#fingers.fixAll()
    if (right && changes === this.#changes) this.#checks--
  }

  /** One wrong finger indicates a distant change, so it triggers a check of all. */
  async #fixNext(): Promise<void> {
    this.#rested = 0
    this.#rest.checks++
    if (!(await this.#fingers.fixNext())) this.#checks = 1
  }
}
