/**
 * What every node should believe, from the ids of the live nodes alone. The observer's own arithmetic: no node ever sees
 * it, and it shares no code with what nodes compute.
 */
import { idealFingers, idealNeighbours } from '../../shared/ideal-ring'
import { type Id, type IdSpace, ownerOf } from '../../shared/ids'
import type { FingerSpan } from '../../shared/model'

export class IdealRing {
  /** Ids of the live nodes, in order. */
  readonly live: readonly Id[]
  readonly #space: IdSpace
  readonly #successorCount: number
  readonly #liveSet: Set<Id>
  readonly #fingerCache = new Map<Id, FingerSpan[]>()

  constructor(space: IdSpace, successorCount: number, live: Iterable<Id>) {
    this.#space = space
    this.#successorCount = successorCount
    this.live = [...live].sort()
    this.#liveSet = new Set(this.live)
  }

  isLive(id: Id): boolean {
    return this.#liveSet.has(id)
  }

  /** The first live node at or after `id`. */
  ownerOf(id: Id): Id | undefined {
    return ownerOf(this.live, id)
  }

  /** The live node before `id`, whether `id` lives or not; `id` itself when there is no other. */
  predecessorOf(id: Id): Id {
    return idealNeighbours(this.live, id, 0).predecessor
  }

  /**
   * The next r live nodes behind an id, whether that lives or not; fewer when the ring is smaller. A live node alone is
   * its own successor.
   */
  successorsOf(id: Id): Id[] {
    return idealNeighbours(this.live, id, this.#successorCount).successors
  }

  /** The whole finger table that belongs to an id, whether that lives or not: finger e is the owner of id + 2^e. */
  fingersOf(id: Id): FingerSpan[] {
    const spans = this.#fingerCache.get(id) ?? idealFingers(this.#space, this.live, id)
    this.#fingerCache.set(id, spans)
    return spans
  }
}
