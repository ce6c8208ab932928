/** What members of a group say to each other. `from` and `to` are cells: whoever keeps another one is not meant. */
import type { NodeRef } from '../../../../shared/model'
import type { Base, Entry } from './log'
import type { Item } from './state-machine'

interface Envelope {
  readonly group: string
  readonly from: string
  readonly to: string
  readonly term: number
}

export interface VoteRequest extends Envelope {
  /** Only asks whether the vote would be given: a member that cannot win disturbs nobody. */
  readonly isTrial: boolean
  /** Somebody wants this election: whoever hears a leader votes all the same. */
  readonly isForced: boolean
  readonly lastIndex: number
  readonly lastTerm: number
}

export interface VoteAnswer {
  readonly term: number
  readonly isGranted: boolean
  /** Whoever asks is no member any more. */
  readonly isOut: boolean
}

export interface AppendRequest extends Envelope {
  /** The entry before the first of `entries`. */
  readonly previousIndex: number
  readonly previousTerm: number
  readonly entries: readonly Entry[]
  /** The last entry that the leader knows to be committed. */
  readonly commit: number
  /** Numbers the leader's questions whether it still leads. */
  readonly round: number
}

export interface SnapshotRequest extends Envelope {
  readonly base: Base
  readonly round: number
}

/** The answer to entries, and to a base in place of them. */
export interface AppendAnswer {
  readonly term: number
  readonly isTaken: boolean
  /** Where the leader may look for the last entry that both have; of no meaning when all was taken. */
  readonly hintIndex: number
  readonly hintTerm: number
}

/** What a member asks of its leader for somebody. */
export type ClientRequest =
  | { readonly kind: 'get'; readonly name: string }
  | { readonly kind: 'set'; readonly name: string; readonly value: string; readonly ttlMs: number }
  | { readonly kind: 'delete'; readonly name: string }
  | { readonly kind: 'add'; readonly nodes: readonly NodeRef[] }
  | { readonly kind: 'remove'; readonly nodes: readonly NodeRef[] }

/** A wish as it travels. The message may come twice, and late: it is fulfilled once all the same. */
export interface ForwardedRequest {
  readonly group: string
  readonly wish: ClientRequest
  /** Names the order, and no other one; made by the node that got it. */
  readonly operation: string
  /** The last entry that this node knew to be committed then: what fulfils the order comes behind it. */
  readonly since: number
}

export interface ClientReply {
  /** The entry that fulfils it, or with which the answer was read. */
  readonly index: number
  readonly found: readonly Item[]
}

export interface RaftMethods {
  raftVote: { request: VoteRequest; response: VoteAnswer }
  raftAppend: { request: AppendRequest; response: AppendAnswer }
  raftSnapshot: { request: SnapshotRequest; response: AppendAnswer }
  /** Asks a node to become a member; it says which cell it keeps for the group. A trial only asks whether it would. */
  raftInvite: { request: { readonly group: string; readonly isTrial: boolean }; response: { readonly cell: string } }
  raftAsk: { request: ForwardedRequest; response: ClientReply }
}
