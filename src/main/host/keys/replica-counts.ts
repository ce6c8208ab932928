/**
 * Replication statistics: under-replicated keys, repaired keys, and stale reads, which return an older write than one
 * that had already been acknowledged.
 */
import type { ReplicaCountsView } from '../../../shared/model/types'
import { compareVersions } from '../../chord/records/records'
import type { Version } from '../../chord/messages'
import type { RequestOutcome } from '../../chord/routing/requests'
import type { KeyEntry } from './key-lists'

export class ReplicaCounts {
  /** The target replica count. With one replica there is nothing to count. */
  #wanted = 1
  readonly #short = new Set<KeyEntry>()
  /** The under-replicated keys that have lost a replica. */
  readonly #degraded = new Set<KeyEntry>()
  #repaired = 0
  #acknowledged = 0
  #staleReads = 0
  #lastJson = ''

  /** Sets the target replica count. */
  want(replicas: number, entries: Iterable<KeyEntry>): void {
    if (replicas === this.#wanted) return
    this.#wanted = replicas
    this.#short.clear()
    this.#degraded.clear()
    for (const entry of entries) this.update(entry)
  }

  /** The replicas of a key have changed. `isLoss`: one of them is gone. */
  update(entry: KeyEntry, isLoss = false): void {
    if (this.#wanted === 1) return
    if (entry.live && !entry.gone && entry.replicas.filter(({ deleted }) => !deleted).length < this.#wanted) {
      this.#short.add(entry)
      if (isLoss) this.#degraded.add(entry)
    } else if (this.#short.delete(entry) && this.#degraded.delete(entry) && entry.live && !entry.gone) this.#repaired++
  }

  /** A write was acknowledged to the client. */
  wrote(entry: KeyEntry | undefined, { version }: { version: Version }): void {
    this.#acknowledged++
    if (entry === undefined) return
    if (entry.acknowledged === undefined || compareVersions(version, entry.acknowledged) > 0)
      entry.acknowledged = version
  }

  /** A read has returned. `before` is the key's newest write that was acknowledged when the read began. */
  read({ record }: Pick<RequestOutcome, 'record'>, entry: KeyEntry | undefined, before: Version | undefined): void {
    if (before === undefined || entry === undefined) return
    // An empty read is not stale if the key has expired, or was deleted after that write, even if it was written again.
    const { live, deleted } = entry
    const isThere = live && (deleted === undefined || compareVersions(deleted, before) < 0)
    const isOlder = record === null ? isThere : compareVersions(record.version, before) < 0
    if (isOlder) this.#staleReads++
  }

  clear(): void {
    this.#short.clear()
    this.#degraded.clear()
    this.#repaired = this.#acknowledged = this.#staleReads = 0
  }

  /** The counts, if they have changed since the last call. */
  take(): ReplicaCountsView | undefined {
    const wanted = this.#wanted
    const repaired = this.#repaired
    const acknowledged = this.#acknowledged
    const staleReads = this.#staleReads
    const view = { wanted, short: this.#short.size, repaired, acknowledged, staleReads }
    const json = JSON.stringify(view)
    if (json === this.#lastJson) return undefined
    this.#lastJson = json
    return view
  }
}
