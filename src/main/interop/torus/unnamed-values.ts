/**
 * Stores the values that Torus nodes send here: replicas of other nodes' keys, and the keys of nodes that left. Torus
 * identifies a stored key only by its id, so these values are unnamed until a request supplies the key.
 */
import type { Id } from '../../../shared/ring/ids'
import { ChordError } from '../../chord/errors'

/** Limits on the total size and number of values. */
const MAX_BYTES = 128 * 1024 * 1024
const MAX_ITEMS = 200_000

export interface UnnamedValue {
  readonly keyId: Id
  readonly value: Uint8Array
  /** Milliseconds since 1970; 0 for never. */
  readonly expiresAtMs: number
  /** Whether the key was handed off or imported. Otherwise it is a replica of another owner's key. */
  readonly owned: boolean
  /** The arrival time, in milliseconds since 1970. */
  readonly atMs: number
}

export class UnnamedValueStore {
  readonly #items = new Map<Id, UnnamedValue>()
  readonly #wall: () => number
  readonly #onFirst: () => void
  #bytes = 0

  /** `onFirst` is called before an item is put into the empty store. */
  constructor(wall: () => number, onFirst: () => void) {
    this.#wall = wall
    this.#onFirst = onFirst
  }

  get size(): number {
    return this.#items.size
  }

  /** Adds or replaces an item. Throws ChordError 'refused' if the store is full. */
  put(item: UnnamedValue): void {
    const before = this.#items.get(item.keyId)
    const bytes = this.#bytes - (before?.value.length ?? 0) + item.value.length
    if (bytes > MAX_BYTES || (before === undefined && this.#items.size >= MAX_ITEMS)) {
      throw new ChordError('refused', `too many keys from Torus nodes: ${this.#items.size}`)
    }
    if (this.#items.size === 0) this.#onFirst()
    this.#bytes = bytes
    this.#items.set(item.keyId, item)
  }

  get(keyId: Id): UnnamedValue | null {
    const item = this.#items.get(keyId)
    if (item === undefined) return null
    if (item.expiresAtMs === 0 || item.expiresAtMs > this.#wall()) return item
    this.delete(keyId)
    return null
  }

  delete(keyId: Id): boolean {
    const item = this.#items.get(keyId)
    if (item === undefined) return false
    this.#bytes -= item.value.length
    return this.#items.delete(keyId)
  }

  /** The items that pass a test and have not expired. */
  where(test: (item: UnnamedValue) => boolean): UnnamedValue[] {
    return [...this.#items.values()].filter((item) => test(item) && this.get(item.keyId) !== null)
  }
}
