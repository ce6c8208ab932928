/** Recognizes a ring of processes that waits for data folders, from what its nodes report. Pure. */
import type { NodeView } from './types'

/** The headline of a ring that waits for data folders, or for their records. */
export const RING_RESTARTING = 'ring is restarting'

/** Whether a node's problem, or its refusal, says that its ring is restarting. */
export const isRestarting = (problem = ''): boolean => problem.startsWith(RING_RESTARTING)

/** The headline of a node that silent nodes keep from joining a running ring. */
export const JOIN_BLOCKED = 'node cannot join its ring'

/** Whether a node's problem, or its refusal, says that it waits for other nodes to come back. */
export const isWaiting = (problem = ''): boolean => isRestarting(problem) || problem.startsWith(JOIN_BLOCKED)

/** Whether the nodes' ring has yet to get the records of some data folders. */
export const awaitsFolders = (nodes: readonly Pick<NodeView, 'reason'>[]): boolean =>
  nodes.some(({ reason }) => isRestarting(reason))
