/** Counters and histograms fed by the event stream and by the calls between nodes. */
import type { Metric } from 'prom-client'
import type { LabEvent, RecordCause } from '../../../shared/model/events'
import { DEAD_STATES, type LookupView, type NodeState } from '../../../shared/model/types'
import type { RpcColumns } from '../../../shared/recording/rpc-columns'
import { counter, Counts, histogram, Histograms } from './tally'

const SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5]
const LONG_SECONDS = [0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60]
const HOPS = [0, 1, 2, 3, 4, 5, 6, 8, 10, 15, 20]

/** Labels for RPC outcomes, using gRPC's names where they exist. Other outcomes are upper-cased. */
const CODES: Readonly<Record<string, string>> = {
  '': 'OK',
  unavailable: 'UNAVAILABLE',
  timeout: 'DEADLINE_EXCEEDED',
  cancelled: 'CANCELLED',
  full: 'FULL',
  invalid: 'INVALID_ARGUMENT',
  refused: 'FAILED_PRECONDITION',
  'off-ring': 'ABORTED',
  internal: 'INTERNAL'
}

const STARTING: ReadonlySet<NodeState> = new Set(['starting', 'joining'])

/**
 * All possible labels. Prometheus treats a series' first sample as its baseline, so a series that starts at three
 * failures shows no increase. Every series is therefore created at 0.
 */
const RESULTS = {
  put: ['stored', 'failed'],
  get: ['found', 'not_found', 'failed'],
  delete: ['deleted', 'not_found', 'failed'],
  lookup: ['found', 'failed']
} as const satisfies Record<LookupView['op'], readonly string[]>
const OPS = Object.keys(RESULTS) as LookupView['op'][]
const TRANSFER_CAUSES = ['join', 'leave', 'repair'] as const satisfies readonly TransferEvent['cause'][]
const CHANGES = ['joined', 'left', 'crashed', 'hung', 'failed']
const WRITE_CAUSES = [
  'put',
  'delete',
  'hand-off',
  'forward',
  'copy',
  'restore'
] as const satisfies readonly RecordCause[]
const DROP_CAUSES = ['handed-off', 'expired', 'collected'] as const satisfies readonly DropCause[]

type TransferEvent = Extract<LabEvent, { type: 'transfer' }>
type DropCause = Extract<LabEvent, { type: 'record-dropped' }>['cause']

export class Counters {
  readonly #rpcs = new Histograms(SECONDS)
  /** The methods seen so far. */
  readonly #methods = new Set<string>()
  readonly #requests = new Histograms(SECONDS)
  readonly #hops = new Histograms(HOPS)
  readonly #timeouts = new Counts()
  readonly #transfers = new Histograms(LONG_SECONDS)
  /** The latest event of each hand-off in progress. */
  readonly #moving = new Map<string, TransferEvent>()
  readonly #moved = new Counts()
  readonly #nodeChanges = new Counts()
  readonly #written = new Counts()
  readonly #dropped = new Counts()
  readonly #droppedEvents = new Counts()
  readonly #refused = new Counts()

  constructor() {
    for (const op of OPS) {
      for (const result of RESULTS[op]) this.#requests.row({ op, result })
      this.#hops.row({ op })
      this.#timeouts.add({ op }, 0)
    }
    for (const cause of TRANSFER_CAUSES) {
      for (const outcome of ['done', 'failed']) this.#transfers.row({ cause, outcome })
      this.#moved.add({ cause }, 0)
    }
    for (const change of CHANGES) this.#nodeChanges.add({ change }, 0)
    for (const cause of WRITE_CAUSES) for (const kind of ['value', 'tombstone']) this.#written.add({ cause, kind }, 0)
    for (const cause of DROP_CAUSES) this.#dropped.add({ cause }, 0)
    this.#droppedEvents.add({}, 0)
    this.#refused.add({}, 0)
  }

