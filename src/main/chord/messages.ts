/**
 * What peers say to each other: one entry per RPC, plain data both ways. The wire form of the same messages stands in
 * proto/ring.proto, proto/storage.proto and proto/replicas.proto.
 */
import type { Id } from '../../shared/ids'
import type { Consistency } from '../../shared/consistency'
import type { NodeRef } from '../../shared/model'
import type { Incarnation } from './incarnation'
import type { AcceptedProposal, Ballot, AcceptorVerdict } from './replication/acceptor-steps'
import type { ServiceMethods } from './services/methods'
import type { View, ViewName } from './replication/view'

/**
 * A stored value. `version` orders the writes of one key: wall milliseconds, a counter for writes within one
 * millisecond, and the writer's id to break ties (a hybrid logical clock). A tombstone is a record.
 */
export interface StoredRecord {
  keyId: Id
  key: string
  value: Uint8Array
  version: Version
  /** Milliseconds since 1970, or 0 for never: absolute, so that it survives every transfer. */
  expiresAtMs: number
  deleted: boolean
  /** The write that made it, so that its retry is known wherever the record goes; empty for none. */
  operation: string
  /** Whether a reader saw the key when this was written: a retry of that write is answered alike. */
  existed: boolean
  /** That of the view in which it was written, or of the record that it replaced if that is later. */
  partedMs: number
}

/** Orders the writes of one key: by wall time, then counter, then writer. */
export interface Version {
  wallMs: number
  counter: number
  writer: Id
}

/** What a node says of its place: the answer to the one question that maintenance asks. */
export interface Neighbours {
  node: NodeRef
  predecessor: NodeRef
  /** Exactly r entries outside the bootstrap phase; an entry with an empty address is padding. */
  successors: NodeRef[]
  /** The process that speaks: a node that starts again under the same id has another life. */
  life: string
  /** Start of the range that the node serves, or null while it serves none. */
  servedFrom: Id | null
  /** Grows with each time the node says this in one life: which of two such answers is the newer one. */
  serial: number
  /** n, the copies that the node keeps of each record; 0 for a plain node, which knows no views. */
  copies: number
  /** How often that number was changed on this ring: the later one holds. */
  copiesChanges: number
}

/** The answer of one node to "who owns this id?". */
export type RouteReply =
  /** `owner` owns the id by what I know; `predecessor` is the start of its arc; the list goes on behind the owner. */
  | { kind: 'owner'; owner: NodeRef; predecessor: Id; via: 'owner' | 'successor' }
  /** Ask one of these, best first; `exponents[i]` is the finger that named it, −1 for the successor list. */
  | { kind: 'closer'; nodes: NodeRef[]; exponents: number[] }

/** The answer of a node asked to read or write: done, or who to ask instead. */
export type DataReply =
  | { kind: 'found'; record: StoredRecord | null }
  /**
   * `existed`: a reader would have seen the key before. At least `copies` of the `members` of its view held the write when
   * this was said; both are 0 where each key has one copy.
   */
  | { kind: 'written'; version: Version; existed: boolean; copies: number; members: number }
  /**
   * Not mine to serve: ask `hint` if there is one, else look the key up again. `wasStored`: this node stored the write before
   * its view ended, so the next attempt is a retry.
   */
  | { kind: 'moved'; hint: NodeRef | null; wasStored?: boolean }
  /** The only copy is at `holder`, which does not answer. */
  | { kind: 'absent'; holder: Id }
  /** A retry of a write that may have been applied at a node that is out of reach: it is not applied here. */
  | { kind: 'doubtful' }
  /** The members of the view of (start, end] did not do it in time, though a write may be stored; `reached` of `copies` answered last. */
  | { kind: 'unreachable'; start: Id; end: Id; reached: number; copies: number }

/** Where a record lies on the circle: several keys may share one id. Places are ordered by id, then by key. */
export interface RecordPosition {
  readonly keyId: Id
  readonly key: string
}

/** What lies in the arc (start, end], is as old as `wallMs`, and is not held where this is remembered, was deleted. */
export interface Forgotten {
  readonly start: Id
  readonly end: Id
  readonly wallMs: number
}

