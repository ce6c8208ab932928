/** Starts nodes with the pointers, views and records that they had at a recorded moment. Forks begin this way. */
import { type Id, inArc } from '../../../shared/ring/ids'
import type { NodeRef, NodeView, RangeView } from '../../../shared/model/types'
import type { StoredRecord } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import { NO_PAST, type View } from '../../chord/replication/view'
import { sleep, type Timers } from '../../util/timers'
import type { NodeTable } from '../nodes/node-table'

export interface RecordedRing {
  /** The nodes that were up, in ring order. Their ports must be free. */
  nodes: NodeView[]
  views: RangeView[]
  records: { record: StoredRecord; holders: readonly Id[] }[]
  /** The ring was ideal, so its nodes need not announce themselves. */
  isCalm: boolean
}

/** How long `linkNeighbours` takes. */
export const LINKING_MS = 20
/** How many nodes after a view's members also know the view. */
const AUDIENCE = 2

/** Opens the links that stabilization keeps open in a running ring. A node learns of a crash when its link breaks. */
export async function linkNeighbours(table: NodeTable, { nodes }: RecordedRing, timers: Timers): Promise<void> {
  for (const { id, predecessor, successors } of nodes)
    for (const peer of [predecessor, ...successors.slice(0, 1)]) {
      const to = peer === id ? undefined : table.find(peer)?.ref
      // The peer may be down.
      if (to !== undefined)
        table
          .find(id)
          ?.running?.node.ping(to, LINKING_MS)
          .catch(() => undefined)
    }
  await sleep(timers, LINKING_MS)
}

/** Gives the bound nodes their recorded state. Returns those that served no range, which must join anew. */
export function placeRecorded(table: NodeTable, ring: RecordedRing): Id[] {
  const ref = (id: Id): NodeRef => table.find(id)?.ref ?? { id, address: '' }
  const nodeOf = (id: Id): ChordNode | undefined => table.find(id)?.running?.node
  // The members of a view have new incarnations here.
  const views = ring.views.map(({ start, end, epoch, members }): View => ({
    ...{ start, end, epoch, ...NO_PAST },
    members: members.map(({ id, life }) => ({
      ...ref(id),
      life: nodeOf(id)?.life ?? life
    }))
  }))
  for (const [i, { id, predecessor, successors, fingers, servedFrom }] of ring.nodes.entries()) {
    if (servedFrom === null) continue
    const { node } = table.up(id)
    const others = new Set([predecessor, ...successors, ...fingers.map((finger) => finger.node)])
    const after = ring.nodes.at(i - AUDIENCE - 1)?.id ?? id
    const isKnown = ({ end, members }: View): boolean =>
      end === successors[0] || members.some((member) => inArc(after, member.id, id))
    if (successors.every((successor) => successor === id)) node.bootstrap()
    else
      node.place({
        predecessor: ref(predecessor),
        successors: successors.map(ref),
        others: [...others].filter((other) => other !== id && table.has(other)).map(ref),
        servedFrom,
        views: views.filter(isKnown),
        calm: ring.isCalm
      })
  }
  for (const { record, holders } of ring.records)
    for (const holder of holders) table.find(holder)?.running?.records.store.set(record)
  return ring.nodes.filter(({ servedFrom }) => servedFrom === null).map(({ id }) => id)
}
