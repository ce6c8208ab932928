/**
 * The interface between a node and a service, which is a protocol that runs alongside Chord (ARCHITECTURE.md, "How to
 * add a service"). A node creates a service on the first command or message for it.
 */
import type { Id, IdSpace } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { EventFields } from '../../../shared/model/services/words'
import type { DisciplinedClock } from '../disciplined-clock'
import type { Random } from '../ports'

/** The request and response types of each method. */
export type MethodTable<M> = { [K in keyof M]: { request: object; response: object } }

/** JSON state that survives a crash. `disk` identifies the storage: after a wipe, the node is new to the service. */
export interface DurableSlot<S> {
  readonly disk: string
  read(): S | null
  /** Await this before any reply that depends on the state. Returns null if it is already durable. */
  write(state: S): Promise<void> | null
}

/** What the node provides to a service. Like all calls, its calls can be faulted, held, recorded and traced. */
export interface ServiceContext<M extends MethodTable<M>, S> {
  readonly self: NodeRef
  readonly clock: DisciplinedClock
  readonly random: Random
  /** The id space of the ring. */
  readonly space: IdSpace
  /** Hashes a key to its id. */
  hash(text: string): Id
  readonly durable: DurableSlot<S>
  /** The neighbours and fingers that the node believes to be alive. */
  peers(): readonly NodeRef[]
  /** Rejects with ChordError. */
  call<K extends keyof M>(
    to: NodeRef,
    method: K,
    request: M[K]['request'],
    timeoutMs: number
  ): Promise<M[K]['response']>
  /** Captures the trace context, to restore it after an `await`: `const resume = keep()`, then `resume(() => …)`. */
  keep(): <T>(work: () => T) => T
  /** Emits an event to the log. This implies `changed`. */
  emit(what: string, facts: EventFields): void
  /** Signals that the result of `view` has changed. */
  changed(): void
}

/** V is the status that observers see, O a command (with nodes resolved to addresses), and A the command's result. */
export interface Service<M extends MethodTable<M>, V, O, A> {
  readonly answers: {
    [K in keyof M]: (request: M[K]['request'], timeoutMs: number) => Promise<M[K]['response']> | M[K]['response']
  }
  /** Null while there is nothing to show. */
  view(): V | null
  /** Runs a command. Throws ChordError. */
  order(order: O, timeoutMs: number): Promise<A> | A
  /** Stops immediately and cancels all timers. */
  halt(): void
}

/** Checks a service's invariants across all nodes, and returns the violated predicates with the nodes involved. */
export interface InvariantChecker<V> {
  /** Called for each event that a node emits. */
  onEvent(node: Id, what: string, facts: EventFields): readonly BrokenPredicate[]
  /** Called with the current status of every node that runs the service. */
  check(views: ReadonlyMap<Id, V>, truth: GroundTruth): readonly BrokenPredicate[]
}

/** Global knowledge that the checker has and nodes do not. */
export interface GroundTruth {
  live(): readonly Id[]
  /** How far ahead a node's clock would be without corrections, in ms. */
  clockErrorMs(node: Id): number
}

export interface BrokenPredicate {
  readonly predicate: string
  readonly nodes: readonly Id[]
  /** Whether a transient violation is allowed, so that only a lasting one counts. */
  readonly heals?: boolean
}
