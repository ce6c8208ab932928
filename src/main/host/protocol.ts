/**
 * What the lab and a host say to each other: plain data both ways, so that a host may be an object of the same thread
 * or a thread of its own. Commands in, batches out.
 */
import type { Consistency } from '../../shared/consistency'
import type { FailureCode, Failure } from '../../shared/api/contract'
import type {
  KeyHistoryView,
  KeyRow,
  LossRow,
  ProcessUse,
  RpcRow,
  UnfinishedLeave,
  ValueView
} from '../../shared/api/responses'
import type { LabEvent } from '../../shared/events'
import type { Id } from '../../shared/ids'
import type { LinkView, PingView } from '../../shared/api/fault'
import type { Decision, HeldChange } from '../../shared/api/held-messages'
import type { MessageCondition } from '../../shared/formats/condition'
import type { KeySpan } from '../../shared/recording/key-span'
import type { ViewMember } from '../chord/replication/view'
import type { ActiveFault } from '../faults/rules'
import type { TlsMaterial } from '../rpc/security/ring-tls'
import type { RpcColumns } from '../../shared/recording/rpc-columns'
import type { OrderAnswer, ServiceOrder } from '../../shared/services'
import type {
  ClockView,
  CopiesView,
  LabSettings,
  LookupView,
  LossCounts,
  NodeRef,
  NodeState,
  NodeView,
  TaskView
} from '../../shared/model'
import type { ManifestData, ManifestNode } from './data/manifest'
import type { HostLoad } from './load-meter'
import type { SnapshotRecord } from '../../shared/formats/snapshot'

/** What a host is made from. */
export interface HostOptions {
  settings: LabSettings
  /** Wall time at which the lab started, milliseconds since 1970 with a fraction: the zero of `atMs`. */
  startedAt: number
  /** Folder of the .proto files. */
  protoDir: string
  /** Folder in which nodes and keys are kept between runs; memory when it is left out. */
  dataDir?: string | null
  /** What opens the records in that folder, where they are encrypted. */
  passphrase?: string | undefined
  /** What nodes of Torus show each other; nothing when it is left out. */
  torusToken?: string | undefined
  /** The same zero on the machine's monotonic clock, ms, which all of its threads read alike (lab-time.ts). */
  startedTick?: number | undefined
  /** One of several threads of a ring, and not the first, which keeps the list of nodes for all. */
  isExtra?: boolean | undefined
  /** What is kept in the data folder waits, as after a reset that said so. */
  inMemory?: boolean | undefined
}

/** Where programs reach the nodes by HTTP: some at ports of their own, the others at that of all; 0 for nowhere. */
export interface HttpPorts {
  all: number
  own: [node: Id, port: number][]
}

/** A value as it travels in commands. */
export interface Bytes {
  encoding: 'utf8' | 'base64'
  data: string
}

export interface BulkEntry extends Bytes {
  key: string
  /** Milliseconds to live, 0 for ever. */
  ttlMs: number
}

export interface KeyQuery {
  search: string
  node: Id | null
  offset: number
  limit: number
  sort: 'key' | 'id' | 'owner' | 'size'
  descending: boolean
  /** The live nodes of the whole ring in order; those of the host without it. */
  live?: Id[] | undefined
  /** The arc (after, upTo] of key ids. */
  within?: { after: Id; upTo: Id } | undefined
  /** The keys as they were; those of now without it. */
  past?: PastTime | undefined
  /** The answer is to say how many of them their owner holds here, so that hosts with copies of a key count it once. */
  owned?: boolean
}

/** `owned`: where it was asked for, and the host knows the question. */
export interface KeyPage {
  total: number
  rows: KeyRow[]
  owned?: number
}

/** A moment that the keys of are asked for: lab time and time of day, ms, and the nodes that lived, in order of ids. */
export interface PastTime {
  atMs: number
  wallMs: number
  live: Id[]
}

/** A node that is known and not up: restored from a snapshot, or kept when its host ended. */
export type DeadNode = Pick<
  NodeView,
  'id' | 'address' | 'port' | 'state' | 'sinceMs' | 'startedAtMs' | 'predecessor' | 'successors' | 'fingers'
> & { reason?: string; kept?: number; machine?: string }

/** The machines of nodes that are to start, by their ids; those that are not named have none beside them. */
export type Machines = Readonly<Record<Id, string>>

