import { sortPaced } from '../../util/pace'

/** Up to this many changes are applied one by one. Each moves part of the array, which is faster than a pass over it. */
const FEW_CHANGES = 64

/** Sorting more entries than this at once would delay the nodes of the thread. */
const MANY_CHANGES = 4096

export type Order<Entry> = (a: Entry, b: Entry) => number

/** The live entries of a collection, in order. They are sorted on first use, and changes are applied on the next read. */
export class SortedEntries<Entry extends { live: boolean }> {
  readonly #all: () => Iterable<Entry>
  readonly #order: Order<Entry>
  readonly #changed = new Set<Entry>()
  #sorted: Entry[] | null = null
  /** The sort of all entries, while it runs. */
  #sorting: Promise<void> | null = null

  constructor(all: () => Iterable<Entry>, order: Order<Entry>) {
    this.#all = all
    this.#order = order
  }

  /** The entry may have become live, stopped being live, or moved in the order. */
  changed(entry: Entry): void {
    if (this.#sorted === null) return
    // A list that is no longer read must not keep removed entries in memory.
    if (this.#changed.add(entry).size > this.#sorted.length + FEW_CHANGES) this.clear()
  }

  clear(): void {
    this.#sorted = null
    this.#changed.clear()
  }

  /** Calls `visit` with the entries, which are valid only during that call. */
  async read<T>(visit: (entries: readonly Entry[]) => T): Promise<T> {
    if (this.#changed.size > MANY_CHANGES) await this.#sortAll()
    while (this.#sorted === null || this.#sorting !== null) await this.#sortAll()
    if (this.#changed.size <= FEW_CHANGES) this.#patch(this.#sorted)
    else this.#sorted = this.#takeChanges(this.#sorted).sort(this.#order)
    this.#changed.clear()
    return visit(this.#sorted)
  }

  #sortAll(): Promise<void> {
    return (this.#sorting ??= this.#sortPaced().finally(() => (this.#sorting = null)))
  }

  async #sortPaced(): Promise<void> {
    const unsorted = this.#sorted === null ? [...this.#all()].filter(isLive) : this.#takeChanges(this.#sorted)
    this.#sorted = unsorted
    const sorted = await sortPaced(unsorted, this.#order)
    if (this.#sorted !== unsorted) return
    // An entry that moved during the sort may have misplaced others too, which a patch would not repair.
    this.#sorted = this.#changed.size === 0 ? sorted : this.#takeChanges(sorted).sort(this.#order)
  }

  /** Moves the changed entries to the end. Sorting the part that is still in order takes linear time. */
  #takeChanges(sorted: readonly Entry[]): Entry[] {
    const entries = sorted.filter((entry) => !this.#changed.has(entry)).concat([...this.#changed].filter(isLive))
    this.#changed.clear()
    return entries
  }

  #patch(sorted: Entry[]): void {
    // The binary search is valid only after every entry that may have moved is out.
    for (const entry of this.#changed) {
      const at = sorted.indexOf(entry)
      if (at >= 0) sorted.splice(at, 1)
    }
    for (const entry of this.#changed) if (entry.live) sorted.splice(this.#placeOf(entry, sorted), 0, entry)
  }

  #placeOf(entry: Entry, sorted: readonly Entry[]): number {
    let [low, high] = [0, sorted.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#order(sorted[middle] as Entry, entry) <= 0) low = middle + 1
      else high = middle
    }
    return low
  }
}

const isLive = ({ live }: { live: boolean }): boolean => live
