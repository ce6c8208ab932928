/**
 * What the lab looks like from outside: the plain data that the main process sends and the window draws.
 * Times are milliseconds since the lab started (`atMs`) unless a name says otherwise.
 */
import type { ContactedView, StopView } from './request-path'
import type { FaultView, LatencyRule } from './api/fault'
import type { BreakView, HeldView } from './api/held-messages'
import type { Id } from './ids'
import type { WorkloadView } from './api/load'
import type { ServicesView, ServiceViolation } from './services/views'

/** A node as others refer to it. `address` is `host:port`. */
export interface NodeRef {
  id: Id
  address: string
}

/**
 * - `starting`: its server is being bound; - `joining`: on the ring, its range still arriving;
 * - `running`: serves its range; - `leaving`: handing its range over; - `hung`: accepts and never answers;
 * - `crashed`: gone with its memory, restartable; - `left`: handed over and gone, restartable;
 * - `failed`: never came up, `reason` says why.
 */
export type NodeState = 'starting' | 'joining' | 'running' | 'leaving' | 'hung' | 'crashed' | 'left' | 'failed'

/** States in which a node's server answers. */
export const LIVE_STATES: readonly NodeState[] = ['joining', 'running', 'leaving']

/** How the reason of a node begins that went down with its host. */
export const HOST_ENDED = 'host ended: '

/** Fingers with the same target folded together: exponents `from`..`to`, both included. */
export interface FingerSpan {
  from: number
  to: number
  node: Id
}

/** All that one node believes, and its counts, at one moment. */
export interface NodeView {
  id: Id
  address: string
  port: number
  state: NodeState
  /** Why the node is in this state, when that needs saying ("port in use: 50051"). */
  reason?: string
  /** When it entered this state. */
  sinceMs: number
  startedAtMs: number
  predecessor: Id
  successors: Id[]
  fingers: FingerSpan[]
  /** Start of the range that it serves, (servedFrom, id]; null while it serves nothing. */
  servedFrom: Id | null
  /** Live keys that it holds; with copies, those that it owns. */
  keys: number
  /** Live keys that it holds for others; left out where each key has one copy. */
  copies?: number
  /** The ranges that it coordinates; left out where each key has one copy. */
  views?: RangeView[]
  /** Live keys in its folder on disk, also while it is down; left out where it keeps none there. */
  kept?: number
  /** RPCs that it sent and served in the last second. */
  rpcPerSecond: number
  /** The machine that it is a place of (`m1`); left out where it is the only one there. */
  machine?: string
  /** The process that runs this node alone; left out for nodes of the lab's own process. */
  process?: { pid: number }
  /** Seen from outside: its neighbours are known, its keys, fingers and calls are not. */
  outside?: true
  /** Its neighbours that it has found to be no nodes of ours; left out when there are none. */
  strangers?: ForeignNodeRef[]
  /** What the protocols show that it runs beside the ring, or last showed before it went; left out where there were none. */
  services?: ServicesView
}

/** A member of the ring that is no node of ours: of Torus, or somebody's `own` one (docs/own-node.md). */
export interface ForeignNodeRef extends NodeRef {
  kind: 'torus' | 'own'
}

/** A stranger as the lab sees it, by asking it now and then. */
export interface ForeignNodeView extends ForeignNodeRef {
  /** By its own word; null while it has not answered. */
  predecessor: Id | null
  successors: Id[]
  /** What it does wrong again and again. */
  flaws: RuleViolation[]
}

/** Something that somebody's node does wrong. */
export interface RuleViolation {
  /** As the proto names it. */
  method: string
  field: string
  expected: string
  got: string
  /** In one sentence. */
  says: string
}

/** Who keeps the copies of (start, end], by the word of the node that coordinates them. */
export interface RangeView {
  start: Id
  end: Id
  /** How many views came before it there. */
  epoch: number
  /** The coordinator, which is the owner, first. */
  members: { id: Id; life: string }[]
  /** `changing`: the next view is being decided; `unreachable`: too few members answer. */
  state: 'serving' | 'changing' | 'unreachable'
}

/** Keys on their way from one node to another. */
export interface TransferView {
  transfer: string
  from: Id
  to: Id
  cause: 'join' | 'leave' | 'repair'
  /** The arc (start, end] that changes hands. */
  start: Id
  end: Id
  total: number
  moved: number
  /** Keys held in the whole ring when it began, for the expected share. */
  ringKeys: number
  /** Live nodes when it began, the gaining one included. */
  ringNodes: number
  state: 'moving' | 'done' | 'failed'
  startedAtMs: number
  tookMs: number | null
  reason?: string
  /**
   * `ownership`: `to` answers for the arc once it is done; `copies`: it keeps them, and somebody else answers. Left out by older
   * writers.
   */
  brings?: 'ownership' | 'copies'
}

