import type { Id } from '../../../shared/ring/ids'
import { formatVersion } from '../../chord/records/records'
import type { StoredRecord } from '../../chord/messages'

/** The maximum number of exported versions to remember. */
const MAX_HANDED_OUT = 200_000

/** Tracks the records that Torus nodes fetched. They ask for their deletion, but may have missed later writes. */
export class RangeExport {
  readonly #versions = new Map<Id, string>()

  add({ keyId, version }: StoredRecord): void {
    if (this.#versions.size < MAX_HANDED_OUT) this.#versions.set(keyId, formatVersion(version))
  }

  /** How many of `records` were exported and not written since. */
  count(records: readonly StoredRecord[]): number {
    return records.filter(({ keyId, version }) => this.#versions.get(keyId) === formatVersion(version)).length
  }

  clear(): void {
    this.#versions.clear()
  }
}
