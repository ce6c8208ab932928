/** The facts that fault and breakpoint conditions test. */
import type { HealthView, NodeView, ReplicaCountsView, TransferView } from '../../../shared/model/types'
import type { Id } from '../../../shared/ring/ids'
import type { RingFacts } from '../../faults/conditions'

interface Ring {
  health: HealthView
  nodes: ReadonlyMap<Id, NodeView>
  keys: number
  replicaCounts: ReplicaCountsView | undefined
}

/** The facts of a ring. Those about single nodes are read when a condition asks for them. */
export function ringFacts({ health, nodes, keys, replicaCounts }: Ring, transfers: readonly TransferView[]): RingFacts {
  const { level, live, joining, lostKeys, predicates } = health
  const movingTransfers = transfers.filter(({ state }) => state === 'moving').length
  const shortKeys = replicaCounts?.short ?? 0
  const stateOf = (node: Id): NodeView['state'] | null => nodes.get(node)?.state ?? null
  const servicesOf = (node: Id): NodeView['services'] => nodes.get(node)?.services
  return { level, live, joining, keys, lostKeys, movingTransfers, shortKeys, predicates, stateOf, servicesOf }
}
