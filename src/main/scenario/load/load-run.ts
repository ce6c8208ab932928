/**
 * A load generator: runs clients against a ring, measures throughput, latency and errors, and checks linearizability.
 */
import type { Accepted } from '../../../shared/api/contract'
import { KEY_PREFIX } from '../../../shared/model/load-names'
import type { LoadIncident, WorkloadView } from '../../../shared/model/load'
import { quantile } from '../../../shared/util/quantile'
import { SeededRandom } from '../../faults/seeded-random'
import type { Value } from '../../invariants/linearizability'
import { ClosedLoop } from './closed-loop'
import { History } from './history'
import { StaleReads } from './stale-reads'
import { verdictOf } from './verdict'

/** The limit on recorded operations, about 120 MB. A longer load is reported as not judged. */
const MAX_OPERATIONS = 1_000_000
/** How many recent latencies the percentiles cover, and the interval of progress reports. */
const MAX_LATENCIES = 2000
const PROGRESS_MS = 250
const HOT_SHARE = 0.5
const MAX_LABEL_CHARS = 16

/** The start of the keys of the load with this number. */
export const keyPrefixOf = (number: number): string => `${KEY_PREFIX}${number}:`

export type ClientOp = 'get' | 'put' | 'delete'

/** What the clients need from the ring under load, real or simulated. */
export interface LoadWorld {
  /** Monotonic time, ms. */
  now(): number
  /** The nodes' clock, for latencies. Default: `now`. */
  nodeNow?(): number
  pause(ms: number): Promise<void>
  /** Sends a request to `from`, or to any node; resolves to the value read or the error code. */
  request(from: string | null, op: ClientOp, key: string, value: string | null): Promise<ClientAnswer>
  /** The crashes and faults so far, in time order, with times since the start of the load. */
  incidents?(): readonly LoadIncident[]
}

export interface ClientAnswer {
  /** The error code; null on success. */
  readonly code: string | null
  readonly value: Value
}

export class LoadRun {
  readonly ended: Promise<void>
  readonly #world: LoadWorld
  readonly #options: Accepted<'load.start'>
  readonly #onProgress: (view: WorkloadView) => void
  readonly #random: SeededRandom
  readonly #prefix: string
  readonly #weights: number[]
  readonly #history = new History(MAX_OPERATIONS)
  readonly #clients = new ClosedLoop()
  readonly #staleness = new StaleReads()
  #staleReads = 0
  readonly #latencies: number[] = []
  readonly #errors: Record<string, number> = {}
  readonly #startMs: number
  readonly #startedAtMs: number
  #writes = 0
  #begun = 0
  #answered = 0
  #failed = 0
  #isOver = false
  #second: { atMs: number; ended: number; rate: number }
  #tookMs = 0
  #verdict: WorkloadView['verdict'] = null

  /** No key with the prefix of `number` may exist. `startedAtMs` stamps the views, and `options.from` holds ids. */
  constructor(
    world: LoadWorld,
    options: Accepted<'load.start'>,
    { number, startedAtMs }: { number: number; startedAtMs: number },
    onProgress: (view: WorkloadView) => void = () => undefined
  ) {
    this.#world = world
    this.#options = options
    this.#onProgress = onProgress
    this.#random = new SeededRandom(`${options.seed}/load`)
    this.#prefix = keyPrefixOf(number)
    this.#startedAtMs = startedAtMs
    this.#startMs = world.now()
    this.#second = { atMs: this.#startMs, ended: 0, rate: 0 }
    this.#weights = weightsOf(options)
    this.ended = this.#run(options.from ?? [])
  }

  /** Starts no more requests. */
  stop(): void {
    this.#clients.stop()
  }

