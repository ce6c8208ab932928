/** The data folders that ranges wait for, and that a lab's user may give up. */
import { DEAD_STATES, type NodeRef, type NodeView } from './types'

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
