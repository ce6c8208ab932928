/**
 * Counts lost keys and tracks the latest loss. The notice of a loss lasts until the user acknowledges it or it expires.
 * The counts stay for as long as the keys are lost.
 */
import type { LabEvent, Recorded } from '../../../shared/model/events'
import type { LossCause, LossCounts } from '../../../shared/model/types'

/** How long a loss leads the health summary. */
export const LOSS_NOTICE_MS = 20_000

type LossEvent = Recorded<Extract<LabEvent, { type: 'keys-lost' }>>

export class LossNotices {
  /** Losses are counted but never announced. Set in a fork, where no user could acknowledge a notice. */
  isMuted = false
  /** Losses reported by the current host. */
  #counts: LossCounts = {}
  /** Keys lost with earlier hosts. */
  #withHosts = 0
  #newest: LossEvent | null = null

  /** Losses by cause, including those of earlier hosts. */
  get by(): LossCounts {
    return this.#withHosts === 0 ? this.#counts : { ...this.#counts, host: this.#withHosts + (this.#counts.host ?? 0) }
  }

  get keys(): number {
    return totalOf(this.by)
  }

  /** The latest loss, if its notice is still active at `atMs`. */
  recentAt(atMs: number): LossEvent | null {
    if (this.#newest === null || this.keys === 0 || atMs - this.#newest.atMs >= LOSS_NOTICE_MS) return null
    return this.#newest
  }

  /** Stores the host's counts. Returns true if they changed. */
  count(counts: LossCounts): boolean {
    const before = totalOf(this.#counts)
    const changed =
      before !== totalOf(counts) || causesOf(counts).some((cause) => counts[cause] !== this.#counts[cause])
    this.#counts = counts
    return changed
  }

  /** Returns true if the event reports a loss. */
  onEvent(event: Recorded): boolean {
    if (event.type !== 'keys-lost' || this.isMuted) return false
    this.#newest = event
    return true
  }

  acknowledge(): void {
    this.#newest = null
  }

  /** The host exited while holding `keys` keys. Its earlier losses still count. */
  hostEnded(keys: number): void {
    this.#withHosts += totalOf(this.#counts) + keys
    this.#counts = {}
  }

  /** Counts keys that were lost with a host before the ring was parked. */
  addUnnamed(keys: number): void {
    this.#withHosts += keys
  }

  clear(): void {
    this.#counts = {}
    this.#withHosts = 0
    this.#newest = null
  }
}

function causesOf(counts: LossCounts): LossCause[] {
  return Object.keys(counts) as LossCause[]
}

function totalOf(counts: LossCounts): number {
  return Object.values(counts).reduce((sum, count) => sum + count, 0)
}
