/**
 * What a protocol beside the ring is to a node, and what the node gives to it (ARCHITECTURE.md, "How to add a service"). A node
 * makes a service at the first order or message that is for it.
 */
import type { Id, IdSpace } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import type { EventFields } from '../../../shared/services/words'
import type { DisciplinedClock } from '../disciplined-clock'
import type { Random } from '../ports'

/** Request and response of each method. */
export type MethodTable<M> = { [K in keyof M]: { request: object; response: object } }

/** What outlives a crash, as JSON. `disk` names where it lies: with an empty one a node is somebody else to its service. */
export interface DurableSlot<S> {
  readonly disk: string
  read(): S | null
  /** To be awaited before any answer that rests on it; null when it is kept already. */
  write(state: S): Promise<void> | null
}

/** What the node gives to a service. Its calls pass faults, messages in hand, record and traces, as all others do. */
export interface ServiceContext<M extends MethodTable<M>, S> {
  readonly self: NodeRef
  readonly clock: DisciplinedClock
  readonly random: Random
  /** Where ids are. */
  readonly space: IdSpace
  /** The id of a key. */
  hash(text: string): Id
  readonly durable: DurableSlot<S>
  /** Whom the node knows and believes to live: neighbours and fingers. */
  peers(): readonly NodeRef[]
  /** Rejects with ChordError. */
  call<K extends keyof M>(
    to: NodeRef,
    method: K,
    request: M[K]['request'],
    timeoutMs: number
  ): Promise<M[K]['response']>
  /** Lets what comes after an answer belong to what the node is about now: `const goOn = keep()`, later `goOn(() => …)`. */
  keep(): <T>(work: () => T) => T
  /** Something happened that belongs into the log; the view is another one too. */
  emit(what: string, facts: EventFields): void
  /** The view is another one. */
  changed(): void
}

/** V: what observers see. O: what people, files and programs order, with nodes by their addresses. A: the answer. */
export interface Service<M extends MethodTable<M>, V, O, A> {
  readonly answers: {
    [K in keyof M]: (request: M[K]['request'], timeoutMs: number) => Promise<M[K]['response']> | M[K]['response']
  }
  /** Null while there is nothing to see. */
  view(): V | null
  /** Throws ChordError. */
  order(order: O, timeoutMs: number): Promise<A> | A
  /** Stops at once: no timer fires any more. */
  halt(): void
}

/** What an observer of all nodes sees: names of predicates that are broken, with the nodes that break them. */
export interface InvariantChecker<V> {
  /** A node told this. */
  onEvent(node: Id, what: string, facts: EventFields): readonly BrokenPredicate[]
  /** All nodes that run the service look like this. */
  check(views: ReadonlyMap<Id, V>, truth: GroundTruth): readonly BrokenPredicate[]
}

/** What an observer knows and no node does. */
export interface GroundTruth {
  live(): readonly Id[]
  /** How far the clock of a node would be ahead without corrections, ms. */
  clockErrorMs(node: Id): number
}

export interface BrokenPredicate {
  readonly predicate: string
  readonly nodes: readonly Id[]
  /** It may be so for a while; broken is what lasts. */
  readonly heals?: boolean
}
