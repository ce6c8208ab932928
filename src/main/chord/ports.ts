/**
 * The only interfaces through which a node reaches the outside world. The lab implements them with gRPC and real time,
 * the simulator with a simulated network and clock.
 */
import type { Id } from '../../shared/ring/ids'
import type { NodeRef } from '../../shared/model/types'
import type { RangeTree } from './records/merkle-tree'
import type { CallTrace, Incoming } from './tracing'
import type { Forgotten, Method, RecordPosition, RequestOf, ResponseOf, StoredRecord } from './messages'

/**
 * Calls peers. A call settles exactly once, with the reply or a ChordError: `unavailable` if the peer is not listening
 * (`Unsent`) or the connection broke, `timeout` after `timeoutMs` (the call may have taken effect), `cancelled` after
 * `close`, or the code that the peer's handler threw. Calls to one peer may be reordered. The remaining time is sent
 * with the request, so the peer stops working once the caller has given up. `trace` is sent to peers that support it,
 * and receives the peer's timings.
 */
export interface Transport {
  call<M extends Method>(
    to: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: CallTrace
  ): Promise<ResponseOf<M>>
  /** Attempts a new connection. `refused` (the port is closed) is evidence that the peer is dead; `silent` is not. */
  probe(to: NodeRef, timeoutMs: number): Promise<ProbeOutcome>
  /** Calls `listener` when the connection to a peer closes: the first sign of a crash, but not proof of one. */
  onLinkLost(listener: (peer: NodeRef) => void): void
  /** Calls `listener` when a reply arrives after its deadline. */
  onLateAnswer(listener: (peer: NodeRef, tookMs: number) => void): void
  /** How long this trace's deadlines were suspended while the user held its messages. Omitted if unsupported. */
  heldMs?(trace: number): number
  /** Whether the peer is known to run another program. Omitted if no peer can. */
  isForeign?(peer: NodeRef): boolean
  /** Whether a connection to the peer is open, so that a call needs no dial. */
  isLinked(id: Id): boolean
  /** Closes every connection; calls in flight fail with `cancelled`. */
  close(): Promise<void>
}

/** The result of an attempt to connect to a peer's port. */
export type ProbeOutcome = 'alive' | 'refused' | 'silent'

/** The server side of a node: the transport passes it every incoming call. */
export interface Handler {
  /** Throws ChordError. `timeoutMs` is the caller's remaining time, or Infinity if it set no deadline. */
  handle<M extends Method>(
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: Incoming
  ): Promise<ResponseOf<M>> | ResponseOf<M>
}

/** Cancels a timer. Does nothing if the timer has already fired or been cancelled. */
export type Cancel = () => void

/** Cancels a scheduled task. `dueMs` tells when it runs, by `Clock.now`, if protocol time is at its full rate. */
export type ScheduledTask = Cancel & { readonly dueMs?: (() => number) | undefined }

/**
 * Maintenance runs on protocol time, which the lab can slow down or pause. Deadlines do not, so that pausing the lab
 * does not make peers look dead. Slow motion slows the whole clock, along with the node's messages.
 */
export interface Clock {
  /** Monotonic time in ms, for durations and deadlines. */
  now(): number
  /** Unix time in ms, for versions and expiry. */
  wall(): number
  /** Runs `task` after `delayMs` of protocol time. 0 means on a later tick, without delay unless the lab is slowed. */
  schedule(delayMs: number, task: () => void): ScheduledTask
  /** Runs `task` after `delayMs` by `now`. 0 means in the next turn of the event loop. */
  deadline(delayMs: number, task: () => void): Cancel
}

/** A seeded random number generator. */
export interface Random {
  /** Uniform, 0 ≤ x < 1. */
  next(): number
}

/** Small named strings that services persist across restarts. */
export interface DurableState {
  /** Identifies the storage. Wiped storage has a new id. */
  readonly disk: string
  read(name: string): string | null
  /** Resolves once the text is durable; returns null if it already is. Rejects with ChordError `full`. */
  write(name: string, text: string): Promise<void> | null
}

/**
 * A node's record store. Reads and writes are synchronous; `flushed` reports durability. Ids and keys compare as
 * strings.
 */
export interface Store {
  get(keyId: Id, key: string): StoredRecord | undefined
  set(record: StoredRecord): void
  delete(keyId: Id, key: string): boolean
  /**
   * Records with ids in the arc (start, end], clockwise from start; start = end means all. With `after`, only the
   * records that follow that position, which need not hold a record any more.
   */
  range(start: Id, end: Id, after?: RecordPosition): Iterable<StoredRecord>
  /** Number of records, tombstones included. */
  readonly size: number
  /** The Merkle tree of the records, up to date after each write. */
  readonly tree: RangeTree
  /** Arcs whose tombstones have been garbage-collected. Persisted together with the records. */
  forgotten: readonly Forgotten[]
  /** Throws ChordError `full` if the store is read-only or cannot grow by `bytes`. Call it before applying a write. */
  check(bytes: number): void
  /** Whether half of any limit that `check` enforces is used up. */
  readonly isHalfFull: boolean
  /**
   * Resolves once all earlier writes are as durable as this store can make them; returns null if they already are.
   * Rejects with ChordError `full`. Await it before acknowledging a write.
   */
  flushed(): Promise<void> | null
  clear(): void
}
