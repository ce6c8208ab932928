/**
 * Causal queries on a recording: the calls of one trace, everything that a call or event caused, and the history of a
 * node or call. Results come only from blocks, never from the live ring.
 */
import type { Recorded } from '../../shared/model/events'
import { type NodeClock, nodeMsBetween } from '../../shared/model/node-clock'
import type { Id } from '../../shared/ring/ids'
import type { NodeState } from '../../shared/model/types'
import { quantile } from '../../shared/util/quantile'
import type { CallStatistics, History, TraceView } from '../../shared/recording/types'
import { type RpcColumns, type TracedRpc, tracedRpcAt } from '../../shared/recording/rpc-columns'
import type { TraceKind } from '../../shared/model/trace'
import { paced, Pacer } from '../util/pace'

/** A block as these queries see it. */
export interface SearchedBlock {
  readonly bounds: {
    readonly fromMs: number
    readonly toMs: number
    readonly afterSeq: number
    readonly lastSeq: number
  }
  /** Its calls, or null if they are not retained. */
  calls(): RpcColumns | null
  /** Like `calls`, but decompresses off the event loop. */
  callsLater(): Promise<RpcColumns | null>
  /** The retained events, except RPC events. */
  events(): Recorded[]
  /** Whether the text contains `part`. Cheap, and runs off the event loop. */
  mentions(part: string): Promise<boolean>
}

/** The blocks of a recording, oldest first. */
export type Searched = readonly SearchedBlock[]

export interface TraceQuery {
  /** Set one of three: a trace, a call whose trace is wanted, or an event whose effects are wanted. */
  trace?: number | undefined
  rpc?: number | undefined
  seq?: number | undefined
  /** Whether to include effects: traces that name one of these calls as their cause. */
  effects: boolean
  /** The lab time around which to search first. */
  nearMs?: number | undefined
  /** A pause can stretch a trace over any lab time. Default: the nodes' clock has never lagged. */
  clock?: NodeClock
  /** The maximum number of calls, and of events. */
  limit: number
}

const REAL_TIME: NodeClock = { clock: { rate: 1, paused: false } }
/** How long after a cause to search for its effects, on the nodes' clock. */
const EFFECTS_MS = 60_000
/** How far around `nearMs` to search first. */
const NEAR_MS = 30_000
/** How many recent blocks to search for a trace without calls if no time is given. */
const QUIET_BLOCKS = 12
/** The maximum number of calls to sample for the duration statistics of a kind of trace. */
const COMPARED_CALLS = 200_000

/** The calls and events of a trace, or all effects of a cause. Null if the recording has none of it. */
export async function traceIn(blocks: Searched, query: TraceQuery): Promise<TraceView | null> {
  const origin = await originOf(blocks, query)
  if (origin === null) return null
  const { atMs, earlierMs, members, follow } = origin
  const { clock = REAL_TIME } = query
  const near = blocks.filter(
    ({ bounds }) =>
      nodeMsBetween(clock, bounds.toMs, atMs) <= earlierMs &&
      nodeMsBetween(clock, atMs, bounds.fromMs) <= EFFECTS_MS - earlierMs
  )
  const calls = (await Promise.all(near.map((block) => block.callsLater()))).filter((columns) => columns !== null)
  const rpcs = follow ? callsSetOff(calls, members, atMs - earlierMs) : callsOfTraces(calls, members)
  const numbers = new Set(members)
  for (const { rpc, trace } of rpcs) numbers.add(rpc).add(trace)
  let events: Recorded[] = []
  for await (const block of paced(near)) events = events.concat(block.events().filter(({ by }) => isBy(numbers, by)))
  const shown = rpcs.sort((a, b) => a.startedMs - b.startedMs || a.rpc - b.rpc).slice(0, query.limit)
  const kind = shown[0]?.kind ?? events[0]?.by?.kind ?? 'other'
  const more = rpcs.length > query.limit || events.length > query.limit
  return { kind, rpcs: shown, events: events.slice(0, query.limit), more, like: durationsOf(clock, calls, kind) }
}

interface Origin {
  atMs: number
  /** How long before `atMs` it may have begun. */
  earlierMs: number
  /** The traces to include. With `follow` these may also be calls, and their effects are included. */
  members: Set<number>
  follow: boolean
}

async function originOf(blocks: Searched, query: TraceQuery): Promise<Origin | null> {
  const { trace, rpc, seq, effects, clock = REAL_TIME } = query
  if (seq !== undefined) return originOfEvent(blocks, seq, clock)
  const found = await (rpc !== undefined
    ? findCall(blocks, 'rpc', rpc, query)
    : findCall(blocks, 'trace', trace ?? 0, query))
  if (found === null) return trace === undefined ? null : originOfQuiet(blocks, trace, query)
  // Its first calls may have ended before the one that was found.
  const start = { atMs: found.startedMs, earlierMs: NEAR_MS }
  if (rpc !== undefined && effects) return { ...start, members: new Set([rpc]), follow: true }
  return { ...start, members: new Set([found.trace]), follow: effects }
}

