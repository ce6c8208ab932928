/**
 * The event stream that the log, the timeline, the ring picture, the statistics and the export all read
 * (ARCHITECTURE.md, decision 3). The protocol emits its own events. Only the observer's events (`health-changed`,
 * `invariant-broken`, `invariant-restored`) are derived by inspecting nodes from outside.
 */
import type { FaultKind } from './fault'
import type { Id } from '../ring/ids'
import type { ServiceName } from './services/registry'
import type { Cause, TraceKind } from './trace'
import type {
  FingerSpan,
  HealthView,
  LookupView,
  LossCause,
  NodeState,
  PredicateName,
  PredicateView,
  RangeWait,
  TransferView
} from './types'
import type { EventFields } from './services/words'
import type { UserEvent } from './user-actions'
import type { ReasonCode } from './reasons'

/** The events that a node emits. */
export type NodeEvent =
  | {
      type: 'node-state'
      node: Id
      address: string
      before: NodeState | null
      after: NodeState
      reason?: string
      /** Live keys that it owned until then, at the lab's last count; absent in older files. */
      keys?: number
      /** The node starts with the only copy of keys whose `record-written` events the stream has omitted. */
      hasUnreportedKeys?: true
    }
  | { type: 'predecessor-changed'; node: Id; before: Id; after: Id; cause: PointerCause }
  | { type: 'successors-changed'; node: Id; before: Id[]; after: Id[]; cause: PointerCause }
  | { type: 'fingers-changed'; node: Id; before: FingerSpan[]; after: FingerSpan[] }
  | { type: 'served-changed'; node: Id; before: Id | null; after: Id | null; cause: string }
  /** A coordinator installed a new view: the replica set of (start, end]. */
  | {
      type: 'view-changed'
      node: Id
      start: Id
      end: Id
      epoch: number
      members: Id[]
      /** So many members of the previous view were dead that acknowledged writes may be missing. */
      lossy: boolean
      /** The view is lossy, but its records were recovered from the data folders. */
      recovered?: true
    }
  /** The node no longer coordinates this view. */
  | { type: 'view-ended'; node: Id; start: Id; end: Id; epoch: number }
  /** The ranges that the node owns or replicates and that wait for other nodes; empty when the wait is over. */
  | { type: 'waits-changed'; node: Id; waits: RangeWait[] }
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
      /** Keys announced, and keys received so far. */
      total: number
      moved: number
      tookMs: number
      reason?: string
      /** As in TransferView; the lab adds `ringKeys`. */
      brings?: TransferView['brings']
      ringKeys?: number
    }
  | {
      type: 'record-written'
      node: Id
      keyId: Id
      key: string
      size: number
      deleted: boolean
      cause: RecordCause
      /** Unix ms; absent if the record does not expire, and in older files. */
      expiresAtMs?: number
    }
  | { type: 'record-dropped'; node: Id; keyId: Id; key: string; cause: 'handed-off' | 'expired' | 'collected' }
  /** Emitted when injected latency delays a message, so that it can be shown in flight. */
  | { type: 'rpc-started'; from: Id; to: Id; method: string; latencyMs: number; rpc?: number; trace?: number }
  /**
   * Calls were refused for their credentials; the last came `from` this address. `method` is empty for a connection.
   */
  | { type: 'call-refused'; node: Id; from: string; method: string; reason: string; count: number }
  /** A node of another ring is at `address`. If this node dialled it, it expected `peer` there, which counts as dead. */
  | { type: 'other-ring'; node: Id; peer: Id; address: string; isDialled: boolean }
  /** A service did something; `facts` has the details. */
  | { type: 'service'; node: Id; service: ServiceName; what: string; facts: EventFields }
  /** A disk problem, or a bug: an error that no peer or network failure explains. */
  | { type: 'node-error'; node: Id; text: string; reasonCode?: ReasonCode }
  /**
   * A call ended. `rpc` is its number, `parent` the call during which it was made (0 for none), and `trace` and `kind`
   * identify its trace. The recording has finer timing (`TracedRpc`).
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

/** `restore`: the lab set the pointers, at the start of a new ring or of a simulation. */
export type PointerCause = 'bootstrap' | 'join' | 'stabilize' | 'notify' | 'dead' | 'leave' | 'restore' | 'program'
/** `copy`: the owner replicated the record to this node. `restore`: the node loaded it from its disk, at a restart. */
export type RecordCause = 'put' | 'delete' | 'hand-off' | 'forward' | 'copy' | 'restore'