/** A write whose record was replaced a moment ago, with the operation that asked for it. */
export interface ReplacedWrite {
  operation: string
  keyId: Id
  version: Version
  existed: boolean
  /** The version that took its place; null where its record was dropped, as old tombstones are. */
  by: Version | null
}

/** A write as the owner of its key is asked for it; `write` in Methods says what `operation` and `ageMs` are for. */
export interface WriteRequest {
  keyId: Id
  key: string
  value: Uint8Array
  expiresAtMs: number
  deleted: boolean
  operation: string
  ageMs: number
  /** How many copies must hold it before it is acknowledged, where there are several. */
  consistency: Consistency
}

/** What a member answers who is asked for its support. `newer`: what holds for the arc instead, as far as it knows. */
export interface ViewAnswer {
  verdict: AcceptorVerdict
  /** The ballot that it promised, if it did. */
  promised: Ballot | null
  newer: readonly View[]
  /** The life of who answers. */
  life: string
}

/** Records on their way to who holds copies of (start, end], or will. */
export interface PushRequest {
  from: Incarnation
  start: Id
  end: Id
  records: readonly StoredRecord[]
  /** Writes that were replaced a moment ago: whoever holds the copies may have to answer retries of them. */
  replaced: readonly ReplacedWrite[]
}

/** Request and response of every unary method. */
export interface Methods extends ServiceMethods {
  ping: { request: Record<string, never>; response: { node: NodeRef; life: string } }
  /** Predecessor, successor list and served range in one answer (stabilize, join). */
  neighbours: { request: Record<string, never>; response: Neighbours }
  /** I may be your predecessor (rectify). `copies` as in Neighbours. */
  notify: { request: { node: NodeRef; life: string; copies: number }; response: Record<string, never> }
  /** My place or my range changed: this is the answer to your next question about it. A hint; nothing depends on it. */
  changed: { request: Neighbours; response: Record<string, never> }
  /** Something around you changed: stabilize when you like. A hint; nothing depends on it. */
  nudge: { request: Record<string, never>; response: Record<string, never> }
  /**
   * Best next step towards an id. `avoid` lists ids found dead on this lookup. `near` asks to answer from the whole
   * successor list, where a lookup by the paper uses only its head: maintenance saves contacts that way.
   */
  route: { request: { id: Id; avoid: Id[]; near: boolean }; response: RouteReply }
  /**
   * Who owns an id, as maintenance asks: each node passes the question on over links that it has, where a lookup would
   * connect to every node of the path. `hopsLeft` bounds the way.
   */
  resolve: { request: { id: Id; hopsLeft: number }; response: { owner: NodeRef } }
  /** Every distinct finger, for a neighbour whose own table cannot be far from it. */
  fingers: { request: Record<string, never>; response: { nodes: NodeRef[] } }
  /** I am leaving; these are my neighbours. */
  leaving: { request: { node: NodeRef; predecessor: NodeRef; successors: NodeRef[] }; response: Record<string, never> }

  /**
   * Write at the owner. `operation` makes a retry idempotent; `ageMs` is how long ago it was first sent to a node that may
   * have applied it, 0 for a first attempt: a duration, so that no clocks are compared.
   */
  write: { request: WriteRequest; response: DataReply }
  /** Read at the owner; `record` is null when absent. */
  read: { request: { keyId: Id; key: string; consistency: Consistency }; response: DataReply }