/** Finds a trace without calls, in which a node did everything locally. */
async function originOfQuiet(blocks: Searched, trace: number, { nearMs, effects }: TraceQuery): Promise<Origin | null> {
  const some = nearMs === undefined ? blocks.slice(-QUIET_BLOCKS) : blocks.filter((block) => isNear(block, nearMs))
  for await (const block of paced([...some].reverse())) {
    const event = block.events().find(({ by }) => by?.trace === trace)
    if (event !== undefined) return { atMs: event.atMs, earlierMs: NEAR_MS, members: new Set([trace]), follow: effects }
  }
  return null
}

const isNear = ({ bounds }: SearchedBlock, nearMs: number): boolean =>
  bounds.toMs >= nearMs - NEAR_MS && bounds.fromMs <= nearMs + NEAR_MS

/** An event's effects: what its cause did next and, if a node went down, what the nodes that noticed did. */
async function originOfEvent(blocks: Searched, seq: number, clock: NodeClock): Promise<Origin | null> {
  const block = blocks.find(({ bounds }) => bounds.afterSeq < seq && seq <= bounds.lastSeq)
  if (block === undefined) return null
  const event = block.events().find((one) => one.seq === seq)
  if (event === undefined) return originOfCall(block, seq)
  const members = new Set<number>()
  if (event.by !== undefined) members.add(event.by.rpc === 0 ? event.by.trace : event.by.rpc)
  if (event.type === 'node-state' && isDown(event.after)) {
    for await (const { bounds, events } of paced(blocks)) {
      if (bounds.lastSeq < seq || nodeMsBetween(clock, event.atMs, bounds.fromMs) > EFFECTS_MS) continue
      for (const later of events())
        if (later.seq > seq && later.by !== undefined && losesNode(later, event.node)) members.add(later.by.trace)
    }
  }
  return { atMs: event.atMs, earlierMs: 0, members, follow: true }
}

/** Whether the event shows a peer declaring `node` dead or dropping its pointer to it. */
function losesNode(event: Recorded, node: Id): boolean {
  if (event.type === 'peer-dead') return event.peer === node
  if (event.type === 'predecessor-changed') return event.before === node
  return event.type === 'successors-changed' && event.before.includes(node) && !event.after.includes(node)
}

/** The effects of the call that event `seq` reported. */
function originOfCall(block: SearchedBlock, seq: number): Origin | null {
  const columns = block.calls()
  const row = columns?.seq.indexOf(seq) ?? -1
  if (columns === null || row === -1) return null
  const { rpc, startedMs } = tracedRpcAt(columns, row)
  return { atMs: startedMs, earlierMs: 0, members: new Set([rpc]), follow: true }
}

const DOWN: readonly NodeState[] = ['crashed', 'left', 'failed', 'hung']

/** Whether a node in this state does not answer. */
export const isDown = (state: NodeState): boolean => DOWN.includes(state)

function isBy(numbers: ReadonlySet<number>, by: Recorded['by']): boolean {
  return by !== undefined && (numbers.has(by.trace) || (by.rpc !== 0 && numbers.has(by.rpc)))
}

/** May scan the whole recording. Half an hour of calls takes seconds, so this must not block the event loop. */
async function findCall(
  blocks: Searched,
  column: 'rpc' | 'trace',
  number: number,
  { nearMs }: TraceQuery
): Promise<TracedRpc | null> {
  const first = (block: SearchedBlock): boolean => nearMs !== undefined && isNear(block, nearMs)
  const order = [...blocks.filter(first), ...[...blocks].reverse().filter((block) => !first(block))]
  for (const block of order) {
    const columns = await block.callsLater()
    const row = columns?.[column].indexOf(number) ?? -1
    if (columns !== null && row !== -1) return tracedRpcAt(columns, row)
  }
  return null
}

function callsOfTraces(calls: readonly RpcColumns[], traces: ReadonlySet<number>): TracedRpc[] {
  const found: TracedRpc[] = []
  for (const columns of calls)
    for (let row = 0; row < columns.trace.length; row++)
      if (traces.has(columns.trace[row] as number)) found.push(tracedRpcAt(columns, row))
  return found
}

