/**
 * Columnar storage for RPCs; an object per call would take ten times the memory. The host fills the columns, the
 * recording retains them, and readers convert single rows to events or `TracedRpc`s.
 */
import type { LabEvent, Recorded } from '../model/events'
import type { Id } from '../ring/ids'
import { NO_RPC, TRACE_KINDS, traceKindOf } from '../model/trace'
import type { TracedRpc } from './types'

export type { TracedRpc }

type RpcEvent = Extract<LabEvent, { type: 'rpc' }>

/** What the caller knows about a call beyond its event. Unreported times are NaN, and unreported Lamport stamps 0. */
export interface RpcTiming {
  /** The number of calls between the start of the trace and this one. */
  hop: number
  /** The caller's Lamport timestamps for the request and the reply. */
  lamportSent: number
  lamportReceived: number
  /** Time from the start until the callee received the request. */
  thereMs: number
  /** Time in the callee's queue, and in its handler. */
  queueMs: number
  handlerMs: number
}

/** Calls in the order in which they ended. Times are lab time. */
export interface RpcColumns {
  /** The number of the first row; the others follow without gaps. Each host numbers its rows from 1. */
  first: number
  /** Dictionaries for the `from`, `to`, `method` and `outcome` columns. Outcome 0 is success. */
  nodes: Id[]
  methods: string[]
  outcomes: string[]
  atMs: Float64Array
  startedMs: Float64Array
  tookMs: Float64Array
  from: Uint16Array
  to: Uint16Array
  method: Uint8Array
  outcome: Uint8Array
  /** The event that reported the call, or 0 if none did. */
  seq: Uint32Array
  /** Numbers of the call, of its parent and of its trace, as in `TracedRpc`. */
  rpc: Float64Array
  parent: Float64Array
  trace: Float64Array
  /** Index in TRACE_KINDS. */
  kind: Uint8Array
  hop: Uint8Array
  lamportSent: Uint32Array
  lamportReceived: Uint32Array
  thereMs: Float32Array
  queueMs: Float32Array
  handlerMs: Float32Array
}

/** The numeric columns and their constructors, in file order. */
export const RPC_COLUMNS = {
  atMs: Float64Array,
  startedMs: Float64Array,
  tookMs: Float64Array,
  from: Uint16Array,
  to: Uint16Array,
  method: Uint8Array,
  outcome: Uint8Array,
  seq: Uint32Array,
  rpc: Float64Array,
  parent: Float64Array,
  trace: Float64Array,
  kind: Uint8Array,
  hop: Uint8Array,
  lamportSent: Uint32Array,
  lamportReceived: Uint32Array,
  thereMs: Float32Array,
  queueMs: Float32Array,
  handlerMs: Float32Array
} as const

export type RpcColumnName = keyof typeof RPC_COLUMNS
export const RPC_COLUMN_NAMES = Object.keys(RPC_COLUMNS) as RpcColumnName[]
/** Columns that need no dictionary, and so mean the same in every block. */
const PLAIN_COLUMNS = RPC_COLUMN_NAMES.filter((name) => !['from', 'to', 'method', 'outcome'].includes(name))
/** Bytes per row. */
export const CALL_BYTES = Object.values(RPC_COLUMNS).reduce((sum, column) => sum + column.BYTES_PER_ELEMENT, 0)
const MOST_HOPS = 255

/** The call at `row` as an event; `seq` is 0 if no event reported it. */
export function rpcEventAt(columns: RpcColumns, row: number): Recorded<RpcEvent> {
  const outcome = columns.outcomes[columns.outcome[row] as number] ?? ''
  return {
    type: 'rpc',
    rpc: columns.rpc[row] as number,
    trace: columns.trace[row] as number,
    parent: columns.parent[row] as number,
    kind: traceKindOf(columns.kind[row] as number),
    from: columns.nodes[columns.from[row] as number] as Id,
    to: columns.nodes[columns.to[row] as number] as Id,
    method: columns.methods[columns.method[row] as number] as string,
    startedMs: columns.startedMs[row] as number,
    tookMs: columns.tookMs[row] as number,
    ok: outcome === '',
    ...(outcome === '' ? {} : { error: outcome }),
    seq: columns.seq[row] as number,
    atMs: columns.atMs[row] as number
  }
}

/** The call at `row` in full. Built field by field, because destructuring an event costs ten times as much. */
export function tracedRpcAt(columns: RpcColumns, row: number): TracedRpc {
  const outcome = columns.outcomes[columns.outcome[row] as number] ?? ''
  const call: TracedRpc = {
    rpc: columns.rpc[row] as number,
    parent: columns.parent[row] as number,
    trace: columns.trace[row] as number,
    kind: traceKindOf(columns.kind[row] as number),
    from: columns.nodes[columns.from[row] as number] as Id,
    to: columns.nodes[columns.to[row] as number] as Id,
    method: columns.methods[columns.method[row] as number] as string,
    startedMs: columns.startedMs[row] as number,
    tookMs: columns.tookMs[row] as number,
    ok: outcome === '',
    seq: columns.seq[row] as number,
    hop: columns.hop[row] as number,
    lamportSent: columns.lamportSent[row] as number,
    lamportReceived: columns.lamportReceived[row] as number,
    thereMs: knownMs(columns.thereMs[row]),
    queueMs: knownMs(columns.queueMs[row]),
    handlerMs: knownMs(columns.handlerMs[row])
  }
  if (outcome !== '') call.error = outcome
  return call
}

const knownMs = (ms: number | undefined): number | null => (ms === undefined || Number.isNaN(ms) ? null : ms)

