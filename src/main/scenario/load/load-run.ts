/** Clients that load the ring, and what they saw: throughput, latency, errors, and whether their histories can be explained. */
import type { Accepted } from '../../../shared/api/contract'
import type { WorkloadView } from '../../../shared/api/load'
import { quantile } from '../../../shared/util/quantile'
import { SeededRandom } from '../../faults/seeded-random'
import { judge, type Operation, type Value } from '../../invariants/linearizability'
import { StaleReads } from './stale-reads'

/** Operations that are kept for judging, of one key and of all. */
const MAX_OPERATIONS_OF_KEY = 400
const MAX_OPERATIONS = 20_000
/** States of one search: what is more concurrent than that is said to be undecided. */
const MAX_STATES = 5000
/** Latencies that percentiles are of, and how often the view is told. */
const KEPT_LATENCIES = 2000
const TELL_MS = 250
const HOT_SHARE = 0.5
const MAX_SAMPLE = 5

export type ClientOp = 'get' | 'put' | 'delete'

/** What clients need of the ring that they load: of real nodes, or of the simulator's. */
export interface LoadWorld {
  /** Monotonic time, ms. */
  now(): number
  pause(ms: number): Promise<void>
  /** Asks `from`, or any node; resolves to what was read, or to why it failed. */
  request(from: string | null, op: ClientOp, key: string, value: string | null): Promise<ClientAnswer>
}

export interface ClientAnswer {
  /** The code of a failure; null for none. */
  readonly code: string | null
  readonly value: Value
}

interface History {
  readonly operations: Operation[]
  /** From here on nothing was kept: what began later is unknown to the judge. */
  untilMs: number
}

export class LoadRun {
  readonly ended: Promise<void>
  readonly #world: LoadWorld
  readonly #options: Accepted<'load.start'>
  readonly #tell: (view: WorkloadView) => void
  readonly #random: SeededRandom
  readonly #prefix: string
  readonly #weights: number[]
  readonly #histories = new Map<string, History>()
  readonly #freshness = new StaleReads()
  #staleReads = 0
  readonly #latencies: number[] = []
  readonly #errors: Record<string, number> = {}
  readonly #startMs: number
  readonly #startedAtMs: number
  #operations = 0
  #writes = 0
  #begun = 0
  #answered = 0
  #failed = 0
  #isStopped = false
  #isOver = false
  #second: { atMs: number; ended: number; rate: number }
  #tookMs = 0
  #verdict: WorkloadView['verdict'] = null

  /** `number` keeps the keys of two loads apart; `startedAtMs` is what views are stamped by. `from` of the options are ids. */
  constructor(
    world: LoadWorld,
    options: Accepted<'load.start'>,
    { number, startedAtMs }: { number: number; startedAtMs: number },
    tell: (view: WorkloadView) => void = () => undefined
  ) {
    this.#world = world
    this.#options = options
    this.#tell = tell
    this.#random = new SeededRandom(`${options.seed}/load`)
    this.#prefix = `load:${number}:`
    this.#startedAtMs = startedAtMs
    this.#startMs = world.now()
    this.#second = { atMs: this.#startMs, ended: 0, rate: 0 }
    this.#weights = weightsOf(options)
    this.ended = this.#run(options.from ?? [])
  }

