import { sortPaced, turn } from '../../util/pace'

/** This many changes are applied without yielding. Each costs two binary searches, and all of them two array copies. */
const CHANGES_AT_ONCE = 256

export type Order<Entry> = (a: Entry, b: Entry) => number

/**
 * The live entries of a collection, in order. They are sorted on first use, and changes are applied on the next read.
 * Neither blocks the event loop, because the nodes of the thread would miss their deadlines.
 */
export class SortedEntries<Entry extends { live: boolean }> {
  readonly #all: () => Iterable<Entry>
  readonly #order: Order<Entry>
  readonly #beforeInsert: (entry: Entry) => void
  readonly #changed = new Set<Entry>()
  #sorted: readonly Entry[] | null = null
  /** The first sort, while it runs. */
  #sorting: Promise<void> | null = null

  /** The fields that `order` compares may change only in `beforeInsert`, so that a listed entry can always be found. */
  constructor(all: () => Iterable<Entry>, order: Order<Entry>, beforeInsert: (entry: Entry) => void = () => {}) {
    this.#all = all
    this.#order = order
    this.#beforeInsert = beforeInsert
  }

  /** The entry may have become live, stopped being live, or moved in the order. */
  changed(entry: Entry): void {
    if (this.#sorted === null) return
    // A list that is no longer read must not keep removed entries in memory.
    if (this.#changed.add(entry).size > this.#sorted.length + CHANGES_AT_ONCE) this.clear()
  }

  clear(): void {
    this.#sorted = null
    this.#changed.clear()
  }

  /** Later changes do not alter the result. */
  async entries(): Promise<readonly Entry[]> {
    for (;;) {
      if (this.#sorted === null || this.#sorting !== null) {
        await (this.#sorting ??= this.#sort().finally(() => (this.#sorting = null)))
        continue
      }
      if (this.#changed.size > 0) this.#sorted = this.#withChanges(this.#sorted)
      if (this.#changed.size === 0) return this.#sorted
      await turn()
    }
  }

  async #sort(): Promise<void> {
    const unsorted = (this.#sorted = [...this.#all()].filter(isLive))
    unsorted.forEach(this.#beforeInsert)
    const sorted = await sortPaced(unsorted, this.#order)
    if (this.#sorted === unsorted) this.#sorted = sorted
  }

  /** Applies the oldest changes to a copy of the list. */
  #withChanges(sorted: readonly Entry[]): Entry[] {
    const changed: Entry[] = []
    for (const entry of this.#changed) if (changed.push(entry) === CHANGES_AT_ONCE) break
    for (const entry of changed) this.#changed.delete(entry)
    const removed = changed.flatMap((entry) => this.#indexOf(entry, sorted) ?? []).sort((a, b) => a - b)
    const rest = joined([-1, ...removed].map((at, i) => sorted.slice(at + 1, removed[i])))
    const added = changed.filter(isLive)
    added.forEach(this.#beforeInsert)
    const at = added.sort(this.#order).map((entry) => this.#lowerBound(entry, rest))
    return joined([rest.slice(0, at[0]), ...added.flatMap((entry, i) => [[entry], rest.slice(at[i], at[i + 1])])])
  }

  #indexOf(entry: Entry, sorted: readonly Entry[]): number | undefined {
    for (let at = this.#lowerBound(entry, sorted); at < sorted.length; at++) {
      if (sorted[at] === entry) return at
      if (this.#order(sorted[at] as Entry, entry) > 0) break
    }
    return undefined
  }

  #lowerBound(entry: Entry, sorted: readonly Entry[]): number {
    let [low, high] = [0, sorted.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#order(sorted[middle] as Entry, entry) < 0) low = middle + 1
      else high = middle
    }
    return low
  }
}

const isLive = ({ live }: { live: boolean }): boolean => live
/** Much faster than `flat`. */
const joined = <T>(parts: readonly (readonly T[])[]): T[] => ([] as T[]).concat(...parts)