const UNTIMED: RpcTiming = {
  hop: 0,
  lamportSent: 0,
  lamportReceived: 0,
  thereMs: Number.NaN,
  queueMs: Number.NaN,
  handlerMs: Number.NaN
}

/** Collects calls one at a time and returns them as columns. */
export class RpcLog {
  #next = 1
  #count = 0
  #capacity = 256
  #columns = emptyColumns(this.#capacity)
  #nodes = new Names()
  #methods = new Names()
  #outcomes = new Names([''])

  /** Adds a call that ended at `atMs`. */
  add(event: RpcEvent, atMs: number, timing: RpcTiming = UNTIMED): void {
    if (this.#count === this.#capacity) this.#grow()
    const columns = this.#columns
    const row = this.#count
    columns.atMs[row] = atMs
    columns.startedMs[row] = event.startedMs
    columns.tookMs[row] = event.tookMs
    columns.from[row] = this.#nodes.numberOf(event.from)
    columns.to[row] = this.#nodes.numberOf(event.to)
    columns.method[row] = this.#methods.numberOf(event.method)
    columns.outcome[row] = event.ok ? 0 : this.#outcomes.numberOf(event.error ?? 'failed')
    columns.rpc[row] = event.rpc ?? NO_RPC
    columns.parent[row] = event.parent ?? NO_RPC
    columns.trace[row] = event.trace ?? NO_RPC
    columns.kind[row] = TRACE_KINDS.indexOf(event.kind ?? 'other')
    columns.hop[row] = Math.min(timing.hop, MOST_HOPS)
    columns.lamportSent[row] = timing.lamportSent
    columns.lamportReceived[row] = timing.lamportReceived
    columns.thereMs[row] = timing.thereMs
    columns.queueMs[row] = timing.queueMs
    columns.handlerMs[row] = timing.handlerMs
    this.#count++
  }

  /** Removes and returns the calls added since the last `take`; undefined if there are none. */
  take(): RpcColumns | undefined {
    if (this.#count === 0) return undefined
    const columns = this.#columns
    const count = this.#count
    const taken = {
      first: this.#next,
      nodes: this.#nodes.all,
      methods: this.#methods.all,
      outcomes: this.#outcomes.all,
      ...mapColumns((name) => columns[name].slice(0, count))
    }
    this.#next += count
    this.#count = 0
    this.#nodes = new Names()
    this.#methods = new Names()
    this.#outcomes = new Names([''])
    return taken
  }

  #grow(): void {
    this.#capacity *= 2
    const old = this.#columns
    this.#columns = emptyColumns(this.#capacity)
    for (const name of RPC_COLUMN_NAMES) this.#columns[name].set(old[name])
  }
}

/** A dictionary that numbers strings in order of first appearance. */
class Names {
  readonly all: string[]
  readonly #numbers: Map<string, number>
  #last: string | null = null
  #lastNumber = 0

  constructor(first: string[] = []) {
    this.all = first
    this.#numbers = new Map(first.map((name, i) => [name, i]))
  }

  numberOf(name: string): number {
    // Consecutive calls often repeat a name.
    if (name === this.#last) return this.#lastNumber
    let number = this.#numbers.get(name)
    if (number === undefined) {
      number = this.all.length
      this.all.push(name)
      this.#numbers.set(name, number)
    }
    this.#last = name
    this.#lastNumber = number
    return number
  }
}

type Columns = Pick<RpcColumns, RpcColumnName>

function mapColumns(make: (name: RpcColumnName) => RpcColumns[RpcColumnName]): Columns {
  return Object.fromEntries(RPC_COLUMN_NAMES.map((name) => [name, make(name)])) as unknown as Columns
}

function emptyColumns(length: number): Columns {
  return mapColumns((name) => new RPC_COLUMNS[name](length))
}

/** Concatenates blocks of columns. Their row numbers must be consecutive. */
export function joinColumns(parts: readonly RpcColumns[]): RpcColumns {
  const nodes = new Names()
  const methods = new Names()
  const outcomes = new Names([''])
  const count = parts.reduce((sum, part) => sum + part.atMs.length, 0)
  const columns = emptyColumns(count)
  let at = 0
  for (const part of parts) {
    for (const name of PLAIN_COLUMNS) columns[name].set(part[name], at)
    const node = part.nodes.map((one) => nodes.numberOf(one))
    const method = part.methods.map((one) => methods.numberOf(one))
    const outcome = part.outcomes.map((one) => outcomes.numberOf(one))
    for (let row = 0; row < part.atMs.length; row++, at++) {
      columns.from[at] = node[part.from[row] as number] as number
      columns.to[at] = node[part.to[row] as number] as number
      columns.method[at] = method[part.method[row] as number] as number
      columns.outcome[at] = outcome[part.outcome[row] as number] as number
    }
  }
  return { first: parts[0]?.first ?? 1, nodes: nodes.all, methods: methods.all, outcomes: outcomes.all, ...columns }
}

/** Sorts the calls by end time. */
export function sortedColumns(columns: RpcColumns): RpcColumns {
  const { atMs } = columns
  const isSorted = atMs.every((ms, row) => row === 0 || (atMs[row - 1] as number) <= ms)
  if (isSorted) return columns
  const order = Array.from(atMs, (_, row) => row).sort((a, b) => (atMs[a] as number) - (atMs[b] as number))
  const sorted = emptyColumns(atMs.length)
  for (const name of RPC_COLUMN_NAMES) order.forEach((row, at) => (sorted[name][at] = columns[name][row] as number))
  return { ...columns, ...sorted }
}
