/** Where records lie in memory, and the tree of their digests, which is brought up to date only when somebody asks. */
import type { Id } from '../../shared/ids'
import { MerkleTree, type RangeTree, type Sum } from '../chord/records/merkle-tree'
import type { IdDigest } from '../chord/records/tree-branch'
import type { RecordPosition, StoredRecord, Version } from '../chord/messages'

/** Where a record lies; it outlives the versions of the record. */
export interface RecordSlot extends RecordPosition {
  /** Null once the key was deleted: another shelf takes its place if the key comes back. */
  record: StoredRecord | null
  /** The version that the tree knows, if any. */
  summed: Version | null
  /** Whether the tree is to look at the shelf again. */
  isChanged: boolean
}

/** So many shelves at most wait for the tree, for that is done in one go. */
const MOST_WAITING = 4096

/** A write costs the tree nothing but a note; keys that are written again and again are summed once. */
export class LazyMerkleTree implements RangeTree {
  readonly #tree = new MerkleTree()
  #waiting: RecordSlot[] = []

  /** The record on this shelf is another one, or gone. */
  changed(shelf: RecordSlot): void {
    if (shelf.isChanged) return
    shelf.isChanged = true
    if (this.#waiting.push(shelf) >= MOST_WAITING) this.#settled()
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
    for (const shelf of this.#waiting) {
      const { keyId, key, record, summed } = shelf
      this.#tree.changed(summed === null ? undefined : { keyId, key, version: summed }, record ?? undefined)
      shelf.summed = record?.version ?? null
      shelf.isChanged = false
    }
    this.#waiting = []
    return this.#tree
  }
}
