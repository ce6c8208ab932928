/** The changes to the lab's state since the last batch. */
import type { LabEvent } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import { DENSITY_BINS, type NodeView, type TaskView } from '../../../shared/model/types'
import type { StabilizeTimes } from '../../../shared/model/schemas/slow-motion'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { HostBatch, SlowChanges } from '../../host/protocol/batch'

export type Changes = Omit<Batch, 'kind' | 'firstSeq' | 'lastSeq' | 'atMs' | 'events'>

export function emptyDensity(): number[] {
  return Array.from({ length: DENSITY_BINS }, () => 0)
}

export function noChanges(): Changes {
  return { nodes: [], removedNodes: [], transfers: [], tasks: [], droppedPulses: 0, rpcs: 0 }
}

interface ListChange<Item> {
  added: Item[]
  gone: string[]
}

/** One change with the effect of `pending` and then `next`. */
export function merged<Item>(pending: ListChange<Item> | undefined, next: ListChange<Item>): ListChange<Item> {
  return { added: [...(pending?.added ?? []), ...next.added], gone: [...(pending?.gone ?? []), ...next.gone] }
}

export function withTimers(before: StabilizeTimes, timers: SlowChanges['timers']): StabilizeTimes {
  const times = new Map(Object.entries(before))
  for (const [node, dueMs] of timers) {
    if (dueMs === null) times.delete(node)
    else times.set(node, dueMs)
  }
  return Object.fromEntries(times)
}

export function isEmpty(changes: Changes): boolean {
  const { nodes, removedNodes, tasks, droppedPulses, rpcs } = changes
  const lists = nodes.length + removedNodes.length + tasks.length + droppedPulses + rpcs
  const { clock, faults, held, flights, stabilizeAt, breaks, scenario, workload, settings, keys, copies, load } =
    changes
  const parts = [clock, faults, held, flights, stabilizeAt, breaks, scenario, workload, settings, keys, copies, load]
  const { followed, keyRevision, recordsActions, ring } = changes
  return lists === 0 && [...parts, followed, keyRevision, recordsActions, ring].every((change) => change === undefined)
}

/** Whether a host's batch can change a list of keys. A key's owner and holders depend on which nodes are live. */
export function changesKeys(batch: HostBatch, nodes: ReadonlyMap<Id, NodeView>): boolean {
  if (batch.hasReplicaChanges === true || batch.keys !== undefined || batch.removed.length > 0) return true
  return batch.nodes.some(({ id, state }) => nodes.get(id)?.state !== state)
}

/** Adds the key counts that only the lab knows to the events, before the batch changes those counts. */
export function addKeyCounts(events: readonly LabEvent[], nodes: ReadonlyMap<Id, NodeView>, ringKeys: number): void {
  for (const event of events) {
    const keys = event.type === 'node-state' ? nodes.get(event.node)?.keys : undefined
    if (event.type === 'node-state' && keys !== undefined) event.keys = keys
    if (event.type === 'transfer') event.ringKeys = ringKeys
  }
}

/** The tasks that stay listed when a ring ends. Exports go on, and the user must learn what was cut off. */
export const tasksAfterRing = (tasks: readonly TaskView[], expired: readonly TaskView[]): TaskView[] =>
  tasks.filter((task) => task.state === 'running' || (task.state === 'cancelled' && !expired.includes(task)))
