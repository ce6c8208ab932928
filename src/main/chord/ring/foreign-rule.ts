import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../errors'

/** Throws ChordError `refused` if a foreign node, which cannot replicate, tries to join a replicated ring. */
export function checkNeighbour(own: number, node: NodeRef, theirs: number): void {
  if (own === 1 || theirs > 0) return
  throw new ChordError(
    'refused',
    `ring keeps ${own} copies of each record, the node at ${node.address} one copy: ` +
      'start the ring with --replicas 1 to let it in'
  )
}
