/**
 * Applies batches to the lab's state. The main process, the recorder, the window and readers of recordings all use this
 * one function, so a state rebuilt from a checkpoint and the following batches equals the original.
 */
import { foldHeld } from './held-messages'
import type { LabState, NodeView, TaskView, TransferView } from './types'
import type { Batch } from './schemas/stream'
import { lagsAfter } from './node-clock'
import { foldFlights } from './slow-motion'

/** How many finished transfers and tasks stay in the state. Running ones always do. */
export const MAX_ENDED_TRANSFERS = 50
export const MAX_ENDED_TASKS = 20

/** The state after `batch`. Pure; unchanged parts keep their identity. */
export function foldBatch<S extends LabState>(state: S, batch: Batch): S {
  return {
    ...state,
    seq: batch.lastSeq,
    atMs: batch.atMs,
    ring: batch.ring ?? state.ring,
    nodes: foldNodes(state.nodes, batch),
    transfers: foldTransfers(state.transfers, batch.transfers),
    tasks: foldTasks(state.tasks, batch.tasks),
    health: batch.health ?? state.health,
    clock: batch.clock ?? state.clock,
    ...(batch.clock === undefined ? {} : lagsAfter(state, batch.clock, batch.atMs)),
    faults: batch.faults ?? state.faults,
    held: foldHeld(state.held, batch.held),
    ...(batch.flights === undefined ? {} : { flights: foldFlights(state.flights ?? [], batch.flights) }),
    ...(batch.stabilizeAt === undefined ? {} : { stabilizeAt: batch.stabilizeAt }),
    breaks: batch.breaks ?? state.breaks,
    scenario: batch.scenario ?? state.scenario,
    ...(batch.recordsActions === undefined ? {} : { recordsActions: batch.recordsActions }),
    ...(batch.hasEndedRecording === undefined ? {} : { hasEndedRecording: batch.hasEndedRecording }),
    workload: batch.workload ?? state.workload,
    settings: batch.settings ?? state.settings,
    keys: batch.keys ?? state.keys,
    ...(batch.keyRevision === undefined ? {} : { keyRevision: batch.keyRevision }),
    density: batch.density ?? state.density,
    ...(batch.copies === undefined ? {} : { copies: batch.copies }),
    ...(batch.followed === undefined ? {} : { followed: batch.followed }),
    load: batch.load ?? state.load
  }
}

/** Nodes clockwise from 0. */
export function inRingOrder(nodes: Iterable<NodeView>): NodeView[] {
  return [...nodes].sort((a, b) => (a.id < b.id ? -1 : 1))
}

function foldNodes(nodes: NodeView[], batch: Pick<Batch, 'nodes' | 'removedNodes'>): NodeView[] {
  if (batch.nodes.length === 0 && batch.removedNodes.length === 0) return nodes
  const byId = new Map(nodes.map((node) => [node.id, node]))
  // Remove first: a node that was removed and added again within one batch must stay.
  for (const id of batch.removedNodes) byId.delete(id)
  for (const node of batch.nodes) byId.set(node.id, node)
  const isSameSet = batch.removedNodes.length === 0 && byId.size === nodes.length
  return isSameSet ? [...byId.values()] : inRingOrder(byId.values())
}

/** The newest view of each transfer, in start order. Only the latest finished ones are retained. */
export function foldTransfers(old: TransferView[], changed: readonly TransferView[]): TransferView[] {
  return merged(
    old,
    changed,
    (one) => one.transfer,
    (one) => one.state !== 'moving',
    MAX_ENDED_TRANSFERS
  )
}

/** The newest view of each task, in start order. Only the latest finished ones are retained. */
export function foldTasks(old: TaskView[], changed: readonly TaskView[]): TaskView[] {
  return merged(
    old,
    changed,
    (one) => one.task,
    (one) => one.state !== 'running',
    MAX_ENDED_TASKS
  )
}

/** A task as a host reports it, with what only the lab knows: what it is for. */
export function withPurpose(task: TaskView, known: readonly TaskView[]): TaskView {
  const { kind, isReturn } = known.find((one) => one.task === task.task) ?? {}
  return { ...task, ...(kind && { kind }), ...(isReturn && { isReturn }) }
}

function merged<T>(
  old: T[],
  changed: readonly T[],
  nameOf: (one: T) => string,
  isEnded: (one: T) => boolean,
  maxEnded: number
): T[] {
  if (changed.length === 0) return old
  const byName = new Map(old.map((one) => [nameOf(one), one]))
  for (const one of changed) byName.set(nameOf(one), one)
  const all = [...byName.values()]
  let surplus = all.filter(isEnded).length - maxEnded
  return surplus <= 0 ? all : all.filter((one) => !isEnded(one) || surplus-- <= 0)
}
