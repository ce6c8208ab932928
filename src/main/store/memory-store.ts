/** An in-memory store. Its records are lost when the process ends. */
import { firstAbove, type Id } from '../../shared/ring/ids'
import type { Forgotten, RecordPosition, StoredRecord } from '../chord/messages'
import type { DurableState } from '../chord/ports'
import type { ManagedStore } from './managed-store'
import { type RecordSlot, LazyMerkleTree } from './lazy-merkle-tree'
import type { Problem } from '../../shared/model/reasons'

/**
 * A map from key to slot, plus the slots sorted by (keyId, key). The key alone finds a slot, as its id is its hash; in
 * a small id space several keys share an id. The slots are sorted only when a range is read: merging k new keys into n
 * known ones costs O(n + k log k), and writes pay nothing.
 */
export class MemoryStore implements ManagedStore {
  onChange: ManagedStore['onChange'] = () => {}
  refusal: Problem | null = null
  onRefusal: ManagedStore['onRefusal'] = () => {}
  budget: ManagedStore['budget'] = null
  beside: ManagedStore['beside'] = null
  readonly tree = new LazyMerkleTree()
  protected isClosed = false
  #deletions: readonly Forgotten[] = []
  readonly #slots = new Map<string, RecordSlot>()
  /** May still contain slots that have since been emptied. */
  #sorted: RecordSlot[] = []
  #added: RecordSlot[] = []
  #deleted = 0

  get durableState(): DurableState | null {
    return null
  }

  get size(): number {
    return this.#slots.size
  }

  check(bytes: number): void {
    this.budget?.check(bytes)
  }

  get isHalfFull(): boolean {
    return this.budget?.isHalfFull ?? false
  }

  get forgotten(): readonly Forgotten[] {
    return this.#deletions
  }

  set forgotten(all: readonly Forgotten[]) {
    if (!this.isClosed) this.#deletions = all
  }

  get(keyId: Id, key: string): StoredRecord | undefined {
    const record = this.#slots.get(key)?.record
    if (record != null || this.beside === null) return record ?? undefined
    const found = this.beside.adopt(keyId, key)
    if (found !== undefined) this.set(found)
    return found
  }

  set(record: StoredRecord): void {
    if (this.isClosed) return
    const { keyId, key } = record
    let slot = this.#slots.get(key)
    if (slot === undefined) {
      slot = { keyId, key, record: null, summed: null, isChanged: false }
      this.#slots.set(key, slot)
      this.#added.push(slot)
    }
    const before = slot.record ?? undefined
    slot.record = record
    this.tree.changed(slot)
    this.beside?.outrank(keyId)
    this.onChange(before, record)
  }

  delete(_keyId: Id, key: string): boolean {
    const slot = this.#slots.get(key)
    if (slot === undefined) return false
    const before = slot.record ?? undefined
    slot.record = null
    this.tree.changed(slot)
    this.#slots.delete(key)
    this.#deleted++
    this.onChange(before, undefined)
    return true
  }

  /**
   * The set of keys is fixed at the first step. The loop sees later updates and deletions of those keys, but no new
   * keys.
   */
  *range(start: Id, end: Id, after?: RecordPosition): Iterable<StoredRecord> {
    const slots = this.#ordered()
    const first = firstAbove(slots, start, idOf)
    const last = firstAbove(slots, end, idOf)
    const from = after === undefined ? first : firstAfter(slots, after)
    // (start, end] wraps past zero unless end is above start; start = end is the whole circle.
    if (start < end) yield* slice(slots, Math.max(first, from), last)
    else {
      const hasWrapped = after !== undefined && after.keyId <= start
      if (!hasWrapped) yield* slice(slots, from, slots.length)
      yield* slice(slots, hasWrapped ? from : 0, last)
    }
  }

  clear(): void {
    for (const slot of this.#slots.values()) slot.record = null
    this.#slots.clear()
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
    this.#sorted = merged(this.#sorted, this.#added.sort(byPosition))
    this.#added = []
    this.#deleted = 0
    return this.#sorted
  }
}

function* slice(slots: readonly RecordSlot[], from: number, to: number): Iterable<StoredRecord> {
  for (let i = from; i < to; i++) {
    const { record } = slots[i]!
    if (record !== null) yield record
  }
}

/** Merges two sorted lists, dropping empty slots. */
function merged(known: readonly RecordSlot[], added: readonly RecordSlot[]): RecordSlot[] {
  const slots: RecordSlot[] = []
  let i = 0
  let j = 0
  while (i < known.length || j < added.length) {
    const takeKnown = j === added.length || (i < known.length && byPosition(known[i]!, added[j]!) <= 0)
    const slot = takeKnown ? known[i++]! : added[j++]!
    if (slot.record !== null) slots.push(slot)
  }
  return slots
}

/** The index of the first slot after a position, which need not hold a record any more. */
function firstAfter(slots: readonly RecordSlot[], position: RecordPosition): number {
  let low = 0
  let high = slots.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (byPosition(slots[middle]!, position) <= 0) low = middle + 1
    else high = middle
  }
  return low
}

function byPosition(a: RecordPosition, b: RecordPosition): number {
  if (a.keyId !== b.keyId) return a.keyId < b.keyId ? -1 : 1
  return a.key < b.key ? -1 : a.key > b.key ? 1 : 0
}

function idOf(slot: RecordSlot): Id {
  return slot.keyId
}
