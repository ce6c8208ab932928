/**
 * Why an error, a node's state or the end of a task came about. The text beside a reason code is for people, and may be
 * reworded at any time, so code decides by the reason code alone.
 */

/** The codes that a node sends to its callers. Their spelling is part of the protocol. */
export const NODE_REASON_CODES = [
  // The node listens, but has no handlers yet.
  'starting',
  // Its ring waits for data folders, or for their records.
  'restarting',
  // Other nodes keep it from joining a running ring.
  'join-blocked',
  // Some of its ranges wait for silent nodes, or for data folders.
  'range-wait',
  // Its disk is full or failing.
  'disk-refusal',
  'folder-deleted',
  // The caller's token or role is not accepted.
  'credentials',
  'token-expired',
  'other-release',
  'other-ring',
  // An id in the message belongs to a ring with another number of bits.
  'id-width',
  // A timestamp is too far ahead of the node's clock.
  'clock-ahead',
  // A new member of a Raft group has not caught up, so it got no vote.
  'learner-behind'
] as const

export const REASON_CODES = [
  ...NODE_REASON_CODES,
  // What a caller finds out about its connection.
  'connection-refused',
  // The address does not resolve, or cannot be reached.
  'no-listener',
  // Either end has rejected the other's certificate.
  'certificate',
  // No connection was established for another reason.
  'no-connection',
  // The request may have arrived.
  'connection-broke',
  'stream-ended',
  'too-large',
  'unimplemented',
  'port-in-use',
  // None of the nodes that were to start came up.
  'none-up',
  // A user crashed the node on which the command was working.
  'node-crashed',
  // A program's node shared its interpreter with one that failed.
  'collateral',
  'host-ended',
  'ring-ended',
  // An exception that no code expected.
  'unexpected'
] as const

export type ReasonCode = (typeof REASON_CODES)[number]

/** Anything that may have a reason code. */
export interface Coded {
  readonly reasonCode?: ReasonCode | undefined
}

/** Why a node is in its state, or why it fails requests. */
export interface Problem extends Coded {
  readonly reason: string
}

/** The reason code in a node's reply; undefined if it is none, or one that only a later release knows. */
export const nodeReasonCode = (sent: unknown): ReasonCode | undefined => NODE_REASON_CODES.find((one) => one === sent)

/** The reason code alone, to spread into plain data. */
export const reasonCodeOf = ({ reasonCode }: Coded): { reasonCode?: ReasonCode } =>
  reasonCode === undefined ? {} : { reasonCode }

export const isDiskProblem = ({ reasonCode }: Coded): boolean =>
  reasonCode === 'disk-refusal' || reasonCode === 'folder-deleted'

/** Whether a node waits for other nodes to come back. */
export const isWaiting = ({ reasonCode }: Coded): boolean =>
  reasonCode === 'restarting' || reasonCode === 'join-blocked'

/** Whether the nodes' ring has yet to get the records of some data folders. */
export const awaitsFolders = (nodes: readonly Coded[]): boolean =>
  nodes.some(({ reasonCode }) => reasonCode === 'restarting')