/** What was wrong with the folder of a node that was to start. */
export interface FolderError {
  node: Id
  text: string
  /** Why the node did not start; left out where it did. */
  code?: FailureCode
  /** Name of the folder with what the node, or its neighbours, have to do without; left out where that is single records. */
  folder?: string | undefined
}

/** Live nodes of a ring in other hosts, ports of dead ones there, and what the lab shows to a ring that asks for something. */
export interface Others {
  nodes: NodeRef[]
  ports?: number[] | undefined
  shown?: RingCredentials | undefined
}

/**
 * The request and response of every host operation. Those marked "Public" are released: a node's process serves them to
 * observers (observer/commands.ts), so their names and JSON fields must not change.
 */
export interface HostOps extends NodeOps, KeyOps, DiskOps, ControlOps, PoolOps {}

/** Operations that start, stop and inspect nodes. */
interface NodeOps {
  /** `process`: run the node in its own process. */
  add: { request: { id: Id | null; port: number; process?: boolean }; response: { node: NodeView } }
  /** Starts all nodes or none, except those whose folder is unusable. `nodes`: the ones that now serve. */
  start: {
    request: { count: number; ids: (Id | null)[]; ports?: number[]; machines?: Machines | undefined }
    response: { nodes: Id[]; troubles?: FolderError[] }
  }
  /** Public. */
  crash: { request: { node: Id }; response: { node: NodeView; keysLost: number } }
  /** Crashes all the nodes in one tick of the event loop. */
  crashMany: { request: { nodes: Id[] }; response: { keysLost: number } }
  /**
   * Public. With `unfinished`, the node stays and keeps serving: it holds keys that no peer took and may not abandon
   * them. `together`: nodes that leave at the same time and so take nothing over.
   */
  leave: {
    request: { node: Id; abandonKeys: boolean; together?: Id[] }
    response: { node: NodeView; keysHandedOver: number; unfinished?: UnfinishedLeave }
  }
  restart: { request: { node: Id }; response: { node: NodeView } }
  /** Public. */
  hang: { request: { node: Id }; response: { node: NodeView } }
  /** Public. */
  resume: { request: { node: Id }; response: { node: NodeView } }
  /** Public. Informs all nodes that this one will never answer again. */
  declareGone: { request: { node: Id }; response: Record<string, never> }
  /** Removes a dead node from the list. Its data stays on disk. */
  forget: { request: { node: Id }; response: Record<string, never> }
  /** Lists earlier nodes as down. `ended`: why the host that indexed their keys is gone. */
  recall: { request: { nodes: DeadNode[]; ended?: string | undefined }; response: Record<string, never> }
  /** Public. The current state of every node, without waiting for a batch. */
  views: { request: Record<string, never>; response: { nodes: NodeView[] } }
  /** Public. `use`: the resource usage of the node's process, if it has its own and that responds. */
  rpcs: { request: { node: Id }; response: { rows: RpcRow[]; use?: ProcessUse } }
  /** Public. Makes the node ping another one, through any faults between them. */
  ping: { request: { node: Id; to: NodeRef; timeoutMs: number }; response: PingView }
  /** Public. Sends a command to one of the services that a node runs beside Chord. */
  order: { request: { node: Id; order: ServiceOrder }; response: { answer: OrderAnswer } }
}

/** Operations that read and write keys, or query the key index. */
interface KeyOps {
  /** Public. */
  request: {
    request: {
      from: Id | null
      op: LookupView['op']
      key: string | null
      id: Id | null
      value: Bytes | null
      ttlMs: number
      /** How many replicas must respond; a majority by default. */
      consistency?: Consistency | undefined
      /** The trace id; the host assigns one by default. */
      trace?: number | undefined
    }
    response: RequestResult
  }
  /** Public. Puts many keys as a task that reports its progress in batches. Returns when the task has ended. */
  bulk: { request: BulkRequest; response: { task: TaskView } }
  /** Public. */
  cancel: { request: { task: string }; response: Record<string, never> }
  /** Public. */
  keys: { request: KeyQuery; response: KeyPage }
  /** Public. */
  losses: { request: { offset: number; limit: number }; response: { total: number; rows: LossRow[] } }
  /** Public. */
  records: { request: { past?: PastTime }; response: { records: SnapshotRecord[] } }
  /** Public. Which node held which replica during a span of time. */
  keyStretch: { request: SpanQuery; response: KeySpan }
  /** Public. One key: its newest record, its holders, and the last changes to its replicas up to that time. */
  keyHistory: { request: { key: string; past: PastTime; limit: number }; response: KeyHistoryView }
  /** Counts the live keys that only these nodes hold. */
  stake: { request: { nodes: Id[] }; response: { keys: number } }
  /** For benchmarks: puts or gets keys with values of a fixed size as fast as possible. */
  workload: { request: WorkloadRequest; response: WorkloadResult }
  /** For benchmarks: the median round trip between random pairs of running nodes, measured one at a time, in µs. */
  ringLink: { request: { count: number }; response: { oneUs: number } }
}

