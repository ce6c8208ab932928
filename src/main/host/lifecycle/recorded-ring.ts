/** Starts nodes with the pointers, views and records that they had at a recorded moment. Forks begin this way. */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef, NodeView } from '../../../shared/model/types'
import type { StoredRecord } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import { NO_PAST, type View } from '../../chord/replication/view'
import type { NodeTable } from '../nodes/node-table'

export interface RecordedRing {
  /** The nodes that were up. Their ports must be free. */
  nodes: NodeView[]
  records: { record: StoredRecord; holders: readonly Id[] }[]
  /** The ring was ideal, so its nodes need not announce themselves. */
  isCalm: boolean
}

/** Gives the bound nodes their recorded state. Returns those that served no range, which must join anew. */
export function placeRecorded(table: NodeTable, ring: RecordedRing, maxSuccessors: number): Id[] {
  const ref = (id: Id): NodeRef => table.find(id)?.ref ?? { id, address: '' }
  const nodeOf = (id: Id): ChordNode | undefined => table.find(id)?.running?.node
  // The members of a view have new incarnations here.
  const views = ring.nodes
    .flatMap((node) => node.views ?? [])
    .map(({ start, end, epoch, members }): View => ({
      ...{ start, end, epoch, ...NO_PAST },
      members: members.map(({ id, life }) => ({
        ...ref(id),
        life: nodeOf(id)?.life ?? life
      }))
    }))
  for (const { id, predecessor, successors, fingers, servedFrom } of ring.nodes) {
    if (servedFrom === null) continue
    const { node } = table.up(id)
    const others = new Set([predecessor, ...successors, ...fingers.map((finger) => finger.node)])
    if (successors.every((successor) => successor === id)) node.bootstrap()
    else
      node.place({
        predecessor: ref(predecessor),
        successors: successors.slice(0, maxSuccessors).map(ref),
        others: [...others].filter((other) => other !== id && table.has(other)).map(ref),
        servedFrom,
        views: views.filter(({ members }) => members.some((member) => member.id === id)),
        calm: ring.isCalm
      })
  }
  for (const { record, holders } of ring.records)
    for (const holder of holders) table.find(holder)?.running?.records.store.set(record)
  return ring.nodes.filter(({ servedFrom }) => servedFrom === null).map(({ id }) => id)
}
