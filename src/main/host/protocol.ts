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

/** Request and response of everything that a host does. */
export interface HostOps {
  /** `process`: in a process of its own. */
  add: { request: { id: Id | null; port: number; process?: boolean }; response: { node: NodeView } }
  /** Live nodes of this ring in other hosts: whom the first node of this one joins by. `ports` of dead ones stay theirs. */
  others: { request: Others; response: Record<string, never> }
  /** Tells every change of every copy from now on, the copies of now first, for an index of the ring over `threads` threads. */
  feed: { request: { threads: number }; response: Record<string, never> }
  /** What happened until now has been told when it answers, with the time. */
  sync: { request: Record<string, never>; response: { atMs: number } }
  /** What the next run is to know of nodes in other threads. */
  note: { request: { nodes: ManifestNode[] }; response: Record<string, never> }
  /** `nodes`: those that serve. All of them, or none, come up but for those whose folder cannot be used. */
  start: {
    request: { count: number; ids: (Id | null)[]; ports?: number[]; machines?: Machines | undefined }
    response: { nodes: Id[]; troubles?: FolderError[] }
  }
  /** A step of a ring that the nodes of several threads begin together: `founders` have their servers, then they serve. */
  found: { request: BootstrapStep; response: { founders: ViewMember[] } }
  /** Finds the ring that the node at the address is on, and observes it. `settings`: with what its nodes show of theirs. */
  attach: {
    request: { address: string; token: string; tls?: TlsMaterial | undefined }
    response: { nodes: NodeView[]; settings: LabSettings }
  }
  /** The nodes of the run before, and their ring, as far as they are kept; `problem`: what was wrong with that. */
  session: { request: Record<string, never>; response: { session: ManifestData | null; problem?: string | null } }
  /** The live keys in folders of nodes that are down, which are named by their ids; null where nobody can say. */
  kept: { request: { folders: string[] }; response: { keys: (string[] | null)[] } }
  crash: { request: { node: Id }; response: { node: NodeView; keysLost: number } }
  /** All of them in one turn of the event loop. */
  crashMany: { request: { nodes: Id[] }; response: { keysLost: number } }
  /** Live keys that nobody but these nodes holds. */
  stake: { request: { nodes: Id[] }; response: { keys: number } }
  /**
   * With `unfinished` the node stays and serves as before: it holds keys that nobody took, and may not abandon them. `together`:
   * nodes that leave at the same time, and take nothing over.
   */
  leave: {
    request: { node: Id; abandonKeys: boolean; together?: Id[] }
    response: { node: NodeView; keysHandedOver: number; unfinished?: UnfinishedLeave }
  }
  restart: { request: { node: Id }; response: { node: NodeView } }
  hang: { request: { node: Id }; response: { node: NodeView } }
  resume: { request: { node: Id }; response: { node: NodeView } }
  /** Tells all nodes that this one will never answer again. */
  declareGone: { request: { node: Id }; response: Record<string, never> }
  /** Takes a dead node off the list; what it keeps on disk is there as before. */
  forget: { request: { node: Id }; response: Record<string, never> }
  /**
   * The next run knows nothing of these nodes, which are off the list. `erase`: what they keep on disk goes with them. `left` says
   * which records stay there, and where.
   */
  unlist: { request: { nodes: Id[]; erase: boolean }; response: { left: string[] } }
  /**
   * One ring takes the place of another on disk, whose nodes have stopped: the new one begins, and in the `end` the old one goes,
   * or is back with `undo`. Whoever starts next after a crash finds one of them whole.
   */
  replace: { request: { step: 'begin' | 'undo' | 'end' }; response: Record<string, never> }
  /** Nodes of before, which are down. `ended`: why the host is gone that knew the keys until now. */
  recall: { request: { nodes: DeadNode[]; ended?: string | undefined }; response: Record<string, never> }
  /** What every node believes now, without waiting for a batch. */
  views: { request: Record<string, never>; response: { nodes: NodeView[] } }
  /** `use`: what the process of the node costs, where it has one of its own that answers. */
  rpcs: { request: { node: Id }; response: { rows: RpcRow[]; use?: ProcessUse } }

  request: {
    request: {
      from: Id | null
      op: LookupView['op']
      key: string | null
      id: Id | null
      value: Bytes | null
      ttlMs: number
      /** How many copies it has to do with; left out, a majority. */
      consistency?: Consistency | undefined
      /** The number of its trace; one of the host's own when it is left out. */
      trace?: number | undefined
    }
    response: RequestResult
  }
  /** Puts many keys as a task whose progress comes in batches; answers when the task has ended. */
  bulk: { request: BulkRequest; response: { task: TaskView } }
  cancel: { request: { task: string }; response: Record<string, never> }
  /** Puts or gets random keys of fixed size as fast as they go, for measurements. */
  workload: { request: WorkloadRequest; response: WorkloadResult }
  /** Measures round trips over the links between random pairs of the running nodes, one at a time; the median, µs. */
  ringLink: { request: { count: number }; response: { oneUs: number } }
  keys: { request: KeyQuery; response: KeyPage }
  losses: { request: { offset: number; limit: number }; response: { total: number; rows: LossRow[] } }
  records: { request: { past?: PastTime }; response: { records: SnapshotRecord[] } }
  /** Who held which copy in a stretch of time. */
  keyStretch: { request: SpanQuery; response: KeySpan }
  /** One key: its newest record, who holds it, and the last changes of its copies until then. */
  keyHistory: { request: { key: string; past: PastTime; limit: number }; response: KeyHistoryView }

  clock: { request: ClockView; response: Record<string, never> }
  step: { request: Record<string, never>; response: { nodes: number } }
  /** Makes these the faults that are on, and these the messages that somebody waits for. */
  faults: { request: FaultsRequest; response: Record<string, never> }
  /** Decides over held messages, in this order; over all when none is named. */
  decide: { request: { held: string[] | null; decision: Decision; ms: number }; response: { decided: number } }
  measured: { request: { sinceMs: number }; response: { atMs: number; cells: LinkView[] } }
  /** The node asks another one whether it is there, through whatever is on between them. */
  ping: { request: { node: Id; to: NodeRef; timeoutMs: number }; response: PingView }
  /** Asks a node for something that a protocol beside the ring does. */
  order: { request: { node: Id; order: ServiceOrder }; response: { answer: OrderAnswer } }
  /** Nodes of Torus ask a node for its HTTP port. */
  httpPorts: { request: HttpPorts; response: Record<string, never> }
  /**
   * The nodes, those to come included, keep to these settings from now on; length and bits of the ring stay. `isKept` false:
   * the number of copies stays as well, for a plain node is on the ring.
   */
  settings: { request: { settings: LabSettings }; response: { isKept: boolean } }
  /**
   * Stops every node and takes all off the list; `settings` are those of the nodes to come. What they keep on disk is there as
   * before; with `inMemory` it waits for another reset, and the nodes to come keep nothing there.
   */
  reset: { request: { settings: LabSettings; inMemory?: boolean }; response: Record<string, never> }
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