/** One step of a lookup: `from` asked `to`, and chose it for `why`. */
export interface Hop {
  from: Id
  to: Id
  /** What made `from` name `to`: its finger of this exponent, its successor list, or the owner rule. */
  via: 'finger' | 'successor' | 'owner' | 'predecessor'
  /** Exponent of the finger taken, when via is `finger`. */
  exponent?: number
  tookMs: number
  ok: boolean
  /** How a step that is not `ok` ended: no answer in time, which a live node may be too slow for; or nobody was there. */
  end?: 'late' | 'gone'
}

/** A finished lookup or request, with the path that it really took. */
export interface LookupView {
  lookup: string
  op: 'lookup' | 'put' | 'get' | 'delete'
  key: string | null
  target: Id
  origin: Id
  owner: Id | null
  /** The owner's predecessor as the lookup saw it: the key lies in (predecessor, owner]. */
  predecessor: Id | null
  path: Hop[]
  /** Forward hops to the key's predecessor; the contact with the owner is not counted. */
  hops: number
  timeouts: number
  tookMs: number
  atMs: number
  ok: boolean
  /** "found", "stored", "deleted", "not found", or the error. */
  result: string
  /** The trace of its calls; left out by older writers. */
  trace?: number
  /** The copies that held a write when it was acknowledged, of all that it is to have; left out where that is one. */
  copies?: { held: number; of: number }
  /** Everybody who was asked, in order; `record.lookup` adds the copies a moment later. Left out by older writers. */
  asked?: ContactedView[]
  /** Why it got no further; left out where it did not fail, and by older writers. */
  stopped?: StopView
}

/**
 * Zave's predicates: I1 and I2 are the inductive invariant, D1 to D7 follow from it, L0 is the goal of repair. M1 is ours, and
 * looked at where machines have several places: copies lie on different ones.
 */
export type PredicateName = 'I1' | 'I2' | 'D1' | 'D2' | 'D3' | 'D4' | 'D5' | 'D6' | 'D7' | 'L0' | 'M1'

/** What the observer says of one predicate. */
export interface PredicateView {
  name: PredicateName
  /** As the literature calls it: "OneLiveSuccessor". */
  title: string
  /** `healing`: repair may still mend it; `broken`: violated where it must hold, or not mended in time. */
  level: 'holds' | 'healing' | 'broken'
  /** Since when it is at this level. */
  sinceMs: number
  /** Number of the recorded event that brought it there, or null when none did. */
  seq: number | null
  /** Nodes that break it. */
  nodes: Id[]
}

/**
 * What happened to the last node that held the newest write of a key: it `crashed`; it is `hung`, and others serve in its
 * place; it `left` without handing over; it `dropped` its copy itself; its `host` ended.
 */
export type LossCause = 'crashed' | 'hung' | 'left' | 'dropped' | 'host'

/** Numbers of lost keys by cause. */
export type LossCounts = Partial<Record<LossCause, number>>

/** One side of a split: nodes that reach each other and no others, clockwise from 0. */
export interface SideView {
  nodes: Id[]
  /** Keys that a request from here can write now; left out until they are counted. */
  writes?: number
}

/** The ring's condition in a word, with what is behind it. */
export interface HealthView {
  /** `lost`: the ring is as it should be, and a loss happened a moment ago that nobody acknowledged yet. */
  level: 'none' | 'starting' | 'ideal' | 'healing' | 'lost'
  /** Number of live nodes, and of nodes in states between start and `running`. */
  live: number
  joining: number
  /** Nodes whose list, predecessor or fingers are not what the truth says. */
  behind: BehindView[]
  /** When the ring left Ideal, or null. */
  sinceMs: number | null
  /** Zave's predicates I1, I2, D1 to D7 and L0 that do not hold now. */
  broken: string[]
  /** All predicates in the order I1, I2, D1 to D7, L0, M1, each with its level. */
  predicates: PredicateView[]
  /** `full` from when the ring is first Ideal with r + 1 live nodes until it has fewer; `bootstrap` outside of that. */
  regime: 'empty' | 'bootstrap' | 'full'
  /** Keys whose newest write no node within reach holds; writing one again, or the return of the write, takes it back. */
  lostKeys: number
  /** The same by what happened; left out by older writers. */
  lostBy?: LossCounts
  /** The sentence for the top of the window, and its short form. */
  sentence: string
  short: string
  /** Members of the ring that are no nodes of ours: what ours promise does not hold for their keys. Left out when there are none. */
  strangers?: ForeignNodeView[]
  /** The sides of a split, the largest first; left out while no cut parts the live nodes. */
  sides?: SideView[]
  /** Promises of services that do not hold; left out when there are none. */
  services?: ServiceViolation[]
}

