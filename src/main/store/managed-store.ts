import type { Id } from '../../shared/ids'
import type { StoredRecord } from '../chord/messages'
import type { DurableState, Store } from '../chord/ports'

/** Where values lie that have no name: the first who asks for one by its name makes a record of it. */
export interface UnnamedValues {
  /** The value of this id as a record; undefined where there is none. */
  adopt(keyId: Id, key: string): StoredRecord | undefined
  /** The key was written: what lies there is older. */
  outrank(keyId: Id): void
}

/** A store as whoever runs a node has it: it can be watched, and ends with the node. What a disk holds is there for the next one. */
export interface ManagedStore extends Store {
  /** Told of each record that came, in the place of `before` where there was one, and of each that went. */
  onChange: (before: StoredRecord | undefined, record: StoredRecord | undefined) => void
  /** How much this store and others may hold together; null for as much as there is memory. */
  budget: Pick<Store, 'check'> | null
  /** What lies beside the records; null while nothing does. */
  beside: UnnamedValues | null
  /** Where services keep what outlives the process; null where that is not with the records. */
  readonly durableState: DurableState | null
  /** Takes nothing more: what a stopped node still writes is as gone as the node. */
  close(): void
  /** Lets go of everything. */
  end(): Promise<void>
}
