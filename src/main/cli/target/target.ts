/** What `put`, `get`, `status` and their like talk to: any node by its gRPC port, or a lab by its door. */
import type { Consistency } from '../../../shared/consistency'
import type { Id } from '../../../shared/ids'
import type { Responses } from '../../../shared/api/contract'
import type { NodeRef, TaskView } from '../../../shared/model'

/** How a request went through the ring. */
export interface RequestRoute {
  readonly owner: NodeRef | null
  /** The nodes that handled the request, the asked one first, the owner not counted. */
  readonly path: readonly NodeRef[]
  readonly tookMs: number
}

export interface FoundValue extends RequestRoute {
  /** Null when there is no such key. */
  readonly value: Uint8Array | null
  /** Milliseconds since 1970; null for never. */
  readonly expiresAtMs: number | null
}

/** One node, as far as it can be seen from outside. */
export interface NodeStatusRow {
  readonly id: Id
  readonly address: string
  /** What the lab says of it; `running`, `torus` (a node of Torus), `refuses` or `silent` where only the ring was asked. */
  readonly state: string
  readonly predecessor: Id | null
  readonly successor: Id | null
  readonly servedFrom: Id | null
  /** Null where only the lab could know. */
  readonly keys: number | null
}

export interface RingStatus {
  /** The lab's sentence; where only nodes were asked, what their pointers say. */
  readonly sentence: string
  readonly ok: boolean
  readonly nodes: readonly NodeStatusRow[]
}

/** Something that happened, for people and for programs. */
export interface Happening {
  readonly text: string
  readonly data: object
}

/** An import of many keys. */
export interface Import {
  readonly format: 'json' | 'csv'
  readonly text: string
  /** Hears what would be done, before anything is; throws to have nothing done. */
  readonly agree: (stake: Responses['key.stake']) => void
  readonly onProgress: (task: TaskView) => void
  readonly stop: AbortSignal
}

/** Calls end with an answer or with a ChordError. */
export interface Target {
  /** Without a consistency the lab's own holds; where a node is asked, `quorum`. */
  put(key: string, value: Uint8Array, ttlMs: number, consistency?: Consistency): Promise<RequestRoute>
  get(key: string, consistency?: Consistency): Promise<FoundValue>
  delete(key: string, consistency?: Consistency): Promise<RequestRoute>
  /** The owner of a key, or of an id given as hex digits. */
  lookup(what: { key: string } | { id: string }): Promise<RequestRoute & { id: Id }>
  /** Resolves to how it ended. Rejects with an error of code `invalid`, nothing being stored, when the text is malformed. */
  import(keys: Import): Promise<TaskView>
  status(): Promise<RingStatus>
  /** Tells what happens until `signal` ends it. Rejects when the connection ends by itself. */
  watch(tell: (happening: Happening) => void, signal: AbortSignal): Promise<void>
  /** The ring as the text of a snapshot; `withRecord`: with all that is recorded of it. */
  snapshot(withRecord: boolean): Promise<string>
  close(): void
}
