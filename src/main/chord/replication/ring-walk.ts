/** Follows ring pointers from node to node, for a node that looks for the holder of its range (takeover-queries.ts). */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { Arc } from '../arcs'
import type { Neighbours, ResponseOf } from '../messages'
import type { Peers } from '../peers'

/** How many nodes one walk visits at most. */
const FURTHEST = 64

/**
 * Visits the nodes in `first` concurrently, and then the nodes that each visit returns, each only once. Resolves to
 * false if any visit returned false.
 */
export function walkRing(
  self: Id,
  peers: Peers,
  first: readonly NodeRef[],
  visit: (id: Id) => Promise<readonly NodeRef[] | false>
): Promise<boolean> {
  const visited = new Set([self])
  const visitOne = async (ref: NodeRef): Promise<boolean> => {
    if (ref.address === '' || visited.has(ref.id) || visited.size > FURTHEST) return true
    visited.add(ref.id)
    peers.learn(ref)
    const next = await visit(ref.id)
    return next !== false && visitAll(next)
  }
  const visitAll = async (refs: readonly NodeRef[]): Promise<boolean> =>
    !(await Promise.all(refs.map(visitOne))).includes(false)
  return visitAll(first)
}

/** A peer's views of the arc, and its pointers. Each is null if the peer is down. Throws ChordError. */
export function queryPeer(peers: Peers, id: Id, arc: Arc): Promise<[ResponseOf<'viewsOf'> | null, Neighbours | null]> {
  return Promise.all([peers.callUntilDead(id, 'viewsOf', arc), peers.callUntilDead(id, 'neighbours', {})])
}
