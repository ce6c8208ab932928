/**
 * RPCs in columns: one number a field and a call, where an object each would cost ten times the memory. The host fills
 * them, the record keeps them, and whoever wants a call as an event or as a row asks for it.
 */
import type { LabEvent, Recorded } from '../events'
import type { Id } from '../ids'
import { NO_RPC, TRACE_KINDS, type TraceKind, traceKindOf } from './trace'

type RpcEvent = Extract<LabEvent, { type: 'rpc' }>

/** What the caller knows of a call beside its event. Times in ms, NaN where nobody told; Lamport stamps are 0 then. */
export interface RpcTiming {
  /** Calls between the start of the trace and this one. */
  hop: number
  /** Lamport stamps of the caller: of the request and of the answer. */
  lamportSent: number
  lamportReceived: number
  /** From the start until the callee had the request. */
  thereMs: number
  /** How long the request waited there until it was worked on, and for how long that went on. */
  queueMs: number
  handlerMs: number
}

/** A call with all that is known of it. What is left of `tookMs` was on the wire. */
export interface TracedRpc extends Omit<RpcTiming, 'thereMs' | 'queueMs' | 'handlerMs'> {
  /**
   * Its number, the trace it belongs to, and the call during which it was made. For the first calls of a trace (`hop` 0) the
   * parent is the call, or the trace, that set the trace off: 0 for a timer or a person.
   */
  rpc: number
  parent: number
  trace: number
  kind: TraceKind
  from: Id
  to: Id
  method: string
  /** Lab time, ms. */
  startedMs: number
  tookMs: number
  ok: boolean
  error?: string
  /** As in `RpcTiming`; null where nobody told. */
  thereMs: number | null
  queueMs: number | null
  handlerMs: number | null
  /** Number of the event that told of the call, or 0 where none did. */
  seq: number
}

/** Calls in the order in which they ended. Times are lab time, ms. */
export interface RpcColumns {
  /** Number of the first row; the others follow without gaps. Rows are counted from 1 by each host. */
  first: number
  /** What the small numbers in `from`, `to`, `method` and `outcome` stand for; outcome 0 is an answer. */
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
  /** Number of the event that told of the call, or 0 where none did. */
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

/** The numeric columns with how to make them, in the order in which a file keeps them. */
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
/** Columns whose numbers mean the same in every block. */
const PLAIN_COLUMNS = RPC_COLUMN_NAMES.filter((name) => !['from', 'to', 'method', 'outcome'].includes(name))
/** Bytes of one call in columns. */
export const CALL_BYTES = Object.values(RPC_COLUMNS).reduce((sum, column) => sum + column.BYTES_PER_ELEMENT, 0)
const MOST_HOPS = 255

/** The call at `row` as the event that told of it; `seq` 0 where none did. */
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

/** The call at `row` with all that is known of it. Field by field: taking an event apart costs ten times as much. */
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

/** Takes calls in one at a time and gives them away as columns. */
export class RpcLog {
  #next = 1
  #count = 0
  #capacity = 256
  #columns = emptyColumns(this.#capacity)
  #nodes = new Names()
  #methods = new Names()
  #outcomes = new Names([''])

  /** Notes a call that ended at `atMs`. */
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

  /** What has gathered since the last time; undefined when nothing has. */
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

/** Texts as small numbers, in the order in which they were first seen. */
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
    // Many calls in a row are of one kind.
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

/** Several columns one behind the other, as one. Their numbers must follow on each other. */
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

/** The same calls in the order in which they ended. */
export function sortedColumns(columns: RpcColumns): RpcColumns {
  const { atMs } = columns
  const isSorted = atMs.every((ms, row) => row === 0 || (atMs[row - 1] as number) <= ms)
  if (isSorted) return columns
  const order = Array.from(atMs, (_, row) => row).sort((a, b) => (atMs[a] as number) - (atMs[b] as number))
  const sorted = emptyColumns(atMs.length)
  for (const name of RPC_COLUMN_NAMES) order.forEach((row, at) => (sorted[name][at] = columns[name][row] as number))
  return { ...columns, ...sorted }
}