/** Node events, plus those that the lab emits. */
export type LabEvent =
  | NodeEvent
  /** A user request ended. */
  | { type: 'lookup'; lookup: LookupView }
  | UserEvent
  /** `nodes`: the nodes that the summary is about; `cause`: the event that first reported the change, if any. */
  | {
      type: 'health-changed'
      level: HealthView['level']
      sentence: string
      broken: string[]
      nodes?: Id[]
      cause?: number | null
      /** The nodes on each side of a partition, largest side first; absent if there is none. */
      sides?: Id[][]
      /** The partition has ended without healing: a side has stopped, or a new node reaches both sides. */
      isStillCut?: true
    }
  /**
   * A predicate stopped holding, or went from `healing` to `broken`. `cause` is the event that led to this, if known;
   * `since` is the lab time at which it reached this level.
   */
  | {
      type: 'invariant-broken'
      name: PredicateName
      level: Exclude<PredicateView['level'], 'holds'>
      nodes: Id[]
      since: number
      cause: number | null
    }
  /**
   * A predicate holds again. It had been violated since `since`, most recently by `nodes`. After slow motion, `tookMs` is
   * that time on the nodes' clock.
   */
  | {
      type: 'invariant-restored'
      name: PredicateName
      nodes: Id[]
      since: number
      tookMs?: number
      cause: number | null
    }
  /**
   * The newest writes of this many keys became unreachable when `node` went down or hung; `sample` names a few. Older
   * files have no `cause`.
   */
  | { type: 'keys-lost'; node: Id; cause?: LossCause; keys: number; sample: string[] }
  /** Writes that were lost with `node` for `cause` are reachable again, on that node or another. */
  | { type: 'keys-found'; node: Id; cause: LossCause; keys: number; sample: string[] }
  /** This many keys were generated or imported at once, each with `copies` replicas. */
  | { type: 'keys-put'; keys: number; copies: number }
  | { type: 'clock-changed'; rate: number; paused: boolean }
  /** A fault was set, began, expired or was cleared. `text` describes its effect; `title` is its display name. */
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
  /** A breakpoint was hit, and the protocol clock is paused. */
  | { type: 'break'; name: string; text: string; nodes: Id[] }
  | { type: 'error'; text: string; nodes: Id[]; reasonCode?: ReasonCode }

/** What nodes stamp on each event: its cause, if known, and their Lamport clock. */
export interface EventStamps {
  by?: Cause
  lamport?: number
}

/** An event in the stream, numbered consecutively in order of occurrence and stamped with lab time. */
export type Recorded<E = LabEvent> = E & EventStamps & { seq: number; atMs: number; lagMs?: number }

/** The events whose distance is reported as a duration. `lagMs` says how far slow motion had put the nodes' clock behind. */
export const TIMED_TYPES: ReadonlySet<LabEvent['type']> = new Set(['node-state', 'peer-dead', 'health-changed'])

/** The time of such an event on the nodes' clock, which does not count pauses. */
export const nodeMsOf = ({ atMs, lagMs = 0 }: { atMs: number; lagMs?: number }): number => atMs - lagMs

/** The RPCs that serve user requests; all others are maintenance. */
export const LOOKUP_METHODS: ReadonlySet<string> = new Set(['route', 'read', 'write', 'get', 'put', 'delete'])

/** Whether an event reports maintenance that changed nothing, and so need not be delivered at once. */
export function isRoutine(event: LabEvent): boolean {
  if (event.type === 'stabilized') return !event.changed
  return event.type === 'rpc' && event.ok && !LOOKUP_METHODS.has(event.method)
}

/** Events that a busy stream may drop and count. All others are always delivered. */
export const TRAFFIC_TYPES: ReadonlySet<LabEvent['type']> = new Set([
  'rpc',
  'rpc-started',
  'record-written',
  'record-dropped',
  'stabilized'
])
