/**
 * What happened, as plain data: one stream that the log, the timeline, the ring picture, the statistics and the export
 * all read (ARCHITECTURE.md, decision 3). The protocol narrates; nothing here is derived by looking at a node from outside,
 * except what the observer says of itself (`health-changed`, `invariant-broken`, `invariant-restored`).
 */
import type { FaultKind } from './api/fault'
import type { Id } from './ids'
import type { ServiceName } from './services'
import type { Cause, TraceKind } from './recording/trace'
import type {
  FingerSpan,
  HealthView,
  LookupView,
  LossCause,
  NodeState,
  PredicateName,
  PredicateView,
  TransferView
} from './model'
import type { EventFields } from './services/words'

/** What a node tells while it works. */
export type NodeEvent =
  | {
      type: 'node-state'
      node: Id
      address: string
      before: NodeState | null
      after: NodeState
      reason?: string
      /** Live keys that it owned until then, as the lab counted them last; left out by older writers. */
      keys?: number
    }
  | { type: 'predecessor-changed'; node: Id; before: Id; after: Id; cause: PointerCause }
  | { type: 'successors-changed'; node: Id; before: Id[]; after: Id[]; cause: PointerCause }
  | { type: 'fingers-changed'; node: Id; before: FingerSpan[]; after: FingerSpan[] }
  | { type: 'served-changed'; node: Id; before: Id | null; after: Id | null; cause: string }
  /** The coordinator of a view says that it holds from now on: who keeps copies of (start, end]. */
  | {
      type: 'view-changed'
      node: Id
      start: Id
      end: Id
      epoch: number
      members: Id[]
      /** So many members were dead before it that acknowledged writes may be missing. */
      lossy: boolean
    }
  /** The node coordinates this view no more. */
  | { type: 'view-ended'; node: Id; start: Id; end: Id; epoch: number }
  | { type: 'stabilized'; node: Id; successor: Id; changed: boolean; tookMs: number }
  | { type: 'peer-dead'; node: Id; peer: Id; evidence: 'refused' | 'timeout' | 'told' }
  | {
      type: 'transfer'
      transfer: string
      phase: 'started' | 'progress' | 'committed' | 'confirmed' | 'failed'
      cause: 'join' | 'leave' | 'repair'
      from: Id
      to: Id
      start: Id
      end: Id
      /** Keys announced and keys arrived so far. */
      total: number
      moved: number
      tookMs: number
      reason?: string
      /** As in TransferView; the lab adds the second. */
      brings?: TransferView['brings']
      ringKeys?: number
    }
  | { type: 'record-written'; node: Id; keyId: Id; key: string; size: number; deleted: boolean; cause: RecordCause }
  | { type: 'record-dropped'; node: Id; keyId: Id; key: string; cause: 'handed-off' | 'expired' | 'collected' }
  /** Told when a message is held back by injected latency, so that it can be seen on its way. */
  | { type: 'rpc-started'; from: Id; to: Id; method: string; latencyMs: number; rpc?: number; trace?: number }
  /** Calls were turned away for what they showed, the last of them `from` this address; `method` is empty for a connection. */
  | { type: 'call-refused'; node: Id; from: string; method: string; reason: string; count: number }
  /** A protocol beside the ring did something; `facts` say more. */
  | { type: 'service'; node: Id; service: ServiceName; what: string; facts: EventFields }
  /** A bug: maintenance met an error that no peer and no network explains. The node goes on. */
  | { type: 'node-error'; node: Id; text: string }
  /**
   * A call ended. `rpc` is its number, `parent` that of the call during which it was made, 0 for none; `trace` says what it
   * belongs to, and `kind` what that is. Times within it are in the record (`TracedRpc`).
   */
  | {
      type: 'rpc'
      rpc?: number
      trace?: number
      parent?: number
      kind?: TraceKind
      from: Id
      to: Id
      method: string
      startedMs: number
      tookMs: number
      ok: boolean
      error?: string
    }

export type PointerCause = 'bootstrap' | 'join' | 'stabilize' | 'notify' | 'dead' | 'leave' | 'restore'
/** `copy`: a record that its owner gave for keeping. */
export type RecordCause = 'put' | 'delete' | 'hand-off' | 'forward' | 'copy' | 'restore'

/** What the lab adds around the nodes. */
export type LabEvent =
  | NodeEvent
  /** A request of the user ended; the path is the one that it really took. */
  | { type: 'lookup'; lookup: LookupView }
  | { type: 'user'; action: string; text: string; nodes: Id[] }
  /** `nodes`: whom the sentence is about; `cause`: the number of the event that told of it first, where one did. */
  | {
      type: 'health-changed'
      level: HealthView['level']
      sentence: string
      broken: string[]
      nodes?: Id[]
      cause?: number | null
      /** The nodes of each side of a split, the largest first; left out while there is none. */
      sides?: Id[][]
    }
  /**
   * The observer saw a predicate stop holding, or found one that was healing to be broken. `cause` is the number of the
   * event that changed the ring so, where it is known; `since` the lab time from which it is at this level, ms.
   */
  | {
      type: 'invariant-broken'
      name: PredicateName
      level: Exclude<PredicateView['level'], 'holds'>
      nodes: Id[]
      since: number
      cause: number | null
    }
  /** A predicate holds again; it had not since `since`, last because of `nodes`. */
  | { type: 'invariant-restored'; name: PredicateName; nodes: Id[]; since: number; cause: number | null }
  /**
   * The newest writes of so many keys are out of reach since `node` went, or hung; `sample` names a few. Older writers left
   * `cause` out.
   */
  | { type: 'keys-lost'; node: Id; cause?: LossCause; keys: number; sample: string[] }
  /** Lost writes came back into reach: `node`, with which they had gone for `cause`, or somebody else holds them. */
  | { type: 'keys-found'; node: Id; cause: LossCause; keys: number; sample: string[] }
  /** So many keys were generated or imported at once, each in `copies` copies. */
  | { type: 'keys-put'; keys: number; copies: number }
  | { type: 'clock-changed'; rate: number; paused: boolean }
  /** A fault was set, began, ended by itself or was taken back; `text` says what it does, `title` what people call it. */
  | {
      type: 'fault'
      phase: 'set' | 'began' | 'ended' | 'cleared'
      fault: string
      group: string
      title: string
      kind: FaultKind
      text: string
      nodes: Id[]
    }
  /** A break was hit: the protocol clock stands still. */
  | { type: 'break'; name: string; text: string; nodes: Id[] }
  | { type: 'error'; text: string; nodes: Id[] }

/** What nodes stamp on each event: what made it, where that is known, and their Lamport clock. */
export interface EventStamps {
  by?: Cause
  lamport?: number
}

/** An event in the stream: numbered without gaps in the order it happened, stamped with lab time. */
export type Recorded<E = LabEvent> = E & EventStamps & { seq: number; atMs: number }

/** What nodes ask each other on a person's behalf; every other call is maintenance. */
export const LOOKUP_METHODS: ReadonlySet<string> = new Set(['route', 'read', 'write', 'get', 'put', 'delete'])

/** Whether an event tells of maintenance that found everything in place: nobody needs to hear of it at once. */
export function isRoutine(event: LabEvent): boolean {
  if (event.type === 'stabilized') return !event.changed
  return event.type === 'rpc' && event.ok && !LOOKUP_METHODS.has(event.method)
}

/** Events of which a busy stream may drop some, counted; every other event always arrives. */
export const TRAFFIC_TYPES: ReadonlySet<LabEvent['type']> = new Set([
  'rpc',
  'rpc-started',
  'record-written',
  'record-dropped',
  'stabilized'
])
