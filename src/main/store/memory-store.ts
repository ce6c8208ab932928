/** An in-memory store. Its records are lost when the process ends. */
import { firstAbove, type Id } from '../../shared/ids'
import type { Forgotten, RecordPosition, StoredRecord } from '../chord/messages'
import type { DurableState } from '../chord/ports'
import type { ManagedStore } from './managed-store'
import { type RecordSlot, LazyMerkleTree } from './lazy-merkle-tree'

/**
 * A map from key to slot, plus the slots sorted by (keyId, key). The key alone finds a slot, as its id is its hash; in
 * a small id space several keys share an id. The slots are sorted only when a range is read: merging k new keys into n
 * known ones costs O(n + k log k), and writes pay nothing.
 */
export class MemoryStore implements ManagedStore {
  onChange: ManagedStore['onChange'] = () => {}
  budget: ManagedStore['budget'] = null
  beside: ManagedStore['beside'] = null
  readonly tree = new LazyMerkleTree()
  protected isClosed = false
  #deletions: readonly Forgotten[] = []
  readonly #shelves = new Map<string, RecordSlot>()
  /** May still contain slots that have since been emptied. */
  #sorted: RecordSlot[] = []
  #added: RecordSlot[] = []
  #deleted = 0

  get durableState(): DurableState | null {
    return null
  }

  get size(): number {
    return this.#shelves.size
  }

  check(bytes: number): void {
    this.budget?.check(bytes)
  }

  get forgotten(): readonly Forgotten[] {
    return this.#deletions
  }

  set forgotten(all: readonly Forgotten[]) {
    if (!this.isClosed) this.#deletions = all
  }

  get(keyId: Id, key: string): StoredRecord | undefined {
    const record = this.#shelves.get(key)?.record
    if (record != null || this.beside === null) return record ?? undefined
    const found = this.beside.adopt(keyId, key)
    if (found !== undefined) this.set(found)
    return found
  }

  set(record: StoredRecord): void {
    if (this.isClosed) return
    const { keyId, key } = record
    let shelf = this.#shelves.get(key)
    if (shelf === undefined) {
      shelf = { keyId, key, record: null, summed: null, isChanged: false }
      this.#shelves.set(key, shelf)
      this.#added.push(shelf)
    }
    const before = shelf.record ?? undefined
    shelf.record = record
    this.tree.changed(shelf)
    this.beside?.outrank(keyId)
    this.onChange(before, record)
  }

  delete(_keyId: Id, key: string): boolean {
    const shelf = this.#shelves.get(key)
    if (shelf === undefined) return false
    const before = shelf.record ?? undefined
    shelf.record = null
    this.tree.changed(shelf)
    this.#shelves.delete(key)
    this.#deleted++
    this.onChange(before, undefined)
    return true
  }

  /**
   * The set of keys is fixed at the first step. The loop sees later updates and deletions of those keys, but no new
   * keys.
   */
  *range(start: Id, end: Id, after?: RecordPosition): Iterable<StoredRecord> {
    const shelves = this.#ordered()
    const first = firstAbove(shelves, start, idOf)
    const last = firstAbove(shelves, end, idOf)
    const from = after === undefined ? first : firstBehind(shelves, after)
    // (start, end] wraps past zero unless end is above start; start = end is the whole circle.
    if (start < end) yield* slice(shelves, Math.max(first, from), last)
    else {
      const hasWrapped = after !== undefined && after.keyId <= start
      if (!hasWrapped) yield* slice(shelves, from, shelves.length)
      yield* slice(shelves, hasWrapped ? from : 0, last)
    }
  }

  clear(): void {
    for (const shelf of this.#shelves.values()) shelf.record = null
    this.#shelves.clear()
    this.tree.clear()
    this.#deletions = []
    this.#sorted = []
    this.#added = []
    this.#deleted = 0
  }

  flushed(): Promise<void> | null {
    return null
  }

  close(): void {
    this.isClosed = true
  }

  end(): Promise<void> {
    this.clear()
    return Promise.resolve()
  }

  /** Builds a new array after each change, so that running iterations keep their snapshot. */
  #ordered(): readonly RecordSlot[] {
    if (this.#added.length === 0 && this.#deleted === 0) return this.#sorted
    this.#sorted = merged(this.#sorted, this.#added.sort(byPlace))
    this.#added = []
    this.#deleted = 0
    return this.#sorted
  }
}

function* slice(shelves: readonly RecordSlot[], from: number, to: number): Iterable<StoredRecord> {
  for (let i = from; i < to; i++) {
    const { record } = shelves[i]!
    if (record !== null) yield record
  }
}

/** Merges two sorted lists, dropping empty slots. */
function merged(known: readonly RecordSlot[], added: readonly RecordSlot[]): RecordSlot[] {
  const shelves: RecordSlot[] = []
  let i = 0
  let j = 0
  while (i < known.length || j < added.length) {
    const takeKnown = j === added.length || (i < known.length && byPlace(known[i]!, added[j]!) <= 0)
    const shelf = takeKnown ? known[i++]! : added[j++]!
    if (shelf.record !== null) shelves.push(shelf)
  }
  return shelves
}

/** The index of the first slot after a position, which need not hold a record any more. */
function firstBehind(shelves: readonly RecordSlot[], place: RecordPosition): number {
  let low = 0
  let high = shelves.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (byPlace(shelves[middle]!, place) <= 0) low = middle + 1
    else high = middle
  }
  return low
}

function byPlace(a: RecordPosition, b: RecordPosition): number {
  if (a.keyId !== b.keyId) return a.keyId < b.keyId ? -1 : 1
  return a.key < b.key ? -1 : a.key > b.key ? 1 : 0
}

function idOf(shelf: RecordSlot): Id {
  return shelf.keyId
}