  /** No request begins any more. */
  stop(): void {
    this.#isStopped = true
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
      verdict
    }
  }

  async #run(from: readonly string[]): Promise<void> {
    void this.#keepTelling()
    const clients = Array.from({ length: this.#options.inFlight }, () => this.#client(from))
    await Promise.all(clients)
    this.#isOver = true
    this.#tookMs = this.#world.now() - this.#startMs
    this.#tell(this.view('judging'))
    await this.#judge()
    this.#tell(this.view(this.#isStopped ? 'stopped' : 'done'))
  }

  async #keepTelling(): Promise<void> {
    for (;;) {
      await this.#world.pause(TELL_MS)
      if (this.#isOver) return
      this.#tell(this.view())
    }
  }

  async #client(from: readonly string[]): Promise<void> {
    const { forMs, ratePerSecond } = this.#options
    const world = this.#world
    while (!this.#isStopped && world.now() - this.#startMs < forMs) {
      const n = this.#begun++
      if (ratePerSecond !== undefined) {
        const pauseMs = this.#startMs + (n * 1000) / ratePerSecond - world.now()
        if (world.now() + pauseMs > this.#startMs + forMs) return
        if (pauseMs > 0) await world.pause(pauseMs)
      }
      await this.#request(from)
    }
  }

  async #request(from: readonly string[]): Promise<void> {
    const key = `${this.#prefix}${this.#pickKey()}`
    const op = this.#pickOp()
    const start = from.length === 0 ? null : (from[Math.floor(this.#random.next() * from.length)] as string)
    const data = op === 'put' ? `${++this.#writes} `.padEnd(this.#options.valueBytes, '.') : null
    const startMs = this.#world.now()
    const isStale = op === 'get' ? this.#freshness.reads(key) : null
    const wrote = op === 'get' ? null : this.#freshness.writes(key, data, startMs)
    const isKept = this.#keeps(key, startMs)
    const { code, value: read } = await this.#world.request(start, op, key, data)
    const endMs = this.#world.now()
    this.#note(endMs - startMs, code)
    if (code === null) {
      wrote?.(endMs)
      if (isStale?.(read) === true) this.#staleReads++
    }
    if (!isKept) return
    const operations = this.#histories.get(key)?.operations
    // A write that failed may have taken effect, or may yet.
    if (op !== 'get') operations?.push({ kind: 'write', value: data, startMs, endMs: code === null ? endMs : Infinity })
    else if (code === null) operations?.push({ kind: 'read', value: read, startMs, endMs })
  }

  /** Whether an operation that begins now is kept; the first that is not ends the history of its key. */
  #keeps(key: string, startMs: number): boolean {
    let history = this.#histories.get(key)
    if (history === undefined) this.#histories.set(key, (history = { operations: [], untilMs: Infinity }))
    if (history.untilMs !== Infinity) return false
    if (this.#operations < MAX_OPERATIONS && history.operations.length < MAX_OPERATIONS_OF_KEY) {
      this.#operations++
      return true
    }
    history.untilMs = startMs
    return false
  }

  #note(tookMs: number, code: string | null): void {
    if (code === null) {
      this.#latencies[this.#answered++ % KEPT_LATENCIES] = tookMs
    } else {
      this.#failed++
      this.#errors[code] = (this.#errors[code] ?? 0) + 1
    }
    const second = this.#second
    second.ended++
    const sinceMs = this.#world.now() - second.atMs
    if (sinceMs >= 1000) this.#second = { atMs: this.#world.now(), ended: 0, rate: (second.ended / sinceMs) * 1000 }
  }

  async #judge(): Promise<void> {
    const verdict = { keys: 0, operations: 0, wrongReads: 0, undecidedKeys: 0, sample: [] as string[] }
    let judgedReads = 0
    for (const [key, history] of this.#histories) {
      const operations = judged(history)
      // What nobody answered is known to the search, and proves nothing.
      const answered = operations.filter(({ endMs }) => endMs !== Infinity)
      if (answered.length === 0) continue
      const { violations, undecided } = judge(operations, null, MAX_STATES)
      verdict.keys++
      verdict.operations += answered.length
      if (!undecided) judgedReads += answered.filter(({ kind }) => kind === 'read').length
      verdict.wrongReads += violations.length
      if (undecided) verdict.undecidedKeys++
      if (violations.length > 0 && verdict.sample.length < MAX_SAMPLE) verdict.sample.push(key)
      // Others have their turn between two keys.
      await this.#world.pause(0)
    }
    // Only a read can be wrong: without one every history has an order.
    this.#verdict = judgedReads + verdict.wrongReads === 0 ? null : verdict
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

/** Running sums of 1/k, for draws by Zipf's law. */
function weightsOf({ distribution, keys }: Accepted<'load.start'>): number[] {
  if (distribution !== 'zipf') return []
  let sum = 0
  return Array.from({ length: keys }, (_, i) => (sum += 1 / (i + 1)))
}

/** What the judge may know: what began, and for reads ended, before anything was left out. */
function judged({ operations, untilMs }: History): Operation[] {
  return operations
    .filter(({ kind, startMs, endMs }) => startMs < untilMs && (kind === 'write' || endMs < untilMs))
    .map((one) => (one.endMs < untilMs ? one : { ...one, endMs: Infinity }))
    .sort((a, b) => a.startMs - b.startMs)
}
