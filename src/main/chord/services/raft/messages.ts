/** Raft's messages. `from` and `to` are cells (see `PersistentState`); a node refuses messages for another cell. */
import type { NodeRef } from '../../../../shared/model/types'
import type { Base, Entry } from './log'
import type { Item } from './state-machine'

interface Envelope {
  readonly group: string
  readonly from: string
  readonly to: string
  readonly term: number
}

export interface VoteRequest extends Envelope {
  /** A pre-vote only asks whether the vote would be granted, so a member that cannot win disrupts nothing. */
  readonly isTrial: boolean
  /** A user forced this election, so members vote even if they have a current leader. */
  readonly isForced: boolean
  readonly lastIndex: number
  readonly lastTerm: number
}

export interface VoteAnswer {
  readonly term: number
  readonly isGranted: boolean
  /** Whether the candidate has been removed from the group. */
  readonly isOut: boolean
}

export interface AppendRequest extends Envelope {
  /** The index of the entry just before `entries`. */
  readonly previousIndex: number
  readonly previousTerm: number
  readonly entries: readonly Entry[]
  /** The leader's commit index. */
  readonly commit: number
  /** The sequence number of the leader's leadership check, for reads. */
  readonly round: number
}

export interface SnapshotRequest extends Envelope {
  readonly base: Base
  readonly round: number
}

/** Part of a snapshot. Until the snapshot is complete, the reply is a rejection with the next offset in `hintIndex`. */
export interface ChunkRequest extends SnapshotRequest {
  /** How many items and request ids precede those in `base`. */
  readonly offset: number
  readonly isLast: boolean
}

/** The reply to AppendEntries and InstallSnapshot. */
export interface AppendAnswer {
  readonly term: number
  readonly isTaken: boolean
  /** After a rejection, where the leader should look for the last common entry; otherwise meaningless. */
  readonly hintIndex: number
  readonly hintTerm: number
}

/** A client's request, which only the leader can execute. */
export type ClientRequest =
  | { readonly kind: 'get'; readonly name: string }
  | { readonly kind: 'set'; readonly name: string; readonly value: string; readonly ttlMs: number }
  | { readonly kind: 'delete'; readonly name: string }
  /** A follower reports that the TTL of the item that the entry at `setAt` set has run out. */
  | { readonly kind: 'expire'; readonly name: string; readonly setAt: number }
  | { readonly kind: 'add'; readonly nodes: readonly NodeRef[] }
  | { readonly kind: 'remove'; readonly nodes: readonly NodeRef[] }

/** A client request forwarded to the leader. It takes effect once, even if duplicated or delayed. */
export interface ForwardedRequest {
  readonly group: string
  readonly clientRequest: ClientRequest
  /** A unique id for the request, created by the node that received it from the client. */
  readonly operation: string
  /** That node's commit index at the time. The request's entry can only come after it. */
  readonly since: number
}

export interface ClientReply {
  /** The index of the request's entry, or the commit index at which the read was served. */
  readonly index: number
  readonly found: readonly Item[]
}

export interface RaftMethods {
  raftVote: { request: VoteRequest; response: VoteAnswer }
  raftAppend: { request: AppendRequest; response: AppendAnswer }
  raftSnapshot: { request: SnapshotRequest; response: AppendAnswer }
  raftChunk: { request: ChunkRequest; response: AppendAnswer }
  /** Invites a node to the group, and returns its cell. With `isTrial`, only checks whether it would accept. */
  raftInvite: { request: { readonly group: string; readonly isTrial: boolean }; response: { readonly cell: string } }
  raftAsk: { request: ForwardedRequest; response: ClientReply }
}