  view(state: WorkloadView['state'] = 'running'): WorkloadView {
    const sorted = [...this.#latencies].sort((a, b) => a - b)
    const answered = this.#answered
    const failed = this.#failed
    const errors = this.#errors
    const staleReads = this.#staleReads
    const startedAtMs = this.#startedAtMs
    const verdict = this.#verdict
    const isOver = state !== 'running'
    const tookMs = isOver ? this.#tookMs : this.#world.now() - this.#startMs
    return {
      state,
      startedAtMs,
      tookMs,
      answered,
      failed,
      perSecond: isOver ? ((answered + failed) / Math.max(1, tookMs)) * 1000 : this.#second.rate,
      p50Ms: quantile(sorted, 0.5),
      p95Ms: quantile(sorted, 0.95),
      p99Ms: quantile(sorted, 0.99),
      errors: { ...errors },
      staleReads,
      ...(this.#options.mix.put === 0 && { withoutPuts: true }),
      verdict
    }
  }

  async #run(from: readonly string[]): Promise<void> {
    void this.#reportProgress()
    this.#clients.start(this.#options.inFlight, (client) => this.#step(client + 1, from))
    await this.#clients.ended()
    this.#isOver = true
    this.#tookMs = this.#world.now() - this.#startMs
    this.#onProgress(this.view('judging'))
    this.#verdict = await verdictOf(this.#history, this.#staleReads, this.#world.incidents?.() ?? [])
    this.#onProgress(this.view(this.#clients.isStopped ? 'stopped' : 'done'))
  }

  async #reportProgress(): Promise<void> {
    for (;;) {
      await this.#world.pause(PROGRESS_MS)
      if (this.#isOver) return
      this.#onProgress(this.view())
    }
  }

  /** Makes the next request when the rate allows it; false once the time is up. */
  async #step(client: number, from: readonly string[]): Promise<boolean> {
    const { forMs, ratePerSecond } = this.#options
    const world = this.#world
    if (world.now() - this.#startMs >= forMs) return false
    const n = this.#begun++
    if (ratePerSecond !== undefined) {
      const pauseMs = this.#startMs + (n * 1000) / ratePerSecond - world.now()
      if (world.now() + pauseMs > this.#startMs + forMs) return false
      if (pauseMs > 0) await world.pause(pauseMs)
    }
    if (!this.#clients.isStopped) await this.#request(client, from)
    return true
  }

  async #request(client: number, from: readonly string[]): Promise<void> {
    const key = `${this.#prefix}${this.#pickKey()}`
    const op = this.#pickOp()
    const start = from.length === 0 ? null : (from[Math.floor(this.#random.next() * from.length)] as string)
    const data = op === 'put' ? this.#valueOf(++this.#writes) : null
    const written = data === null ? null : String(this.#writes)
    const startMs = this.#world.now() - this.#startMs
    const isStale = op === 'get' ? this.#staleness.reads(key) : null
    const wrote = op === 'get' ? null : this.#staleness.writes(key, written, startMs)
    const end = this.#history.begin(key, startMs, client)
    const sentMs = this.#world.nodeNow?.() ?? startMs
    const { code, value } = await this.#world.request(start, op, key, data)
    const endMs = this.#world.now() - this.#startMs
    const read = op === 'get' ? this.#labelOf(value) : null
    this.#note((this.#world.nodeNow?.() ?? endMs) - sentMs, code)
    if (code === null) {
      wrote?.(endMs)
      if (isStale?.(read) === true) this.#staleReads++
    }
    end(op === 'get' ? 'read' : 'write', op === 'get' ? read : written, code === null ? endMs : null)
  }

  #note(tookMs: number, code: string | null): void {
    if (code === null) {
      this.#latencies[this.#answered++ % MAX_LATENCIES] = tookMs
    } else {
      this.#failed++
      this.#errors[code] = (this.#errors[code] ?? 0) + 1
    }
    const second = this.#second
    second.ended++
    const sinceMs = this.#world.now() - second.atMs
    if (sinceMs >= 1000) this.#second = { atMs: this.#world.now(), ended: 0, rate: (second.ended / sinceMs) * 1000 }
  }

  #valueOf(write: number): string {
    return `${write} `.padEnd(this.#options.valueBytes, '.')
  }

  /** The history holds a value's number instead of its up to 64 KiB. A damaged value gets a label that no write has. */
  #labelOf(value: Value): Value {
    if (value === null) return null
    const write = Number.parseInt(value, 10)
    return value === this.#valueOf(write) ? String(write) : `${value.slice(0, MAX_LABEL_CHARS)}…`
  }

  #pickOp(): ClientOp {
    const { get, put, delete: remove } = this.#options.mix
    const drawn = this.#random.next() * (get + put + remove)
    return drawn < get ? 'get' : drawn < get + put ? 'put' : 'delete'
  }

  #pickKey(): number {
    const { keys, distribution } = this.#options
    if (distribution === 'uniform') return Math.floor(this.#random.next() * keys)
    if (distribution === 'hot') return this.#random.chance(HOT_SHARE) ? 0 : Math.floor(this.#random.next() * keys)
    const drawn = this.#random.next() * (this.#weights.at(-1) ?? 0)
    let [low, high] = [0, this.#weights.length - 1]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#weights[middle] as number) > drawn) high = middle
      else low = middle + 1
    }
    return low
  }
}

/** Cumulative sums of 1/k, for sampling a Zipf distribution. */
function weightsOf({ distribution, keys }: Accepted<'load.start'>): number[] {
  if (distribution !== 'zipf') return []
  let sum = 0
  return Array.from({ length: keys }, (_, i) => (sum += 1 / (i + 1)))
}