  /**
   * Records of ranges that you serve, found elsewhere. `refused` are the indexes of those that you do not serve. With
   * `range` they are on their way from or to a plain node, and the range becomes yours.
   */
  bringHome: {
    request: { from: Incarnation; records: readonly StoredRecord[]; range: GivenRange | null }
    response: { refused: number[] }
  }
  /** Views (docs/replication.md). The coordinator brings records to a member of its view. */
  replicate: {
    request: {
      view: ViewName
      from: Incarnation
      ceilingMs: number
      records: readonly StoredRecord[]
      /** What they replaced: the member may have to answer retries of that one day. */
      replaced: readonly ReplacedWrite[]
    }
    response: ViewAnswer
  }
  /**
   * The coordinator asks whether its view still holds, with versions up to the ceiling. Nodes behind the members are told the
   * same: should all members die, whoever begins the range anew has to give later versions.
   */
  confirm: { request: { view: ViewName; from: Incarnation; ceilingMs: number }; response: ViewAnswer }
  /** Support nobody in this view any more, and tell what you accepted: a proposer's first question about the next one. */
  prepare: {
    request: { view: View; from: Incarnation; ballot: Ballot }
    response: { answer: ViewAnswer; accepted: AcceptedProposal | null; ceilingMs: number }
  }
  /** Accept these as the next views, unless you promised a higher ballot. */
  accept: {
    request: { view: ViewName; from: Incarnation; ballot: Ballot; next: readonly View[] }
    response: ViewAnswer
  }
  /** These views were decided. */
  install: { request: { views: readonly View[] }; response: { life: string } }
  /** These are records of an arc that you hold copies of, or will, and what else there is to know of it. */
  push: { request: PushRequest; response: { life: string } }
  /** What your tree of digests has under these prefixes of ids in (start, end]. */
  branches: {
    request: { start: Id; end: Id; prefixes: { prefix: string }[] }
    response: { branches: { bytes: Uint8Array }[] }
  }
  /** Your records of these ids, behind `after`; `more` when the answer has not all of them. */
  fetch: { request: { ids: Id[]; after: RecordPosition | null }; response: { records: StoredRecord[]; more: boolean } }
  /** Writes of (start, end] that were replaced a moment ago, behind `after`; `more` when these are not all. */
  replacedWrites: {
    request: { start: Id; end: Id; after: ReplacedWrite | null }
    response: { replaced: ReplacedWrite[]; more: boolean }
  }
  /**
   * The views that you know of (start, end]. `hasSilent`: somebody fell silent who may know of others. No version that you have
   * heard of, in any view, has a later wall time than the ceiling.
   */
  viewsOf: {
    request: { start: Id; end: Id }
    response: { views: readonly View[]; hasSilent: boolean; ceilingMs: number }
  }
  /** I leave: go on without me where you coordinate a view of mine. */
  retire: { request: { from: Incarnation }; response: Record<string, never> }

  /** What a client outside the ring says: this node looks the owner up and asks it. */
  put: {
    request: { key: string; value: Uint8Array; ttlMs: number; consistency: Consistency }
    response: { owner: NodeRef; path: NodeRef[]; version: string }
  }
  get: {
    request: { key: string; consistency: Consistency }
    response: { found: boolean; value: Uint8Array; expiresAtMs: number; owner: NodeRef; path: NodeRef[] }
  }
  delete: {
    request: { key: string; consistency: Consistency }
    response: { existed: boolean; owner: NodeRef; path: NodeRef[] }
  }
  lookup: {
    request: { id: Id }
    response: { owner: NodeRef; path: NodeRef[] }
  }
}

export type Method = keyof Methods
export type RequestOf<M extends Method> = Methods[M]['request']
export type ResponseOf<M extends Method> = Methods[M]['response']

/** What nodes say to each other about views; a plain node knows none of it. */
export const REPLICA_METHODS = [
  'replicate',
  'confirm',
  'prepare',
  'accept',
  'install',
  'push',
  'branches',
  'fetch',
  'replacedWrites',
  'viewsOf',
  'retire'
] as const satisfies readonly Method[]
export type ReplicaMethod = (typeof REPLICA_METHODS)[number]

/**
 * What a peer answers by itself and at once: how long it takes says how busy it is out there. An answer that comes after its
 * deadline is still wanted for that.
 */
export const PROMPT_METHODS: ReadonlySet<Method> = new Set<Method>([
  'ping',
  'neighbours',
  'route',
  'changed',
  'nudge',
  'confirm'
])

/** The range (start, end] that a node becomes the owner of; `whole` when all of its records have been brought. */
export interface GivenRange {
  readonly start: Id
  readonly end: Id
  readonly whole: boolean
}

/** One function for each method that peers and clients may call. */
export type RpcHandlers = {
  [M in Method]: (request: RequestOf<M>, timeoutMs: number) => Promise<ResponseOf<M>> | ResponseOf<M>
}
