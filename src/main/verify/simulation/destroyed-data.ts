/**
 * What destroyed stores held. A running ring reports such a loss with a `lossy` view. A restarting ring cannot, so the
 * checks excuse exactly the keys whose newest record, or the last note on their deletion, was destroyed.
 */
import type { Id } from '../../../shared/ring/ids'
import type { Forgotten, StoredRecord, Version } from '../../chord/messages'
import type { Store } from '../../chord/ports'
import { compareVersions, replaces } from '../../chord/records/records'
import { holds, notesDeletion } from './acked-writes'

export class DestroyedData {
  /** The keys that may return although their tombstones were collected. */
  readonly lostDeletions = new Set<Id>()
  readonly #records = new Map<Id, StoredRecord>()
  #forgotten: Forgotten[] = []

  add(store: Store): void {
    for (const record of store.range('', ''))
      if (replaces(record, this.#records.get(record.keyId))) this.#records.set(record.keyId, record)
    this.#forgotten.push(...store.forgotten)
  }

  /** The keys that have lost something which none of `stores` has. `collected` has their newest collected tombstones. */
  takeLost(stores: readonly Store[], collected: ReadonlyMap<Id, Version>): Id[] {
    const records = [...this.#records.values()].filter(({ keyId, key, version }) => {
      const tombstone = collected.get(keyId)
      const isCollected = tombstone !== undefined && compareVersions(tombstone, version) >= 0
      return !isCollected && !stores.some((store) => holds(store, keyId, key, version))
    })
    const deletions = [...collected].flatMap(([keyId, version]) => {
      const isNoted = (store: Pick<Store, 'forgotten'>): boolean => notesDeletion(store, keyId, version)
      return isNoted({ forgotten: this.#forgotten }) && !stores.some(isNoted) ? [keyId] : []
    })
    for (const keyId of deletions) this.lostDeletions.add(keyId)
    this.#records.clear()
    this.#forgotten = []
    return [...records.map(({ keyId }) => keyId), ...deletions]
  }
}
