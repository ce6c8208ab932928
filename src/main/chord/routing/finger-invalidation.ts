/**
 * Tells those whose fingers name a node that is gone, so that they need not find it out by themselves. A node whose head
 * died or left knows the arc that the dead one owned, (this node, the dead one]. A finger e names the dead one exactly when
 * its start lies in there, so whoever holds it lies 2^e before that arc: about one node for each far exponent. Each is found
 * by a question of maintenance and nudged; its next rounds look at its fingers. (Stoica et al. do the same for joins:
 * update_others in the paper of 2001, section 4.4.)
 */
import { addToId, between, clockwiseFrom, type Id, type IdSpace, inArc } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { type Activity, Tracing } from '../tracing'

/** Nodes told for one exponent, at most: more would mean that the arc of the dead one was a large part of the circle. */
const MOST_HOLDERS = 8
/** Others' lists reach less far than this node's: so many exponents below the first one beyond it are told too. */
const MARGIN = 2

export interface FingerInvalidationDeps {
  readonly space: IdSpace
  readonly self: Id
  readonly tracing?: Tracing
  /** The first exponent whose finger lies beyond the successor list. */
  firstFar(): number
  /** The owner of an id. Throws ChordError when the way there ends. */
  owner(target: Id): Promise<NodeRef>
  nudge(peer: Id): void
}

export class FingerInvalidation {
  readonly #deps: FingerInvalidationDeps
  /** The furthest of the dead since `spread` was called last; null when nobody died. */
  #gone: Id | null = null

  constructor(deps: FingerInvalidationDeps) {
    this.#deps = deps
  }

  /** The first successor was found dead or left, and another one has its place. */
  headDown(id: Id): void {
    const { self } = this.#deps
    if (this.#gone === null || clockwiseFrom(self)(this.#gone, id) < 0) this.#gone = id
  }

  /** Tells whoever must know, once this node has a successor that lives. */
  async spread(): Promise<void> {
    const gone = this.#gone
    if (gone === null) return
    this.#gone = null
    const { space, firstFar, tracing } = this.#deps
    const by = tracing?.begin('fingers') ?? null
    const first = Math.max(0, firstFar() - MARGIN)
    const exponents = Array.from({ length: space.bits - first }, (_, i) => first + i)
    // Where the way to one of them ends, that one finds out by itself.
    await Promise.all(exponents.map((exponent) => this.#tellHolders(exponent, gone, by).catch(() => {})))
  }

  async #tellHolders(exponent: number, gone: Id, by: Activity | null): Promise<void> {
    const { space, self, owner, nudge, tracing = new Tracing() } = this.#deps
    const back = (id: Id): Id => addToId(space, id, space.size - (1n << BigInt(exponent)))
    const [after, upTo] = [back(self), back(gone)]
    let from = after
    for (let told = 0; told < MOST_HOLDERS; told++) {
      const target = addToId(space, from, 1n)
      const { id } = await tracing.within(by, () => owner(target))
      if (!inArc(after, id, upTo) || (from !== after && !between(from, id, after))) return
      if (id !== self) tracing.within(by, () => nudge(id))
      if (id === upTo) return
      from = id
    }
  }
}
