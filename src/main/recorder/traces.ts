/**
 * Why something happened, from the record: the calls of one trace, everything that a call or an event set off, and the
 * history of a node or of a call. What is answered comes from blocks and never from the living ring.
 */
import type { Recorded } from '../../shared/events'
import type { Id } from '../../shared/ids'
import type { NodeState } from '../../shared/model'
import { quantile } from '../../shared/util/quantile'
import type { CallStatistics, History, TraceView } from '../../shared/recording/types'
import { type RpcColumns, type TracedRpc, tracedRpcAt } from '../../shared/recording/rpc-columns'
import type { TraceKind } from '../../shared/recording/trace'

/** A stretch of the record as it is searched. */
export interface SearchedBlock {
  readonly bounds: {
    readonly fromMs: number
    readonly toMs: number
    readonly afterSeq: number
    readonly lastSeq: number
  }
  /** Every call of it, or null where they are not kept. */
  calls(): RpcColumns | null
  /** The same, unpacked beside the event loop. */
  callsLater(): Promise<RpcColumns | null>
  /** Events that are kept, but for those of calls. */
  events(): Recorded[]
  /** Whether its text contains `part`: cheap, and beside the event loop. */
  mentions(part: string): Promise<boolean>
}

/** A record, oldest block first. */
export type Searched = readonly SearchedBlock[]

export interface TraceQuery {
  /** One of the three: a trace, the trace of a call, or what the event of this number set off. */
  trace?: number | undefined
  rpc?: number | undefined
  seq?: number | undefined
  /** Also what was set off: traces that name one of these calls for their cause. */
  effects: boolean
  /** Lab time near which it happened, ms: where to look first. */
  nearMs?: number | undefined
  /** Calls and events at most, each. */
  limit: number
}

/** How long after its beginning something may still set others off, ms. */
const EFFECTS_MS = 60_000
/** How far around `nearMs` is looked first, ms. */
const NEAR_MS = 30_000
/** Blocks whose events are looked through for a trace without a call, where nobody says when it was. */
const QUIET_BLOCKS = 12
/** Calls looked at for the durations of traces of a kind, at most. */
const COMPARED_CALLS = 200_000

/** The calls and events of a trace, or all that something set off. Null when the record has none of it. */
export async function traceIn(blocks: Searched, query: TraceQuery): Promise<TraceView | null> {
  const origin = await originOf(blocks, query)
  if (origin === null) return null
  const { fromMs, members, follow } = origin
  const near = blocks.filter(({ bounds }) => bounds.toMs >= fromMs && bounds.fromMs <= fromMs + EFFECTS_MS)
  const rpcs = follow ? callsSetOff(near, members, fromMs) : callsOfTraces(near, members)
  const numbers = new Set(members)
  for (const { rpc, trace } of rpcs) numbers.add(rpc).add(trace)
  const events = near.flatMap((block) => block.events()).filter(({ by }) => isBy(numbers, by))
  const shown = rpcs.sort((a, b) => a.startedMs - b.startedMs || a.rpc - b.rpc).slice(0, query.limit)
  const kind = shown[0]?.kind ?? events[0]?.by?.kind ?? 'other'
  const more = rpcs.length > query.limit || events.length > query.limit
  return { kind, rpcs: shown, events: events.slice(0, query.limit), more, like: durationsOf(near, kind) }
}

interface Origin {
  fromMs: number
  /** Traces, or with `follow` also calls, from which on everything belongs to it. */
  members: Set<number>
  follow: boolean
}

async function originOf(blocks: Searched, query: TraceQuery): Promise<Origin | null> {
  const { trace, rpc, seq, effects } = query
  if (seq !== undefined) return originOfEvent(blocks, seq)
  const found = await (rpc !== undefined
    ? findCall(blocks, 'rpc', rpc, query)
    : findCall(blocks, 'trace', trace ?? 0, query))
  if (found === null) return trace === undefined ? null : originOfQuiet(blocks, trace, query)
  // Its first calls may have ended before the one that was found.
  const fromMs = found.startedMs - NEAR_MS
  if (rpc !== undefined && effects) return { fromMs, members: new Set([rpc]), follow: true }
  return { fromMs, members: new Set([found.trace]), follow: effects }
}

/** A trace without a call: a node did all of it by itself. */
function originOfQuiet(blocks: Searched, trace: number, { nearMs, effects }: TraceQuery): Origin | null {
  const some = nearMs === undefined ? blocks.slice(-QUIET_BLOCKS) : blocks.filter((block) => isNear(block, nearMs))
  for (const block of [...some].reverse()) {
    const event = block.events().find(({ by }) => by?.trace === trace)
    if (event !== undefined) return { fromMs: event.atMs - NEAR_MS, members: new Set([trace]), follow: effects }
  }
  return null
}

const isNear = ({ bounds }: SearchedBlock, nearMs: number): boolean =>
  bounds.toMs >= nearMs - NEAR_MS && bounds.fromMs <= nearMs + NEAR_MS

