import type { NodeView } from '../../shared/model/types'

/** A running, empty node, with the test's overrides. */
export const nodeView = (id: string, changes: Partial<NodeView> = {}): NodeView => ({
  id,
  address: `127.0.0.1:${id}`,
  port: 0,
  state: 'running',
  sinceMs: 0,
  startedAtMs: 0,
  predecessor: id,
  successors: [],
  fingers: [],
  servedFrom: null,
  keys: 0,
  rpcPerSecond: 0,
  ...changes
})