/** Operations on the data folder. */
interface DiskOps {
  /** The saved nodes and ring settings of the previous run. `problem`: what was wrong with them. */
  session: { request: Record<string, never>; response: { session: ManifestData | null; problem?: string | null } }
  /** The live keys in the folders of down nodes, which are named by node id; null for a folder that cannot be read. */
  kept: { request: { folders: string[] }; response: { keys: (string[] | null)[] } }
  /**
   * Removes forgotten nodes from the manifest. `erase`: also delete their data. `left`: which records stay on disk, and
   * where.
   */
  unlist: { request: { nodes: Id[]; erase: boolean }; response: { left: string[] } }
  /**
   * Replaces the ring on disk, whose nodes have stopped. After `begin`, `end` deletes the old ring and `undo` restores
   * it. After a crash, the next run finds one of the two intact.
   */
  replace: { request: { step: 'begin' | 'undo' | 'end' }; response: Record<string, never> }
}

/** Operations that control the whole ring: clock, faults and settings. */
interface ControlOps {
  /** Public. */
  clock: { request: ClockView; response: Record<string, never> }
  /** Public. */
  step: { request: Record<string, never>; response: { nodes: number } }
  /** Public. Replaces the active faults and the message watches. */
  faults: { request: FaultsRequest; response: Record<string, never> }
  /** Public. Applies a decision to these held messages in order, or to all of them if `held` is null. */
  decide: { request: { held: string[] | null; decision: Decision; ms: number }; response: { decided: number } }
  /** Public. */
  measured: { request: { sinceMs: number }; response: { atMs: number; cells: LinkView[] } }
  /** Sets the HTTP ports that nodes report to Torus nodes. */
  httpPorts: { request: HttpPorts; response: Record<string, never> }
  /**
   * Public. Applies settings to current and future nodes, except the successor list length and the id width. `isKept`
   * is false if the replica count stays unchanged too, because a foreign node is on the ring.
   */
  settings: { request: { settings: LabSettings }; response: { isKept: boolean } }
  /**
   * Stops all nodes and empties the list; `settings` apply to future nodes. Data stays on disk. With `inMemory`, future
   * nodes do not use the data folder until the next reset.
   */
  reset: { request: { settings: LabSettings; inMemory?: boolean }; response: Record<string, never> }
}

/** Operations that join several hosts into one ring (pool/). */
interface PoolOps {
  /** Discovers and observes the ring of the node at `address`. `settings` include those inferred from its nodes. */
  attach: {
    request: { address: string; token: string; tls?: TlsMaterial | undefined }
    response: { nodes: NodeView[]; settings: LabSettings }
  }
  /**
   * Sets the ring's live nodes in other hosts, which this host's first node joins through. `ports` of dead ones stay
   * reserved.
   */
  others: { request: Others; response: Record<string, never> }
  /**
   * One step of a static bootstrap across threads. `founders`: the nodes that have a server or, at the end, that serve.
   */
  found: { request: BootstrapStep; response: { founders: ViewMember[] } }
  /** Public. Reports all current replicas and then every change to them, for an index that spans `threads` threads. */
  feed: { request: { threads: number }; response: Record<string, never> }
  /** Public. Flushes everything that has happened so far and returns the time. */
  sync: { request: Record<string, never>; response: { atMs: number } }
  /** Records nodes of other threads in the manifest. */
  note: { request: { nodes: ManifestNode[] }; response: Record<string, never> }
}

/** All threads have done one step before any does the next: whoever is asked has to have its place. */
export type BootstrapStep =
  | { step: 'bind'; count: number; ids: (Id | null)[]; ports: number[]; machines?: Machines | undefined }
  /** All founders, those of other threads too. */
  | { step: 'place'; founders: ViewMember[] }
  | { step: 'verify' }
  /** Another thread could not. */
  | { step: 'undo' }