  /** Counts every call of a batch. */
  calls({ methods, outcomes, method, outcome, tookMs }: RpcColumns): void {
    const rpcs = this.#rpcs
    const rows: (ReturnType<Histograms['row']> | undefined)[] = []
    for (let i = 0; i < tookMs.length; i++) {
      const m = method[i] as number
      const o = outcome[i] as number
      // Look up each (method, outcome) pair only once per batch.
      const row = (rows[m * outcomes.length + o] ??= this.#rpcRow(methods[m] ?? '', outcomes[o] ?? ''))
      rpcs.observe(row, (tookMs[i] as number) / 1000)
    }
  }

  /** Counts one call; `outcome` is empty for success. */
  call(method: string, outcome: string, tookMs: number): void {
    this.#rpcs.observe(this.#rpcRow(method, outcome), tookMs / 1000)
  }

  /** The first call of a method creates the series for all of its outcomes. */
  #rpcRow(method: string, outcome: string): ReturnType<Histograms['row']> {
    if (!this.#methods.has(method)) for (const code of Object.values(CODES)) this.#rpcs.row({ method, code })
    this.#methods.add(method)
    return this.#rpcs.row({ method, code: codeOf(outcome) })
  }

  /** Counts events that a busy stream dropped. */
  countDropped(events: number): void {
    if (events > 0) this.#droppedEvents.add({}, events)
  }

  onEvent(event: LabEvent): void {
    switch (event.type) {
      case 'lookup': {
        const { op, ok, result, hops, timeouts, tookMs } = event.lookup
        const labels = { op, result: ok ? result.replaceAll(' ', '_') : 'failed' }
        this.#requests.observe(this.#requests.row(labels), tookMs / 1000)
        if (ok) this.#hops.observe(this.#hops.row({ op }), hops)
        this.#timeouts.add({ op }, timeouts)
        return
      }
      case 'transfer':
        if (event.phase === 'confirmed' || event.phase === 'failed') this.#endTransfer(event)
        else this.#moving.set(event.transfer, event)
        return
      case 'node-state':
        if (event.after === 'running' && (event.before === null || STARTING.has(event.before)))
          this.#nodeChanges.add({ change: 'joined' })
        if (event.after === 'crashed' || event.after === 'left' || event.after === 'hung' || event.after === 'failed')
          this.#nodeChanges.add({ change: event.after })
        // A sender that is gone cannot report the failure.
        if (DEAD_STATES.includes(event.after))
          for (const last of this.#moving.values()) if (last.from === event.node) this.#endTransfer(last)
        return
      case 'call-refused':
        this.#refused.add({}, event.count)
        return
      case 'record-written':
        this.#written.add({ cause: event.cause, kind: event.deleted ? 'tombstone' : 'value' })
        return
      case 'record-dropped':
        this.#dropped.add({ cause: event.cause })
    }
  }

  #endTransfer({ transfer, cause, phase, tookMs, moved }: TransferEvent): void {
    const outcome = phase === 'confirmed' || phase === 'committed' ? 'done' : 'failed'
    this.#moving.delete(transfer)
    this.#transfers.observe(this.#transfers.row({ cause, outcome }), tookMs / 1000)
    this.#moved.add({ cause }, moved)
  }

  families(): Metric[] {
    const total = (name: string, help: string, labelNames: string[], counts: Counts): Metric =>
      counter(name, help, labelNames, () => counts.samples())
    return [
      histogram('torus_rpc_duration_seconds', 'Calls between nodes by method and gRPC code.', this.#rpcs),
      histogram('torus_request_duration_seconds', 'Single key requests by operation and result.', this.#requests),
      histogram('torus_lookup_hops', 'Forward hops of successful requests.', this.#hops),
      total('torus_lookup_timeouts_total', 'Hops of requests that got no answer.', ['op'], this.#timeouts),
      histogram('torus_transfer_duration_seconds', 'Hand-offs of ranges by cause and outcome.', this.#transfers),
      total('torus_transfer_keys_total', 'Keys moved by finished hand-offs.', ['cause'], this.#moved),
      total(
        'torus_node_changes_total',
        'Nodes that joined, left, crashed, hung or failed.',
        ['change'],
        this.#nodeChanges
      ),
      total('torus_records_written_total', 'Reported record writes on nodes.', ['cause', 'kind'], this.#written),
      total('torus_records_dropped_total', 'Reported record removals on nodes.', ['cause'], this.#dropped),
      total('torus_calls_refused_total', 'Calls and connections refused for their credentials.', [], this.#refused),
      total('torus_events_dropped_total', 'Traffic events dropped from a busy stream.', [], this.#droppedEvents)
    ]
  }
}

function codeOf(outcome: string): string {
  return CODES[outcome] ?? outcome.toUpperCase().replaceAll('-', '_')
}