export interface BehindView {
  node: Id
  /** Entries of the successor list that are dead, missing or out of place. */
  stale: Id[]
  missing: Id[]
  predecessorWrong: boolean
  fingersWrong: number
}

/** Whether more than fingers are wrong: those only make lookups longer, and settle by themselves. */
export function isRingBehind({ stale, missing, predecessorWrong }: BehindView): boolean {
  return stale.length > 0 || missing.length > 0 || predecessorWrong
}

/** The protocol clock. `rate` 1 is real time; paused stops maintenance while RPC servers stay up. */
export interface ClockView {
  rate: number
  paused: boolean
}

/** Long work that the window may watch and cancel. */
export interface TaskView {
  task: string
  title: string
  done: number
  total: number
  state: 'running' | 'done' | 'cancelled' | 'failed'
  reason?: string
  startedAtMs: number
}

export interface LabSettings {
  /** n, the copies of each record; one where it is left out. */
  replicas?: number
  /** Length of the successor list, r. */
  successors: number
  /** Slow maintenance period, ms. */
  stabilizeIntervalMs: number
  /** Deadline of one call between peers, ms; the usual one where it is left out. It belongs to the machine: no snapshot keeps it. */
  rpcTimeoutMs?: number
  /** Bits of the id space. */
  bits: number
}

/** Keys per 1/1440 of the circle, clockwise from 0. */
export const DENSITY_BINS = 1440

/** How late the event loop of the nodes' thread ran in the second before `atMs`. */
export interface LagView {
  atMs: number
  p50Ms: number
  p99Ms: number
  maxMs: number
}

/** What the lab did since it started, counted where it happened. */
export interface LoadView {
  /** Bytes of the messages that nodes wrote to one another, hand-offs included. */
  bytes: number
  /** Requests from outside of the ring: of windows, of imports. */
  requests: number
  /** The last second's, or null before there is one. */
  lag: LagView | null
}

/** How the copies of the keys are doing, and what was counted since the ring began. */
export interface CopiesView {
  /** Copies that each key should have now: as many as are set, or as there are nodes. */
  wanted: number
  /** Live keys that have fewer. */
  short: number
  /** Keys that had lost a copy and got it back. */
  repaired: number
  /** Writes that were acknowledged to whoever asked for them. */
  acknowledged: number
  /** Reads that were answered with an older write than one acknowledged before they began. */
  staleReads: number
}

/** Everything the window needs to draw the present. */
export interface LabState {
  /** Sequence number of the last event that this state includes. */
  seq: number
  atMs: number
  /** Wall time at which the lab started, milliseconds since 1970. */
  startedAt: number
  version: string
  settings: LabSettings
  clock: ClockView
  /** Every fault that is on or waits for its time, oldest first. */
  faults: FaultView[]
  /** Those of them that are steady delays of single nodes or of all, in short. */
  latency?: LatencyRule[]
  /** Messages in hand, oldest first. */
  held: HeldView[]
  breaks: BreakView[]
  /** The scenario that plays, or the one that played last. */
  scenario: ScenarioView | null
  /** The load that goes on, or the one that ended last. */
  workload: WorkloadView | null
  nodes: NodeView[]
  transfers: TransferView[]
  tasks: TaskView[]
  health: HealthView
  /** Distinct live keys in the ring. */
  keys: number
  density: number[]
  /** Left out by older writers. */
  copies?: CopiesView
  load: LoadView
  /**
   * One's own ring, while that of a lesson or a scenario takes its place; `lab.reopen` brings it back. `down`: keys in the folders
   * of its nodes that are down, left out where there are none.
   */
  aside?: { nodes: number; keys: number; down?: number }
}

/** A run as everybody sees it. */
export interface ScenarioView {
  name: string
  seed: number
  state: 'running' | 'passed' | 'failed' | 'cancelled'
  /** The step that it is at, from 0, and how many there are. */
  step: number
  steps: number
  caption: string
  /** What was expected and is not so, a sentence each. */
  failures: string[]
  startedAtMs: number
  tookMs: number | null
}
