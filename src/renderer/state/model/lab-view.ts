/** The window's copy of the lab state, and the pure reducer that applies updates to it. */
import { TRAFFIC_TYPES, type Recorded } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import { MAX_LISTED_REQUESTS, MAX_LOGGED_EVENTS, MAX_MARKS } from '../../../shared/ring/limits'
import { foldBatch, inRingOrder } from '../../../shared/model/lab-state'
import { FIRST_RING } from '../../../shared/model/ring-start'
import { isMark, lastMarks, lastRequests } from '../../../shared/recording/quotas'
import type { SecondSample, WriteSample } from '../../../shared/recording/types'
import { writesAfter } from '../../../shared/recording/writes'
import type { HealthView, LabState, LagView, LookupView, NodeView } from '../../../shared/model/types'
import type { Update, Batch } from '../../../shared/model/schemas/stream'

/** Limits on the history that the window retains. */
export const MAX_TRAFFIC = 1_500
export const MAX_RATES = 14_400
export const MAX_NODE_RATES = 60
export const MAX_SECONDS = 3600
export const RATE_BUCKET_MS = 250

/** RPCs that ended in the quarter of a second that begins at `atMs`. */
export interface RateSample {
  atMs: number
  rpcs: number
}

/** Events that were lost between the main process and the window. */
export interface Gap {
  afterSeq: number
  beforeSeq: number
  atMs: number
}

/** A completed request, with the number of its event. */
export type LoggedLookup = LookupView & { seq: number }

/** Everything the window shows about a ring, live or from a file. */
export interface LabView extends LabState {
  /** False until the first state arrives. All other fields are empty until then. */
  loaded: boolean
  /** The value of `performance.now()` at lab time `atMs`. */
  receivedAtMs: number
  /** Nodes in ring order, clockwise from 0. */
  nodes: NodeView[]
  byId: ReadonlyMap<Id, NodeView>
  /** All events except traffic, oldest first. */
  events: readonly Recorded[]
  /** The events that the timeline draws, oldest first. They reach further back than the log. */
  marks: readonly Recorded[]
  /** How often the lab's timeline has been merged in. Whatever was folded from events before then may lack some. */
  timelineReads: number
  /** Recent RPC, record and stabilization events, oldest first. */
  traffic: readonly Recorded[]
  /** Completed requests, oldest first. */
  lookups: readonly LoggedLookup[]
  /** RPCs in the ring over time, oldest first; the bucket still open is `rateOpen`. */
  rates: readonly RateSample[]
  rateOpen: RateSample
  /** Closed seconds, oldest first, and the one still open. */
  seconds: readonly SecondSample[]
  secondOpen: SecondSample
  /** Written keys over time, oldest first. */
  writes: readonly WriteSample[]
  /** The host's event-loop lag, at most one sample a second, oldest first. */
  lags: readonly LagView[]
  /** `rpcPerSecond` of each node, one sample a second, oldest first. */
  nodeRates: ReadonlyMap<Id, readonly number[]>
  /** Traffic events that were counted but not sent, since the window opened. */
  droppedTraffic: number
  gaps: readonly Gap[]
}

/** A second in which nothing happened. */
export const idleSecond = (atMs: number): SecondSample => ({ atMs, rpcs: 0, requests: 0, bytes: 0, dropped: 0 })

/** The view before any state has arrived. */
export const EMPTY_LAB: LabView = {
  loaded: false,
  receivedAtMs: 0,
  seq: 0,
  atMs: 0,
  startedAt: 0,
  version: '',
  ring: FIRST_RING,
  settings: { successors: 8, stabilizeIntervalMs: 2000, bits: 160 },
  clock: { rate: 1, paused: false },
  faults: [],
  held: [],
  breaks: [],
  scenario: null,
  workload: null,
  nodes: [],
  byId: new Map(),
  transfers: [],
  tasks: [],
  health: {
    level: 'none',
    live: 0,
    joining: 0,
    behind: [],
    sinceMs: null,
    broken: [],
    predicates: [],
    regime: 'empty',
    lostKeys: 0,
    sentence: 'No nodes running',
    short: 'No nodes running'
  },
  keys: 0,
  density: [],
  load: { bytes: 0, requests: 0, lag: null },
  events: [],
  marks: [],
  timelineReads: 0,
  traffic: [],
  lookups: [],
  rates: [],
  rateOpen: { atMs: 0, rpcs: 0 },
  seconds: [],
  secondOpen: idleSecond(0),
  writes: [],
  lags: [],
  nodeRates: new Map(),
  droppedTraffic: 0,
  gaps: []
}

/** The result of an update. `fresh` holds the new events. If `gap` is set, the view needs a resync. */
export interface Applied {
  view: LabView
  fresh: readonly Recorded[]
  gap: boolean
}

/** Applies one message of the subscription. Pure: `nowMs` is the caller's monotonic clock. */
export function applyUpdate(view: LabView, update: Update, nowMs: number): Applied {
  return update.kind === 'state' ? applyState(view, update.state, nowMs) : applyBatch(view, update, nowMs)
}