/** The calls that belong to `members` or were caused by them. A cause has a smaller number than its effects. */
function callsSetOff(calls: readonly RpcColumns[], members: Set<number>, fromMs: number): TracedRpc[] {
  const rows: { columns: RpcColumns; row: number; rpc: number }[] = []
  for (const columns of calls)
    for (let row = 0; row < columns.rpc.length; row++)
      if ((columns.startedMs[row] as number) >= fromMs) rows.push({ columns, row, rpc: columns.rpc[row] as number })
  rows.sort((a, b) => a.rpc - b.rpc)
  const [origin] = members
  const found: TracedRpc[] = []
  const all = new Set(members)
  for (const { columns, row, rpc } of rows) {
    const [parent, trace] = [columns.parent[row] as number, columns.trace[row] as number]
    const isEffect = all.has(parent) || all.has(trace)
    if (!isEffect && rpc !== origin) continue
    found.push(tracedRpcAt(columns, row))
    all.add(rpc)
    // A trace that one of them started is included with all its calls; the origin's own trace is not.
    if (isEffect && all.has(parent) && columns.hop[row] === 0) all.add(trace)
  }
  return found
}

/** Duration statistics for traces of `kind`, from the start of the first call to the end of the last. */
function durationsOf(clock: NodeClock, calls: readonly RpcColumns[], kind: TraceKind): CallStatistics | null {
  const spans = new Map<number, { fromMs: number; toMs: number }>()
  let scanned = 0
  for (const columns of calls) {
    for (let row = 0; row < columns.trace.length && scanned < COMPARED_CALLS; row++, scanned++) {
      const { trace, startedMs, tookMs, kind: ownKind } = tracedRpcAt(columns, row)
      if (ownKind !== kind) continue
      const span = spans.get(trace)
      if (span === undefined) spans.set(trace, { fromMs: startedMs, toMs: startedMs + tookMs })
      else {
        span.fromMs = Math.min(span.fromMs, startedMs)
        span.toMs = Math.max(span.toMs, startedMs + tookMs)
      }
    }
  }
  if (spans.size === 0) return null
  const tookMs = [...spans.values()].map(({ fromMs, toMs }) => nodeMsBetween(clock, fromMs, toMs)).sort((a, b) => a - b)
  const at = (share: number): number => quantile(tookMs, share) as number
  return { kind, traces: tookMs.length, p50Ms: at(0.5), p90Ms: at(0.9), p99Ms: at(0.99) }
}

export interface HistoryQuery {
  /** Set one of the two. */
  node?: Id | undefined
  rpc?: number | undefined
  fromMs: number
  toMs: number
  limit: number
}

/** The last `limit` events and calls in [fromMs, toMs] that concern a node or call, oldest first. */
export async function historyIn(blocks: Searched, query: HistoryQuery): Promise<History> {
  const { node, rpc, fromMs, toMs, limit } = query
  const events: Recorded[][] = []
  const rpcs: TracedRpc[] = []
  const counts = { events: 0, rpcs: 0 }
  const isMeant = (event: Recorded): boolean =>
    event.atMs >= fromMs && event.atMs <= toMs && (node === undefined ? event.by?.rpc === rpc : concerns(event, node))
  // On a large ring this parses hundreds of megabytes.
  for await (const block of paced([...blocks].reverse(), new Pacer({ pauses: true }))) {
    if (block.bounds.toMs < fromMs || block.bounds.fromMs > toMs) continue
    if (counts.events > limit && counts.rpcs > limit) break
    const found = block.events().filter(isMeant)
    counts.events += found.length
    events.push(found)
    const columns = block.calls()
    for (let row = (columns?.rpc.length ?? 0) - 1; columns !== null && row >= 0 && counts.rpcs <= limit; row--) {
      const startedMs = columns.startedMs[row] as number
      if (startedMs < fromMs || startedMs > toMs || !isOf(columns, row, query)) continue
      counts.rpcs++
      rpcs.push(tracedRpcAt(columns, row))
    }
  }
  const all = events.reverse().flat()
  return {
    events: all.slice(-limit),
    rpcs: rpcs.slice(0, limit).reverse(),
    more: counts.events > limit || counts.rpcs > limit
  }
}

function isOf(columns: RpcColumns, row: number, { node, rpc }: HistoryQuery): boolean {
  if (node === undefined) return columns.rpc[row] === rpc || columns.parent[row] === rpc
  return columns.nodes[columns.from[row] as number] === node || columns.nodes[columns.to[row] as number] === node
}

/** Whether an event happened at `node` or names it. */
function concerns(event: Recorded, node: Id): boolean {
  switch (event.type) {
    case 'rpc':
      return false
    case 'rpc-started':
    case 'transfer':
      return event.from === node || event.to === node
    case 'peer-dead':
      return event.node === node || event.peer === node
    case 'lookup':
      return event.lookup.origin === node || event.lookup.owner === node
    case 'user':
    case 'error':
    case 'health-changed':
    case 'invariant-broken':
    case 'invariant-restored':
      return event.nodes?.includes(node) === true
    default:
      return 'node' in event && event.node === node
  }
}