/** What an event set off: what its cause did after it; for the end of a node, what those did who found it dead. */
function originOfEvent(blocks: Searched, seq: number): Origin | null {
  const block = blocks.find(({ bounds }) => bounds.afterSeq < seq && seq <= bounds.lastSeq)
  if (block === undefined) return null
  const event = block.events().find((one) => one.seq === seq)
  if (event === undefined) return originOfCall(block, seq)
  const members = new Set<number>()
  if (event.by !== undefined) members.add(event.by.rpc === 0 ? event.by.trace : event.by.rpc)
  if (event.type === 'node-state' && isDown(event.after)) {
    for (const { bounds, events } of blocks) {
      if (bounds.lastSeq < seq || bounds.fromMs > event.atMs + EFFECTS_MS) continue
      for (const later of events())
        if (later.seq > seq && later.by !== undefined && losesNode(later, event.node)) members.add(later.by.trace)
    }
  }
  return { fromMs: event.atMs, members, follow: true }
}

/** Whether somebody found the node dead, or points to it no more. */
function losesNode(event: Recorded, node: Id): boolean {
  if (event.type === 'peer-dead') return event.peer === node
  if (event.type === 'predecessor-changed') return event.before === node
  return event.type === 'successors-changed' && event.before.includes(node) && !event.after.includes(node)
}

/** What the call did of which an event told. */
function originOfCall(block: SearchedBlock, seq: number): Origin | null {
  const columns = block.calls()
  const row = columns?.seq.indexOf(seq) ?? -1
  if (columns === null || row === -1) return null
  const { rpc, startedMs } = tracedRpcAt(columns, row)
  return { fromMs: startedMs, members: new Set([rpc]), follow: true }
}

const DOWN: readonly NodeState[] = ['crashed', 'left', 'failed', 'hung']

/** Whether a node in this state answers nobody. */
export const isDown = (state: NodeState): boolean => DOWN.includes(state)

function isBy(numbers: ReadonlySet<number>, by: Recorded['by']): boolean {
  return by !== undefined && (numbers.has(by.trace) || (by.rpc !== 0 && numbers.has(by.rpc)))
}

/** Looks through the whole record where it has to: half an hour of calls takes seconds, which the event loop does not have. */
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

function callsOfTraces(blocks: Searched, traces: ReadonlySet<number>): TracedRpc[] {
  const found: TracedRpc[] = []
  for (const columns of callsOf(blocks))
    for (let row = 0; row < columns.trace.length; row++)
      if (traces.has(columns.trace[row] as number)) found.push(tracedRpcAt(columns, row))
  return found
}

/** Calls that belong to `members`, or have one of these for their cause. A cause has a smaller number than its effects. */
function callsSetOff(blocks: Searched, members: Set<number>, fromMs: number): TracedRpc[] {
  const rows: { columns: RpcColumns; row: number; rpc: number }[] = []
  for (const columns of callsOf(blocks))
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
    // A trace that began because of one of them belongs to it with all its calls; the trace of the first one does not.
    if (isEffect && all.has(parent) && columns.hop[row] === 0) all.add(trace)
  }
  return found
}

function* callsOf(blocks: Searched): Iterable<RpcColumns> {
  for (const block of blocks) {
    const columns = block.calls()
    if (columns !== null) yield columns
  }
}

/** How long traces of a kind took around there, from the start of their first call to the end of their last. */
function durationsOf(blocks: Searched, kind: TraceKind): CallStatistics | null {
  const spans = new Map<number, { fromMs: number; toMs: number }>()
  let looked = 0
  for (const columns of callsOf(blocks)) {
    for (let row = 0; row < columns.trace.length && looked < COMPARED_CALLS; row++, looked++) {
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
  const tookMs = [...spans.values()].map(({ fromMs, toMs }) => toMs - fromMs).sort((a, b) => a - b)
  const at = (share: number): number => quantile(tookMs, share) as number
  return { kind, traces: tookMs.length, p50Ms: at(0.5), p90Ms: at(0.9), p99Ms: at(0.99) }
}

export interface HistoryQuery {
  /** One of the two. */
  node?: Id | undefined
  rpc?: number | undefined
  fromMs: number
  toMs: number
  limit: number
}

/** What happened to a node, or around a call, in [fromMs, toMs]: the last `limit` events and calls, oldest first. */
export function historyIn(blocks: Searched, query: HistoryQuery): History {
  const { node, rpc, fromMs, toMs, limit } = query
  const events: Recorded[][] = []
  const rpcs: TracedRpc[] = []
  const counts = { events: 0, rpcs: 0 }
  const isMeant = (event: Recorded): boolean =>
    event.atMs >= fromMs && event.atMs <= toMs && (node === undefined ? event.by?.rpc === rpc : concerns(event, node))
  for (const block of [...blocks].reverse()) {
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

/** Whether an event is about a node: its own, or one that names it. */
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
