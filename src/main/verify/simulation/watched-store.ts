/** A store wrapper that reports each record before it is deleted. */
import type { Id } from '../../../shared/ring/ids'
import type { RangeTree } from '../../chord/records/merkle-tree'
import type { Forgotten, RecordPosition, StoredRecord } from '../../chord/messages'
import type { Store } from '../../chord/ports'

export class WatchedStore implements Store {
  readonly isHalfFull: boolean
  readonly #inner: Store
  readonly #onDrop: (record: StoredRecord) => void

  constructor(inner: Store, isHalfFull: boolean, onDrop: (record: StoredRecord) => void) {
    this.isHalfFull = isHalfFull
    this.#inner = inner
    this.#onDrop = onDrop
  }

  get size(): number {
    return this.#inner.size
  }

  get tree(): RangeTree {
    return this.#inner.tree
  }

  get forgotten(): readonly Forgotten[] {
    return this.#inner.forgotten
  }

  set forgotten(all: readonly Forgotten[]) {
    this.#inner.forgotten = all
  }

  check(bytes: number): void {
    this.#inner.check(bytes)
  }

  flushed(): Promise<void> | null {
    return this.#inner.flushed()
  }

  get(keyId: Id, key: string): StoredRecord | undefined {
    return this.#inner.get(keyId, key)
  }

  set(record: StoredRecord): void {
    this.#inner.set(record)
  }

  delete(keyId: Id, key: string): boolean {
    const record = this.#inner.get(keyId, key)
    if (record !== undefined) this.#onDrop(record)
    return this.#inner.delete(keyId, key)
  }

  range(start: Id, end: Id, after?: RecordPosition): Iterable<StoredRecord> {
    return this.#inner.range(start, end, after)
  }

  clear(): void {
    this.#inner.clear()
  }
}
