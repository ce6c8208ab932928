/** Finds a key's owner and replicas, as reported by the node that coordinates them. */
import type { KeyRow } from '../../../shared/api/responses'
import { type Id, inArc } from '../../../shared/ring/ids'
import { isServedFromCopy } from '../../../shared/model/hops'
import { LIVE_STATES, type LookupView, type NodeView, type RangeView } from '../../../shared/model/types'

/** The newest view that any node reports for an id; null without replication, or if no node serves it. */
export function viewOf(nodes: readonly Pick<NodeView, 'views'>[], keyId: Id): RangeView | null {
  let newest: RangeView | null = null
  for (const { views = [] } of nodes)
    for (const view of views)
      if (inArc(view.start, keyId, view.end) && (newest === null || view.epoch > newest.epoch)) newest = view
  return newest
}

/** A key's holders clockwise from the key, so that the owner comes first. */
export function holdersOf({ id, holders }: Pick<KeyRow, 'id' | 'holders'>): Id[] {
  const sorted = [...holders].sort()
  return [...sorted.filter((holder) => holder >= id), ...sorted.filter((holder) => holder < id)]
}

/** The live node that serves an id; null if none is known to. A replaced owner that is cut off still claims it. */
export function ownerOfKey(nodes: readonly NodeView[], keyId: Id): Id | null {
  const claimants = nodes
    .filter(
      ({ id, state, servedFrom }) => LIVE_STATES.includes(state) && servedFrom !== null && inArc(servedFrom, keyId, id)
    )
    .map(({ id }) => id)
  return claimants.find((id) => claimants.length === 1 || id === viewOf(nodes, keyId)?.members[0]?.id) ?? null
}

/** The node that owns a request's key, if that is not the owner that answered the request; otherwise null. */
export function laterOwner({ nodes }: { nodes: readonly NodeView[] }, lookup: LookupView): Id | null {
  const owner = lookup.ok && !isServedFromCopy(lookup) ? ownerOfKey(nodes, lookup.target) : null
  return owner === lookup.owner ? null : owner
}
