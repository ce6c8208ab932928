/** Builds the views of nodes that cannot report their own, so that they look the same wherever they ran. */
import type { NodeRef, NodeState, NodeView } from './types'

/** The port of an address; 0 if it has none, as for a student's program. */
export function portOf(address: string): number {
  const port = Number(address.slice(address.lastIndexOf(':') + 1))
  return Number.isInteger(port) && port >= 0 && port <= 65_535 ? port : 0
}

/** A node that entered `state` at `atMs`, and of which nothing else is known. */
export function blankView({ id, address }: NodeRef, state: NodeState, atMs: number): NodeView {
  const pointers = { predecessor: id, successors: [], fingers: [], servedFrom: null }
  return {
    id,
    address,
    port: portOf(address),
    state,
    sinceMs: atMs,
    startedAtMs: atMs,
    ...pointers,
    keys: 0,
    rpcPerSecond: 0
  }
}

/** A node that has stopped. It keeps its last pointers, but stores and serves nothing. */
export function stoppedView(
  view: NodeView,
  change: Pick<NodeView, 'state' | 'sinceMs' | 'reason' | 'reasonCode'>
): NodeView {
  const replicas = view.views === undefined ? {} : { views: [], copies: 0 }
  const { copies: _, ...rest } = view
  return { ...rest, ...change, keys: 0, servedFrom: null, rpcPerSecond: 0, ...replicas }
}
