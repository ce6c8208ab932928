/**
 * What Torus's nodes leave with this one: copies of keys that others own, and the keys of nodes that left. Torus knows a
 * stored key by its id alone, so what lies here has no name until somebody asks for it by one.
 */
import type { Id } from '../../../shared/ids'
import { ChordError } from '../../chord/errors'

/** Bytes of values that strangers may leave here, and how many. */
const MAX_BYTES = 128 * 1024 * 1024
const MAX_ITEMS = 200_000

export interface Shelved {
  readonly keyId: Id
  readonly value: Uint8Array
  /** Milliseconds since 1970; 0 for never. */
  readonly expiresAtMs: number
  /** Whether the key was handed over or taken over; otherwise it is a copy whose owner lives, or did. */
  readonly owned: boolean
  /** When it came, milliseconds since 1970. */
  readonly atMs: number
}

export class UnnamedValueStore {
  readonly #items = new Map<Id, Shelved>()
  readonly #wall: () => number
  readonly #onFirst: () => void
  #bytes = 0

  /** `onFirst` is told before something is put where nothing is. */
  constructor(wall: () => number, onFirst: () => void) {
    this.#wall = wall
    this.#onFirst = onFirst
  }

  get size(): number {
    return this.#items.size
  }

  /** Takes an item, in the place of one of the same id. Throws ChordError 'refused' when there is no room. */
  put(item: Shelved): void {
    const before = this.#items.get(item.keyId)
    const bytes = this.#bytes - (before?.value.length ?? 0) + item.value.length
    if (bytes > MAX_BYTES || (before === undefined && this.#items.size >= MAX_ITEMS)) {
      throw new ChordError('refused', `no room for more of others' keys: ${this.#items.size} are here`)
    }
    if (this.#items.size === 0) this.#onFirst()
    this.#bytes = bytes
    this.#items.set(item.keyId, item)
  }

  get(keyId: Id): Shelved | null {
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
  where(test: (item: Shelved) => boolean): Shelved[] {
    return [...this.#items.values()].filter((item) => test(item) && this.get(item.keyId) !== null)
  }
}
