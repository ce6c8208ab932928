/**
 * What the lab tells of lost keys: a loss is news until somebody acknowledges it or a while has passed. The counts stay,
 * for as long as the keys are lost.
 */
import type { LabEvent, Recorded } from '../../../shared/events'
import type { LossCause, LossCounts } from '../../../shared/model'

/** How long a loss is the first thing that the ring's condition says, ms. */
export const LOSS_NOTICE_MS = 20_000

type LossEvent = Recorded<Extract<LabEvent, { type: 'keys-lost' }>>

export class LossNotices {
  /** By the host that runs now. */
  #counts: LossCounts = {}
  /** Keys that went with hosts before it. */
  #withHosts = 0
  #newest: LossEvent | null = null

  /** By cause, with those that went with hosts. */
  get by(): LossCounts {
    return this.#withHosts === 0 ? this.#counts : { ...this.#counts, host: this.#withHosts + (this.#counts.host ?? 0) }
  }

  get keys(): number {
    return totalOf(this.by)
  }

  /** The newest loss that is still news at `atMs`. */
  recentAt(atMs: number): LossEvent | null {
    if (this.#newest === null || this.keys === 0 || atMs - this.#newest.atMs >= LOSS_NOTICE_MS) return null
    return this.#newest
  }

  /** Takes the host's counts; true when they are others than before. */
  count(counts: LossCounts): boolean {
    const before = totalOf(this.#counts)
    const changed =
      before !== totalOf(counts) || causesOf(counts).some((cause) => counts[cause] !== this.#counts[cause])
    this.#counts = counts
    return changed
  }

  /** Takes an event in; true when it tells of a loss. */
  onEvent(event: Recorded): boolean {
    if (event.type !== 'keys-lost') return false
    this.#newest = event
    return true
  }

  acknowledge(): void {
    this.#newest = null
  }

  /** The host ended with `keys` keys; what was lost before in it stays lost. */
  hostEnded(keys: number): void {
    this.#withHosts += totalOf(this.#counts) + keys
    this.#counts = {}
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
