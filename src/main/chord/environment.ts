/** What a node is made from. */
import type { NodeEvent } from '../../shared/events'
import type { Id, IdSpace } from '../../shared/ids'
import type { NodeRef } from '../../shared/model'
import type { Arc } from './arcs'
import type { PeersDeps } from './peers'
import type { Numbers, Tracing } from './tracing'
import type { DurableState, Clock, Random, Store, Transport } from './ports'
import type { RpcHandlers } from './messages'

/** What one node is: its place, its ring, and its pace. */
export interface NodeOptions {
  readonly self: NodeRef
  readonly space: IdSpace
  /** r, the length of the successor list; 8 in the lab. */
  readonly successors: number
  /** n, the copies of each record; one where it is left out. */
  readonly replicas?: number
  /** The digits that its lives share with those of the other places of its machine; left out, it is the only one. */
  readonly machine?: string | undefined
  /** Peers are those alone whose id is the hash of their address; ids may be chosen when it is left out. */
  readonly hashedIds?: boolean | undefined
  /** How long a ring with copies keeps a tombstone at least, ms; ten minutes where it is left out. */
  readonly tombstoneMs?: number
  /** A node that coordinates more views than this merges them; `MAX_VIEWS` where it is left out. */
  readonly maxViews?: number
  /** Slow maintenance period, ms of protocol time. */
  readonly stabilizeIntervalMs: number
  /** Deadline of one call between peers, ms. */
  readonly rpcTimeoutMs: number
}

/** What a node is given of the world. */
export interface NodeEnvironment {
  readonly transport: Transport
  readonly clock: Clock
  readonly random: Random
  readonly store: Store
  /** The first bytes of SHA-256 of the text as an id of the node's space. */
  hash(text: string): Id
  emit(event: NodeEvent): void
  /** Where services keep what must outlive the process; left out, nothing does. */
  readonly durableState?: DurableState | undefined
  /** What the node's services show is not what it was. */
  servicesChanged?(): void
  /** What the root does beside the core with what is asked; nothing when it is left out. */
  gate?(answers: RpcHandlers, tracing: Tracing): RpcHandlers
  /** Called before a peer is asked what it holds of an arc: what this node has of it beside the store goes ahead. */
  giveAhead?(to: NodeRef, arc: Arc, onAnswer: () => void): Promise<void>
  /** Told of each call to a peer when it has ended, with what travelled with it. */
  readonly onCall?: PeersDeps['onCall']
  /** Numbers of traces and calls; nodes that share them can be told apart in one record. */
  readonly numbers?: Numbers
}
