/**
 * The newest entries of a stream, by key: at least `most` of them, and never twice as many. There are two halves, and when
 * the newer one is full, the older one is forgotten. (To take the oldest key out of one Map each time costs more with each
 * key that was taken out before.)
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

  /** Each entry once, in the order in which the keys came. */
  *values(): Iterable<V> {
    for (const [key, value] of this.#older) if (!this.#newer.has(key)) yield value
    yield* this.#newer.values()
  }
}

/** Takes the oldest entries out of a map that has more than `most`; meant for small ones. */
export function keepNewest(map: Map<unknown, unknown>, most: number): void {
  for (const key of map.keys()) {
    if (map.size <= most) return
    map.delete(key)
  }
}
