/** What hosts count each for itself, as one count of the ring. */
import { type CopiesView, DENSITY_BINS, type LossCause, type LossCounts, type NodeView } from '../../../shared/model'
import type { HostBatch } from '../protocol'

type Told = Partial<Pick<HostBatch, 'keys' | 'density' | 'losses' | 'copies'>>
type Counts = Required<Omit<Told, 'copies'>>

const NOTHING: Counts = { keys: 0, density: [], losses: {} }

export class Totals {
  /** By whoever counts: all nodes of the lab are one part of the ring, and each process of others is another. */
  readonly #parts = new Map<object, Counts>()
  #copies: CopiesView | undefined
  /** Where keys have copies: how many keys the nodes own, each of its own. Hosts count those that they hold for others too. */
  #owned: number | null = null
  #hasOtherKeys = false
  #hasOtherCopies = false

  /** Takes in what a part of the ring counted, as far as it says. */
  take(part: object, told: Told): void {
    const before = this.#parts.get(part) ?? NOTHING
    const { keys = before.keys, density = before.density, losses = before.losses, copies } = told
    if (before === NOTHING || copies !== undefined) this.#hasOtherCopies = true
    if (told.keys !== undefined || told.density !== undefined) this.#hasOtherKeys = true
    this.#copies = copies ?? this.#copies
    this.#parts.set(part, { keys, density, losses })
  }

  /** A part is gone, with its counts. */
  forget(part: object): void {
    if (this.#parts.delete(part)) this.#hasOtherKeys = this.#hasOtherCopies = true
  }

  /** The losses of the ring, and those counts that are others than the last time; `nodes` are all of it. */
  changes(nodes: readonly NodeView[]): Told {
    const owned = this.#parts.size > 1 ? ownedBy(nodes) : null
    const news: Told = { losses: this.#losses() }
    if (this.#hasOtherKeys || owned !== this.#owned) Object.assign(news, this.#keys(owned))
    if (this.#hasOtherCopies) news.copies = this.#copiesTold()
    this.#owned = owned
    this.#hasOtherKeys = this.#hasOtherCopies = false
    return news
  }

  /** Which copies a key has in other parts is known to none: of several, nothing is said of how many it should have. */
  #copiesTold(): CopiesView | undefined {
    const copies = this.#copies
    const parts = this.#parts
    return copies === undefined || parts.size === 1 ? copies : { ...copies, wanted: 1, short: 0 }
  }

  #keys(owned: number | null): Pick<Told, 'keys' | 'density'> {
    const density = Array.from({ length: DENSITY_BINS }, () => 0)
    let sum = 0
    for (const { keys, density: own } of this.#parts.values()) {
      sum += keys
      own.forEach((count, bin) => {
        const before = density[bin] as number
        // The owner's host holds them all, the others some of the same.
        density[bin] = owned === null ? before + count : Math.max(before, count)
      })
    }
    return { keys: owned ?? sum, density }
  }

  #losses(): LossCounts {
    const sum: LossCounts = {}
    for (const { losses } of this.#parts.values())
      for (const [cause, count] of Object.entries(losses) as [LossCause, number][])
        sum[cause] = (sum[cause] ?? 0) + count
    return sum
  }
}

/** Keys of which the nodes are the owners; null where each key has one copy, so that who holds it owns it. */
function ownedBy(nodes: readonly NodeView[]): number | null {
  let owned: number | null = null
  // A hung node still believes in the views that others have taken over.
  for (const { keys, views, state } of nodes)
    if (views !== undefined) owned = (owned ?? 0) + (state === 'hung' ? 0 : keys)
  return owned
}
