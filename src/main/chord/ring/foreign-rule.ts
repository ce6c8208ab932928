import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../errors'

/** Throws ChordError `refused` if a foreign node, which cannot replicate, tries to join a replicated ring. */
export function checkNeighbour(ringCopies: number, node: NodeRef, nodeCopies: number): void {
  if (ringCopies === 1 || nodeCopies > 0) return
  throw new ChordError(
    'refused',
    `ring keeps ${ringCopies} copies of each record, but the node at ${node.address} keeps one copy: ` +
      'start the ring with --replicas 1 to let it in'
  )
}
