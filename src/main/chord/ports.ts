/**
 * What a node needs of the world, and all that it may use of it. The same node runs over gRPC and real time, and over
 * a simulated network and simulated time; each root hands in its own four.
 */
import type { Id } from '../../shared/ids'
import type { NodeRef } from '../../shared/model'
import type { RangeTree } from './records/merkle-tree'
import type { CallTrace, Incoming } from './tracing'
import type { Forgotten, Method, RecordPosition, RequestOf, ResponseOf, StoredRecord } from './messages'

/**
 * Asks peers. A call ends exactly once: with the answer, or with a ChordError — `unavailable` when nobody listens (`Unsent`)
 * or the connection broke, `timeout` when `timeoutMs` passed (the effect may have happened), `cancelled` after `close`, or
 * whatever code the peer's handler threw. Calls to one peer may overtake each other. The time left travels with the
 * request, so a peer stops working for a caller that gave up. `trace` travels with the request where the peer understands it,
 * and takes in what the peer says of its work.
 */
export interface Transport {
  call<M extends Method>(
    to: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: CallTrace
  ): Promise<ResponseOf<M>>
  /**
   * Whether a new connection to the peer can be made now: `refused` is proof of death (nobody listens on the port),
   * `silent` is not.
   */
  probe(to: NodeRef, timeoutMs: number): Promise<'alive' | 'refused' | 'silent'>
  /** `listener` is told when the connection to a peer ends: the first sign of a crash, not proof of one. */
  onLinkLost(listener: (peer: NodeRef) => void): void
  /** `listener` is told whose answer came after its deadline, and how long it took, ms. */
  onLateAnswer(listener: (peer: NodeRef, tookMs: number) => void): void
  /** For how long the deadlines of this trace stood still, as somebody had a message of it in hand, ms. Left out where nobody can. */
  heldMs?(trace: number): number
  /** Whether the peer turned out to be a node of another program. Left out where there are none. */
  isForeign?(peer: NodeRef): boolean
  /** Whether there is an open connection to the peer, so that asking it costs no dial. */
  isLinked(id: Id): boolean
  /** Ends every connection; calls under way fail with `cancelled`. */
  close(): Promise<void>
}

/** What a node offers to its transport's server side: one handler for every method. */
export interface Handler {
  /** Throws ChordError. `timeoutMs` is what the caller has left, Infinity when it set none. */
  handle<M extends Method>(
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: Incoming
  ): Promise<ResponseOf<M>> | ResponseOf<M>
}

/** Stops a timer; calling it twice, or after the timer fired, does nothing. */
export type Cancel = () => void

/**
 * Time. Maintenance runs on protocol time, which the lab may slow down or stop; deadlines run on real time, so that a
 * paused lab does not make its peers look dead.
 */
export interface Clock {
  /** Monotonic real time, ms; for durations and deadlines. */
  now(): number
  /** Milliseconds since 1970; for versions and expiry. */
  wall(): number
  /** Runs `task` after `delayMs` of protocol time; 0 means in a later turn, at once when the lab is not slowed. */
  schedule(delayMs: number, task: () => void): Cancel
  /** Runs `task` after `delayMs` of real time. */
  deadline(delayMs: number, task: () => void): Cancel
}

/** Randomness with a seed behind it. */
export interface Random {
  /** Uniform, 0 ≤ x < 1. */
  next(): number
}

/** What services keep that must outlive the process: a small text each. */
export interface DurableState {
  /** Names the place where they lie: an emptied one has another name. */
  readonly disk: string
  read(name: string): string | null
  /** Resolves when the text is kept; null when it is already. Rejects with ChordError `full`. */
  write(name: string, text: string): Promise<void> | null
}

/** Where a node keeps its records. Reads and writes are synchronous: what a store answers it holds, in memory at least. Ids and keys compare as strings. */
export interface Store {
  get(keyId: Id, key: string): StoredRecord | undefined
  set(record: StoredRecord): void
  delete(keyId: Id, key: string): boolean
  /**
   * Records with ids in the arc (start, end], in clockwise order of their places from start; start = end means all. With
   * `after`, a place in the arc that need not be there any more, only those behind it.
   */
  range(start: Id, end: Id, after?: RecordPosition): Iterable<StoredRecord>
  /** Number of records, tombstones included. */
  readonly size: number
  /** The Merkle tree of what is held, up to date after each write. */
  readonly tree: RangeTree
  /** Deletions that nobody remembers by tombstones any more. Kept like the records: a disk brings them back with these. */
  forgotten: readonly Forgotten[]
  /** Throws ChordError `full` when it takes no writes, or cannot grow by this many bytes: a write is then refused before it is applied. */
  check(bytes: number): void
  /**
   * Resolves when all that was written until now outlives the process, as far as this store can; null when it does already.
   * Rejects with ChordError `full`. To be waited for before a write is acknowledged.
   */
  flushed(): Promise<void> | null
  clear(): void
}
