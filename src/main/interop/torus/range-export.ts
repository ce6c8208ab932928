import type { Id } from '../../../shared/ids'
import { formatVersion } from '../../chord/records/records'
import type { StoredRecord } from '../../chord/messages'

/** Versions of records that TransferKeys handed out, remembered at most. */
const MAX_HANDED_OUT = 200_000

/** What nodes of Torus fetched here: they ask to have it deleted, and may have missed what was written since. */
export class RangeExport {
  readonly #versions = new Map<Id, string>()

  add({ keyId, version }: StoredRecord): void {
    if (this.#versions.size < MAX_HANDED_OUT) this.#versions.set(keyId, formatVersion(version))
  }

  /** How many of `records` were handed out and not written since. */
  count(records: readonly StoredRecord[]): number {
    return records.filter(({ keyId, version }) => this.#versions.get(keyId) === formatVersion(version)).length
  }

  clear(): void {
    this.#versions.clear()
  }
}