function applyState(view: LabView, state: LabState, nowMs: number): Applied {
  const sameLab = view.loaded && view.startedAt === state.startedAt && view.seq <= state.seq
  const past = sameLab ? view : EMPTY_LAB
  const lost = sameLab && state.seq > view.seq
  const gap: Gap = { afterSeq: view.seq, beforeSeq: state.seq + 1, atMs: state.atMs }
  return {
    view: {
      ...past,
      ...state,
      // The spread would not clear a field that is absent.
      aside: state.aside,
      clockLag: state.clockLag,
      followed: state.followed,
      recordsActions: state.recordsActions,
      hasEndedRecording: state.hasEndedRecording,
      flights: state.flights,
      stabilizeAt: state.stabilizeAt,
      loaded: true,
      receivedAtMs: nowMs,
      ...placed(state.nodes),
      // The next batch would take the time that the window has missed for idle.
      ...((lost || !sameLab) && {
        secondOpen: idleSecond(secondOf(state.atMs)),
        rateOpen: { atMs: bucketOf(state.atMs), rpcs: 0 }
      }),
      gaps: lost ? bounded(past.gaps, [gap], 20) : past.gaps
    },
    fresh: [],
    gap: false
  }
}

function applyBatch(view: LabView, batch: Batch, nowMs: number): Applied {
  if (!view.loaded || batch.firstSeq > view.seq + 1) return { view, fresh: [], gap: true }
  if (batch.lastSeq < view.seq) return { view, fresh: [], gap: false }
  const state = foldBatch(view, batch)
  const fresh = batch.events.filter((event) => event.seq > view.seq)
  const log = fresh.filter((event) => !TRAFFIC_TYPES.has(event.type))
  const traffic = fresh.filter((event) => TRAFFIC_TYPES.has(event.type))
  const next: LabView = {
    ...state,
    receivedAtMs: nowMs,
    byId: state.nodes === view.nodes ? view.byId : indexed(state.nodes),
    events: bounded(view.events, log, MAX_LOGGED_EVENTS),
    traffic: traffic.length === 0 ? view.traffic : recentTraffic([...view.traffic, ...traffic]),
    marks: merged(view.marks, log.filter(isMark), recentMarks),
    lookups: merged(view.lookups, log.flatMap(lookupOf), recentRequests),
    writes: writesAfter(view.writes, traffic),
    ...countRates(view, batch),
    ...countSeconds(view, batch),
    droppedTraffic: view.droppedTraffic + batch.droppedPulses,
    health: stableHealth(view.health, state.health)
  }
  return { view: next, fresh, gap: false }
}

/** Merges in events that predate the subscription or were lost in transit, and keeps the existing ones. Pure. */
export function backfilled(view: LabView, recorded: readonly Recorded[]): LabView {
  const isTraffic = (event: Recorded) => TRAFFIC_TYPES.has(event.type)
  const log = merged(
    view.events,
    recorded.filter((event) => !isTraffic(event)),
    (all) => all.slice(-MAX_LOGGED_EVENTS)
  )
  return {
    ...withMarks(withRequests(view, recorded), recorded),
    events: log,
    traffic: merged(view.traffic, recorded.filter(isTraffic), recentTraffic)
  }
}

/** Merges in the requests among `recorded`. They reach further back than the log. Pure. */
export function withRequests(view: LabView, recorded: readonly Recorded[]): LabView {
  const lookups = merged(view.lookups, recorded.flatMap(lookupOf), recentRequests)
  return { ...view, lookups }
}

/** Merges in the marks among `recorded`, without adding them to the log. Pure. */
export function withMarks(view: LabView, recorded: readonly Recorded[]): LabView {
  return { ...view, marks: merged(view.marks, recorded.filter(isMark), recentMarks) }
}

const recentMarks = (all: readonly Recorded[]) => lastMarks(all, MAX_MARKS)
const recentRequests = (all: readonly LoggedLookup[]) => lastRequests(all, MAX_LISTED_REQUESTS, (one) => one)

/** The latest traffic, and the latest calls of requests and loads, which maintenance would push out within a minute or two. */
function recentTraffic(all: readonly Recorded[]): readonly Recorded[] {
  let requestCalls = 0
  const isRetained = (event: Recorded, newer: number): boolean =>
    (event.type === 'rpc' && event.kind === 'request' && requestCalls++ < MAX_TRAFFIC) || newer < MAX_TRAFFIC
  return all.toReversed().filter(isRetained).reverse()
}

function merged<T extends { seq: number }>(
  have: readonly T[],
  more: readonly T[],
  trim: (all: readonly T[]) => readonly T[]
): readonly T[] {
  if (more.length === 0) return have
  // A batch only appends.
  if ((more[0]?.seq ?? 0) > (have.at(-1)?.seq ?? Infinity)) return trim([...have, ...more])
  const known = new Set(have.map((event) => event.seq))
  const added = more.filter((event) => !known.has(event.seq))
  if (added.length === 0) return have
  return trim([...added, ...have].sort((a, b) => a.seq - b.seq))
}

