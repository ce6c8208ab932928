/** Groups the window's call events into traces, each with its first call, duration and nodes. Pure. */
import type { Recorded } from '../../../shared/model/events'
import { callOnNodeClock, type NodeClock, nodeMsBetween, nodeTimeAt } from '../../../shared/model/node-clock'
import type { Id } from '../../../shared/ring/ids'
import type { LookupView } from '../../../shared/model/types'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'

export type RpcEvent = Extract<Recorded, { type: 'rpc' }>

export interface TraceRow {
  trace: number
  kind: string
  /** A request's operation, or else the method of the first call. */
  method: string
  /** The caller of the first call. */
  from: Id
  /** In lab time. The duration is on the nodes' clock. */
  startedMs: number
  tookMs: number
  calls: number
  failed: number
  nodes: number
}

/** An empty field matches all traces. */
export interface TraceFilter {
  kind: string
  method: string
  node: string
}

const MAX_TRACES = 200

export const isCall = (event: Recorded): event is RpcEvent =>
  event.type === 'rpc' && event.trace !== undefined && event.trace !== 0

/** The traces that the calls belong to, newest first. `requests` name the operations of their traces. */
export function tracesOf(
  clock: NodeClock,
  events: readonly Recorded[],
  filter: TraceFilter,
  requests: readonly LookupView[] = []
): TraceRow[] {
  const byTrace = new Map<number, RpcEvent[]>()
  for (const event of events) {
    if (!isCall(event)) continue
    const calls = byTrace.get(event.trace ?? 0)
    if (calls === undefined) byTrace.set(event.trace ?? 0, [event])
    else calls.push(event)
  }
  const requestOf = new Map(requests.map((request) => [request.trace, request]))
  const rows = [...byTrace].flatMap(([trace, calls]) => {
    const request = requestOf.get(trace)
    const operation = request?.op ?? operationOf(calls)
    if (!fits(calls, operation, filter)) return []
    const row = rowOf(clock, trace, calls, operation)
    // A request also takes time without any call, as when it waits for a takeover.
    return [{ ...row, tookMs: request?.tookMs ?? row.tookMs }]
  })
  return rows.sort((a, b) => b.startedMs - a.startedMs || b.trace - a.trace).slice(0, MAX_TRACES)
}

/** The operation of a request that the log lacks, such as a load's. A put and a delete both call `write`. */
function operationOf(calls: readonly RpcEvent[]): string | null {
  if (calls[0]?.kind !== 'request') return null
  const methods = calls.map(({ method }) => method)
  return methods.includes('write') ? 'write' : methods.includes('read') ? 'get' : null
}

/** The last call of a trace that appears in the events. */
export interface TraceEnd {
  trace: number
  seq: number
  atMs: number
}

/** Background traffic that runs even in an idle ring. Stepping skips these traces. */
const ROUTINE: ReadonlySet<string | undefined> = new Set(['maintenance', 'fingers', 'probe', 'lease', 'strays'])

/** The nearest non-routine trace that ended before (−1) or after (1) event `seq`, if the events contain one. */
export function nextTrace(events: readonly Recorded[], seq: number, steps: -1 | 1): TraceEnd | undefined {
  const ends = new Map<number, TraceEnd>()
  for (const event of events)
    if (isCall(event) && !ROUTINE.has(event.kind))
      ends.set(event.trace ?? 0, { trace: event.trace ?? 0, seq: event.seq, atMs: event.atMs })
  const there = [...ends.values()].filter((end) => (end.seq - seq) * steps > 0)
  return there.sort((a, b) => (a.seq - b.seq) * steps)[0]
}

function fits(calls: readonly RpcEvent[], operation: string | null, { kind, method, node }: TraceFilter): boolean {
  if (kind !== '' && calls[0]?.kind !== kind) return false
  if (method !== '' && method !== operation && !calls.some((call) => call.method === method)) return false
  return node === '' || calls.some(({ from, to }) => from.startsWith(node) || to.startsWith(node))
}

function rowOf(clock: NodeClock, trace: number, calls: readonly RpcEvent[], operation: string | null): TraceRow {
  const [first] = [...calls].sort((a, b) => a.startedMs - b.startedMs) as [RpcEvent]
  const endMs = Math.max(...calls.map(({ startedMs, tookMs }) => startedMs + tookMs))
  return {
    trace,
    kind: first.kind ?? 'other',
    method: operation ?? first.method,
    from: first.from,
    startedMs: first.startedMs,
    tookMs: nodeMsBetween(clock, first.startedMs, endMs),
    calls: calls.length,
    failed: calls.filter(({ ok }) => !ok).length,
    nodes: new Set(calls.flatMap(({ from, to }) => [from, to])).size
  }
}

const UNKNOWN = { hop: 0, lamportSent: 0, lamportReceived: 0, thereMs: null, queueMs: null, handlerMs: null }

/** The calls of a trace from the events alone, without the fields that only the recording has. */
export function callsOf(events: readonly Recorded[], trace: number): TracedRpc[] {
  return events
    .filter(isCall)
    .filter((event) => event.trace === trace)
    .map(({ rpc = 0, parent = 0, kind = 'other', from, to, method, startedMs, tookMs, ok, error, seq }) => ({
      ...{ rpc, parent, trace, kind, from, to, method, startedMs, tookMs, ok, seq },
      ...(error === undefined ? {} : { error }),
      ...UNKNOWN
    }))
    .sort((a, b) => a.startedMs - b.startedMs || a.rpc - b.rpc)
}

/** A trace on the nodes' clock: its calls, and the rows of its waterfall. */
export function drawnTrace(
  clock: NodeClock,
  recorded: readonly TracedRpc[],
  request: LookupView | undefined
): Record<'calls' | 'rows', readonly TracedRpc[]> {
  const calls = recorded.map((call) => callOnNodeClock(clock, call))
  // A request's duration is on the nodes' clock already.
  return { calls, rows: underRequest(calls, request && { ...request, atMs: nodeTimeAt(clock, request.atMs) }) }
}

/**
 * Nests the calls under a root span for their request. The work of the receiving node becomes the root's handler time,
 * so that the first step has timings too. Without a request, the calls are returned unchanged.
 */
function underRequest(calls: readonly TracedRpc[], request: LookupView | undefined): readonly TracedRpc[] {
  if (request?.trace === undefined) return calls
  const { trace, origin, op, atMs: startedMs, tookMs, ok, result } = request
  const root: TracedRpc = {
    ...{ rpc: trace, parent: 0, trace, kind: 'request', from: origin, to: origin, method: op, startedMs, tookMs, ok },
    ...(ok ? {} : { error: result }),
    ...{ hop: 0, lamportSent: 0, lamportReceived: 0, thereMs: 0, queueMs: 0, handlerMs: tookMs, seq: 0 }
  }
  return [root, ...calls.map((call) => (call.parent === 0 ? { ...call, parent: trace } : call))]
}
