/** Computes the ideal ring's pointers from a full node list, for files, where there is no lab to query. */
import type { NodeDetail } from '../../../shared/api/responses'
import { idealFingers, idealNeighbours, requiredPointers } from '../../../shared/model/ideal-ring'
import { arcShare, idSpace, type Id, ownerOf } from '../../../shared/ring/ids'
import { LIVE_STATES, type FingerSpan, type NodeView } from '../../../shared/model/types'

/** First of the sorted `live` ids at or after `id`, clockwise. */
export function successorOf(live: readonly Id[], id: Id): Id {
  return ownerOf(live, id) ?? id
}

/** The finger table that `id` should have, with consecutive equal entries merged. */
export function trueFingers(live: readonly Id[], id: Id, bits: number): FingerSpan[] {
  return live.length === 0 ? [] : idealFingers(idSpace(bits), live, id)
}

/** The `node.detail` reply that the lab would give for a node of this ring. */
export function detailFrom(nodes: readonly NodeView[], view: NodeView, successors: number, bits: number): NodeDetail {
  const live = nodes.filter((node) => LIVE_STATES.includes(node.state)).map((node) => node.id)
  const sorted = [...live].sort()
  const ideal = idealNeighbours(sorted, view.id, successors)
  const { predecessor } = ideal
  return {
    view,
    truth: {
      predecessor,
      ...requiredPointers(view, {
        successors: ideal.successors.filter((id) => id !== view.id),
        fingers: trueFingers(sorted, view.id, bits)
      })
    },
    owns: { from: predecessor, share: arcShare(idSpace(bits), predecessor, view.id) },
    recentRpcs: []
  }
}