/** Sorts and indexes a state's nodes, which may come from a file. */
function placed(nodes: readonly NodeView[]): Pick<LabView, 'nodes' | 'byId'> {
  const sorted = inRingOrder(nodes)
  return { nodes: sorted, byId: indexed(sorted) }
}

function indexed(nodes: readonly NodeView[]): LabView['byId'] {
  return new Map(nodes.map((node) => [node.id, node]))
}

/** Reuses the old object if the new one is equal. The lab checks health often and rarely finds a change. */
function stableHealth(before: HealthView, health: HealthView): HealthView {
  if (before.sentence !== health.sentence || before.behind.length !== health.behind.length) return health
  return JSON.stringify(before) === JSON.stringify(health) ? before : health
}

const lookupOf = (event: Recorded): LoggedLookup[] =>
  event.type === 'lookup' ? [{ ...event.lookup, seq: event.seq }] : []

function bounded<T>(old: readonly T[], more: readonly T[], max: number): readonly T[] {
  if (more.length === 0) return old
  return old.length + more.length <= max ? [...old, ...more] : [...old, ...more].slice(-max)
}

const bucketOf = (atMs: number) => Math.floor(atMs / RATE_BUCKET_MS) * RATE_BUCKET_MS

function countRates(view: LabView, batch: Batch): Pick<LabView, 'rates' | 'rateOpen' | 'nodeRates'> {
  const open = view.rateOpen
  const bucket = Math.max(open.atMs, bucketOf(batch.atMs))
  const closed = bucket > open.atMs ? [open] : []
  // A bucket without a batch means no traffic, not missing data.
  for (let at = open.atMs + RATE_BUCKET_MS; at < bucket && closed.length < MAX_RATES; at += RATE_BUCKET_MS)
    closed.push({ atMs: at, rpcs: 0 })
  const newSecond = Math.floor(bucket / 1000) !== Math.floor(open.atMs / 1000)
  const samples = [...closed, closed.length > 0 ? { atMs: bucket, rpcs: 0 } : { ...open }]
  for (const [at, rpcs] of rpcsByBucket(batch)) {
    const sample = samples.findLast((one) => one.atMs <= at) ?? samples[0]
    if (sample !== undefined) samples[samples.indexOf(sample)] = { ...sample, rpcs: sample.rpcs + rpcs }
  }
  return {
    rates: bounded(view.rates, samples.slice(0, -1), MAX_RATES),
    rateOpen: samples.at(-1) ?? open,
    nodeRates: newSecond ? sampleNodes(view, batch) : view.nodeRates
  }
}

/** Buckets a batch's RPCs by their end time. RPCs without an event use the batch's time. */
function rpcsByBucket(batch: Batch): ReadonlyMap<number, number> {
  const buckets = new Map<number, number>()
  const add = (atMs: number, rpcs: number) => buckets.set(bucketOf(atMs), (buckets.get(bucketOf(atMs)) ?? 0) + rpcs)
  let remaining = batch.rpcs
  for (const event of batch.events) {
    if (event.type !== 'rpc' || remaining === 0) continue
    remaining--
    add(event.atMs, 1)
  }
  if (remaining > 0) add(batch.atMs, remaining)
  return buckets
}

const secondOf = (atMs: number) => Math.floor(atMs / 1000) * 1000

function countSeconds(view: LabView, batch: Batch): Pick<LabView, 'seconds' | 'secondOpen' | 'lags'> {
  const { load, secondOpen: open } = view
  const more = {
    rpcs: batch.rpcs,
    requests: (batch.load?.requests ?? load.requests) - load.requests,
    bytes: (batch.load?.bytes ?? load.bytes) - load.bytes,
    dropped: batch.droppedPulses
  }
  const lag = batch.load?.lag ?? null
  const lags = lag === null || lag.atMs === view.lags.at(-1)?.atMs ? view.lags : bounded(view.lags, [lag], MAX_SECONDS)
  const second = secondOf(batch.atMs)
  if (second <= open.atMs)
    return {
      lags,
      seconds: view.seconds,
      secondOpen: {
        atMs: open.atMs,
        rpcs: open.rpcs + more.rpcs,
        requests: open.requests + more.requests,
        bytes: open.bytes + more.bytes,
        dropped: open.dropped + more.dropped
      }
    }
  const closed = [open]
  for (let at = open.atMs + 1000; at < second && closed.length < MAX_SECONDS; at += 1000) closed.push(idleSecond(at))
  return { lags, seconds: bounded(view.seconds, closed, MAX_SECONDS), secondOpen: { atMs: second, ...more } }
}

function sampleNodes(view: LabView, batch: Batch): LabView['nodeRates'] {
  const changed = new Map(batch.nodes.map((node) => [node.id, node]))
  return new Map(
    view.nodes.map((old) => {
      const rate = (changed.get(old.id) ?? old).rpcPerSecond
      return [old.id, bounded(view.nodeRates.get(old.id) ?? [], [rate], MAX_NODE_RATES)]
    })
  )
}
