/**
 * Notifies the nodes whose fingers point to a failed node, so that they need not discover it themselves. When a node's
 * successor dies or leaves, the node knows the arc that it owned: (this node, dead node]. Finger e points to the dead
 * node exactly if its start lies in that arc, so the finger's holder lies 2^e before the arc: about one node per far
 * exponent. Each holder is looked up and nudged, and its next rounds check its fingers. (Stoica et al. do the same for
 * joins: update_others in the 2001 paper, section 4.4.)
 */
import { addToId, between, clockwiseFrom, type Id, type IdSpace, inArc } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { type Activity, Tracing } from '../tracing'

/** Maximum nodes notified per exponent. More would mean that the dead node owned a large part of the ring. */
const MAX_HOLDERS = 8
/** Other nodes' successor lists may span less than this node's, so this many lower exponents are included too. */
const MARGIN = 2

export interface FingerInvalidationDeps {
  readonly space: IdSpace
  readonly self: Id
  readonly tracing?: Tracing
  /** The first exponent whose finger lies beyond the successor list. */
  firstFar(): number
  /** Finds the owner of an id. Throws ChordError if there is no route. */
  owner(target: Id): Promise<NodeRef>
  nudge(peer: Id): void
}

export class FingerInvalidation {
  readonly #deps: FingerInvalidationDeps
  /** The farthest successor that failed since the last `spread`; null if none did. */
  #gone: Id | null = null

  constructor(deps: FingerInvalidationDeps) {
    this.#deps = deps
  }

  /** Records that the successor died or left, and has been replaced. */
  headDown(id: Id): void {
    const { self } = this.#deps
    if (this.#gone === null || clockwiseFrom(self)(this.#gone, id) < 0) this.#gone = id
  }

  /** Notifies the affected nodes. Call it once this node has a live successor again. */
  async spread(): Promise<void> {
    const gone = this.#gone
    if (gone === null) return
    this.#gone = null
    const { space, firstFar, tracing } = this.#deps
    const activity = tracing?.begin('fingers') ?? null
    const first = Math.max(0, firstFar() - MARGIN)
    const exponents = Array.from({ length: space.bits - first }, (_, i) => first + i)
    // A holder that cannot be reached will discover the failure itself.
    await Promise.all(exponents.map((exponent) => this.#nudgeHolders(exponent, gone, activity).catch(() => {})))
  }

  async #nudgeHolders(exponent: number, gone: Id, activity: Activity | null): Promise<void> {
    const { space, self, owner, nudge, tracing = new Tracing() } = this.#deps
    const back = (id: Id): Id => addToId(space, id, space.size - (1n << BigInt(exponent)))
    const [after, upTo] = [back(self), back(gone)]
    let from = after
    for (let count = 0; count < MAX_HOLDERS; count++) {
      const target = addToId(space, from, 1n)
      const { id } = await tracing.within(activity, () => owner(target))
      if (!inArc(after, id, upTo) || (from !== after && !between(from, id, after))) return
      if (id !== self) tracing.within(activity, () => nudge(id))
      if (id === upTo) return
      from = id
    }
  }
}