export interface FaultsRequest {
  faults: ActiveFault[]
  seed: number
  watches: WatchRequest[]
  /** Traces of which a message is held somewhere while those who wait for it wait on. */
  still?: number[] | undefined
}

/** Somebody waits for a message: the clock stops there (`pauses`), the message is taken in hand (`holds`). */
export interface WatchRequest {
  name: string
  message: MessageCondition
  pauses: boolean
  holds: boolean
}

/** The message that somebody waited for was about to be sent, or a hold of that name has taken its last one. */
export interface WatchHit {
  name: string
  from: Id
  to: Id
  method: string
  atMs: number
}

/** Messages that a fault did something to since the last batch, of all that met it. */
export interface Touched {
  fault: string
  messages: number
  of: number
}

export interface BulkRequest {
  task: string
  title: string
  /** The node that all puts start from, or null to spread them over the running nodes. */
  from: Id | null
  /** `after`: the last number that is in use already; looked up when it is left out. `width`: digits of each number. */
  source:
    | { kind: 'generate'; count: number; prefix: string; after?: number; width?: number }
    | { kind: 'entries'; entries: BulkEntry[] }
}

export interface WorkloadRequest {
  op: 'put' | 'get'
  count: number
  inFlight: number
  valueBytes: number
  prefix: string
  /** Number of the key that it begins with, 0 when left out: two loads that run side by side write other keys. */
  first?: number
}

export interface WorkloadResult {
  count: number
  failed: number
  tookMs: number
  perSecond: number
  p50Ms: number
  p99Ms: number
}

export type HostOp = keyof HostOps
export type HostRequest<O extends HostOp> = HostOps[O]['request']
export type HostResponse<O extends HostOp> = HostOps[O]['response']
/** What somebody does with some of the commands. */
export type Handlers = { [O in HostOp]?: (request: HostRequest<O>) => Promise<HostResponse<O>> }

/** An event with its time; the lab numbers it. */
export type Timed = LabEvent & { atMs: number }

/** What changed in a host since the last batch: the newest view of it, and the events in between. */
export interface HostBatch {
  atMs: number
  nodes: NodeView[]
  removed: Id[]
  events: Timed[]
  tasks: TaskView[]
  droppedPulses: number
  rpcs: number
  /** Every call between nodes that ended, those whose events were dropped included. */
  calls?: RpcColumns | undefined
  /** Keys whose newest write is lost, by what happened. */
  losses: LossCounts
  /** Nodes asked for by a start under way, and how many of them are up; null when none is. */
  starting: { total: number; up: number } | null
  keys?: number
  density?: number[]
  copies?: CopiesView | undefined
  load?: HostLoad | undefined
  held?: HeldChange | undefined
  hits?: WatchHit[] | undefined
  touched?: Touched[] | undefined
  /** What the stores did, for the index of the whole ring (keys/change-feed.ts). */
  copyNews?: Uint8Array | undefined
  /** What is to be added to their times, where they are those of another process, ms. */
  copyShiftMs?: number
}

/** A host as the lab holds it. After `call` answers, every batch with its effects has been delivered. */
export interface HostConnection {
  /** Rejects with LabFailure. */
  call<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>>
  onBatch(listener: (batch: HostBatch) => void): void
  /** Told once when the host ended without being closed. */
  onExit(listener: (reason: string) => void): void
  /** Stops every node and the host, within two seconds after processes have handed over what is to be kept. */
  close(): Promise<void>
}

/** States of a node that is not up and may be started again. */
export const DEAD_STATES: readonly NodeState[] = ['crashed', 'left', 'failed']

/** What the lab shows to the nodes of a ring that it is attached to. */
export interface RingCredentials {
  token: string
  tls?: TlsMaterial | undefined
}

export interface SpanQuery {
  /** Lab time of its start, ms; the present when it is left out. */
  fromMs?: number | undefined
  /** Lab time of its end, ms; the present when it is left out, or lies ahead. */
  toMs?: number | undefined
  /** With the copies at its start. They come too where not every change since `fromMs` is known. */
  held: boolean
}

/** What came of a request: its path in any case, and why the ring gave no answer, or null. */
export interface RequestResult {
  lookup: LookupView
  value: ValueView | null
  failure: Failure | null
}
