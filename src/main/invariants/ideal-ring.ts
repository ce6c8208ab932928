/**
 * The ideal ring for one set of live nodes, with cached finger tables. Only the observer uses it: no node sees it, and
 * it shares no code with the protocol.
 */
import { idealFingers, idealNeighbours } from '../../shared/model/ideal-ring'
import { type Id, type IdSpace, ownerOf } from '../../shared/ring/ids'
import type { FingerSpan } from '../../shared/model/types'

export class IdealRing {
  /** Ids of the live nodes, sorted. */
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

  /** The live node before `id`, which need not be live; `id` itself if there is no other. */
  predecessorOf(id: Id): Id {
    return idealNeighbours(this.live, id, 0).predecessor
  }

  /** The next r live nodes after `id`, which need not be live; fewer in a small ring. A sole node succeeds itself. */
  successorsOf(id: Id): Id[] {
    return idealNeighbours(this.live, id, this.#successorCount).successors
  }

  /** The finger table of `id`, which need not be live: finger e is the owner of id + 2^e. */
  fingersOf(id: Id): FingerSpan[] {
    const spans = this.#fingerCache.get(id) ?? idealFingers(this.#space, this.live, id)
    this.#fingerCache.set(id, spans)
    return spans
  }
}
