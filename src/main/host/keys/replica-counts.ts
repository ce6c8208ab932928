/**
 * Counts how the copies of the keys are doing, where each has several: which have fewer than they should, what was restored,
 * and which reads were answered with an older write than one that had been acknowledged before.
 */
import type { CopiesView } from '../../../shared/model'
import { compareVersions } from '../../chord/records/records'
import type { Version } from '../../chord/messages'
import type { RequestOutcome } from '../../chord/routing/requests'
import type { KeyEntry } from './key-lists'

export class ReplicaCounts {
  /** Copies that each key should have now; with one there is nothing to count. */
  #wanted = 1
  readonly #short = new Set<KeyEntry>()
  /** Those of them that had more before. */
  readonly #hurt = new Set<KeyEntry>()
  #repaired = 0
  #acknowledged = 0
  #staleReads = 0
  #told = ''

  /** Each key should have so many copies from now on. */
  want(copies: number, entries: Iterable<KeyEntry>): void {
    if (copies === this.#wanted) return
    this.#wanted = copies
    this.#short.clear()
    this.#hurt.clear()
    for (const entry of entries) this.update(entry)
  }

  /** The copies of a key are others than before; `isLoss`: one of them went. */
  update(entry: KeyEntry, isLoss = false): void {
    if (this.#wanted === 1) return
    if (entry.live && !entry.gone && entry.copies.length < this.#wanted) {
      this.#short.add(entry)
      if (isLoss) this.#hurt.add(entry)
    } else if (this.#short.delete(entry) && this.#hurt.delete(entry) && entry.live && !entry.gone) this.#repaired++
  }

  /** A write was acknowledged to whoever asked for it. */
  wrote(entry: KeyEntry | undefined, { version }: { version: Version }): void {
    this.#acknowledged++
    if (entry === undefined) return
    if (entry.acknowledged === undefined || compareVersions(version, entry.acknowledged) > 0)
      entry.acknowledged = version
  }

  /** A read was answered; `before` is the newest write of its key that had been acknowledged when it began. */
  read({ record }: Pick<RequestOutcome, 'record'>, entry: KeyEntry | undefined, before: Version | undefined): void {
    if (before === undefined || entry === undefined) return
    // Nothing is read of a key that was deleted since that write, though it may have been written again, or has expired.
    const { live, deleted } = entry
    const isThere = live && (deleted === undefined || compareVersions(deleted, before) < 0)
    const isOlder = record === null ? isThere : compareVersions(record.version, before) < 0
    if (isOlder) this.#staleReads++
  }

  clear(): void {
    this.#short.clear()
    this.#hurt.clear()
    this.#repaired = this.#acknowledged = this.#staleReads = 0
  }

  /** The counts, if they are others than the last ones. */
  take(): CopiesView | undefined {
    const wanted = this.#wanted
    const repaired = this.#repaired
    const acknowledged = this.#acknowledged
    const staleReads = this.#staleReads
    const view = { wanted, short: this.#short.size, repaired, acknowledged, staleReads }
    const told = JSON.stringify(view)
    if (told === this.#told) return undefined
    this.#told = told
    return view
  }
}
