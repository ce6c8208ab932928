import type { Id } from '../../shared/ring/ids'
import type { StoredRecord } from '../chord/messages'
import type { DurableState, Store } from '../chord/ports'
import type { Problem } from '../../shared/model/reasons'

/** Values known only by id, not by key. The first read of a matching key turns one into a record. */
export interface UnnamedValues {
  /** The value with this id as a record; undefined if there is none. */
  adopt(keyId: Id, key: string): StoredRecord | undefined
  /** The key was written, so the unnamed value is obsolete. */
  outrank(keyId: Id): void
}

/** A store as the node's host sees it: observable, and closed with the node. Data on disk survives for the next run. */
export interface ManagedStore extends Store {
  /** Called for every record that is added, replaced or removed. */
  onChange: (before: StoredRecord | undefined, record: StoredRecord | undefined) => void
  /** Why the store's disk refuses writes, or null. */
  readonly refusal: Problem | null
  /** Called whenever the disk refuses a write, and when it accepts one again. */
  onRefusal: () => void
  /** A size limit shared with other stores; null for no limit. */
  budget: Pick<Store, 'check' | 'isHalfFull'> | null
  /** Unnamed values held in addition to the records; null if there are none. */
  beside: UnnamedValues | null
  /** Persistent storage for services; null if this store offers none. */
  readonly durableState: DurableState | null
  /** Ignores further writes, as a stopped node's writes must not take effect. */
  close(): void
  /** Releases all resources. */
  end(): Promise<void>
}
