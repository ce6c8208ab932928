import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../errors'

/** Throws ChordError `refused` for a plain node, which knows one copy of each record alone, where the ring keeps several. */
export function checkNeighbour(own: number, node: NodeRef, theirs: number): void {
  if (own === 1 || theirs > 0) return
  throw new ChordError(
    'refused',
    `ring keeps ${own} copies of each record, the node at ${node.address} one copy: ` +
      'start the ring with --replicas 1 to let it in'
  )
}
