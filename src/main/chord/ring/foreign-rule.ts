import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../errors'

/** Throws ChordError `refused` if a foreign node, which cannot replicate, tries to join a replicated ring. */
export function checkNeighbour(ringReplicas: number, node: NodeRef, nodeReplicas: number): void {
  if (ringReplicas === 1 || nodeReplicas > 0) return
  throw new ChordError(
    'refused',
    `ring keeps ${ringReplicas} copies of each record, but the node at ${node.address} keeps one copy: ` +
      'start the ring with --replicas 1 to let it in'
  )
}
