/** Queries on the ranges that wait for other nodes. */
import { DEAD_STATES, type NodeRef, type NodeView, type RangeWait } from './types'

/** The distinct nodes that the ranges wait for. */
export function awaitedNodes(waits: readonly RangeWait[]): NodeRef[] {
  return [...new Map(waits.flatMap(({ nodes }) => nodes).map((node) => [node.id, node])).values()]
}

/** The awaited nodes that are silent. One whose folder is missing may be dead, or run with another folder. */
export const silentIn = (waits: readonly RangeWait[]): NodeRef[] =>
  awaitedNodes(waits.filter(({ reason }) => reason !== 'folders'))

/** Whether the ranges wait only for data folders. */
export const isForFolders = (waits: readonly RangeWait[]): boolean => waits.every(({ reason }) => reason === 'folders')

/** The nodes whose folders the ranges of a node wait for. */
export function foldersAwaitedBy({ state, waits = [] }: NodeView): NodeRef[] {
  return state === 'running' ? waits.flatMap(({ reason, nodes }) => (reason === 'folders' ? nodes : [])) : []
}

/** Of those, the nodes that have stopped, or are not listed. One that runs may only need its `--data` corrected. */
export function stoppedWithAwaitedFolder(nodes: readonly NodeView[]): NodeRef[] {
  const awaited = new Map(nodes.flatMap(foldersAwaitedBy).map((node) => [node.id, node]))
  for (const { id, state } of nodes) if (!DEAD_STATES.includes(state)) awaited.delete(id)
  return [...awaited.values()]
}
