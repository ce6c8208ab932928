/** Finds a key's replicas, as reported by the node that coordinates them. */
import type { KeyRow } from '../../../shared/api/responses'
import { type Id, inArc } from '../../../shared/ring/ids'
import type { NodeView, RangeView } from '../../../shared/model/types'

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
