/** A Merkle tree over the record slots of a memory store, updated only when it is queried. */
import type { Id } from '../../shared/ring/ids'
import { MerkleTree, type RangeTree, type Sum } from '../chord/records/merkle-tree'
import type { IdDigest } from '../chord/records/tree-branch'
import type { RecordPosition, StoredRecord, Version } from '../chord/messages'

/** Holds the current record of one key, across its versions. */
export interface RecordSlot extends RecordPosition {
  /** Null once the record is removed. If the key comes back, it gets a new slot. */
  record: StoredRecord | null
  /** The version that the tree includes, if any. */
  summed: Version | null
  /** Whether the slot is queued for a tree update. */
  isChanged: boolean
}

/** Maximum queued slots, because they are applied in one blocking step. */
const MAX_WAITING = 4096

/** A write only queues its slot, so a key that is written repeatedly is hashed once. */
export class LazyMerkleTree implements RangeTree {
  readonly #tree = new MerkleTree()
  #waiting: RecordSlot[] = []

  /** Notes that the slot's record was replaced or removed. */
  changed(slot: RecordSlot): void {
    if (slot.isChanged) return
    slot.isChanged = true
    if (this.#waiting.push(slot) >= MAX_WAITING) this.#settled()
  }

  clear(): void {
    this.#waiting = []
    this.#tree.clear()
  }

  digest(start: Id, end: Id): string {
    return this.#settled().digest(start, end)
  }

  branch(prefix: string, start: Id, end: Id): Uint8Array {
    return this.#settled().branch(prefix, start, end)
  }

  sumOf(prefix: string, start: Id, end: Id): Readonly<Sum> {
    return this.#settled().sumOf(prefix, start, end)
  }

  idsOf(prefix: string, start: Id, end: Id): readonly IdDigest[] {
    return this.#settled().idsOf(prefix, start, end)
  }

  #settled(): MerkleTree {
    for (const slot of this.#waiting) {
      const { keyId, key, record, summed } = slot
      this.#tree.changed(summed === null ? undefined : { keyId, key, version: summed }, record ?? undefined)
      slot.summed = record?.version ?? null
      slot.isChanged = false
    }
    this.#waiting = []
    return this.#tree
  }
}
