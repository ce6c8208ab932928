/**
 * A map that retains the newest entries: at least `most`, and at most twice as many. It has two generations and drops
 * the older when the newer is full. (Deleting the oldest key of a single Map gets slower with every earlier deletion.)
 */
export class BoundedMap<K, V> {
  readonly #most: number
  #older = new Map<K, V>()
  #newer = new Map<K, V>()

  constructor(most: number) {
    this.#most = most
  }

  get(key: K): V | undefined {
    return this.#newer.get(key) ?? this.#older.get(key)
  }

  set(key: K, value: V): void {
    if (this.#newer.size >= this.#most) {
      this.#older = this.#newer
      this.#newer = new Map()
    }
    this.#newer.set(key, value)
  }

  /** Each value once, in insertion order. */
  *values(): Iterable<V> {
    for (const [key, value] of this.#older) if (!this.#newer.has(key)) yield value
    yield* this.#newer.values()
  }
}

/** Deletes the oldest entries until at most `most` remain. Meant for small maps. */
export function keepNewest(map: Map<unknown, unknown>, most: number): void {
  for (const key of map.keys()) {
    if (map.size <= most) return
    map.delete(key)
  }
}
