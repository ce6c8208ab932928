/**
 * The hosts of one ring as one host: the threads of the lab's own nodes, and the processes of nodes that have one of their own,
 * here or on other machines. Commands go to the host that has the node, or to all (commands.ts); batches become one stream with
 * the counts of the whole ring. While there is one thread alone, everything passes through as it is. A thread that ends takes its
 * own nodes with it.
 */
import type { Id } from '../../../shared/ids'
import { HOST_ENDED, LIVE_STATES, type LabSettings, type NodeView } from '../../../shared/model'
import { LabFailure } from '../failure'
import { checkOpenFiles } from '../data/open-files'
import {
  DEAD_STATES,
  type Handlers,
  type HostBatch,
  type HostConnection,
  type HostOp,
  type HostOptions,
  type HostRequest,
  type HostResponse,
  type Timed
} from '../protocol'
import type { NodeProgram } from '../remote/child-process'
import type { RemoteHost } from '../remote/remote-host'
import { poolCommands } from './commands'
import type { ReplicaChange } from '../keys/change-feed'
import { MergedStream } from './merged-stream'
import { Processes } from './processes'
import { ReceivedCalls } from './inbound-calls'
import { RingIndex } from './ring-index'
import { ManifestWriter } from './manifest-writer'
import { SplitTasks } from './split-tasks'
import { type PoolHost, named, ofProcess, type Thread, Threads } from './threads'
import { Totals } from './totals'

const SECOND_MS = 1000
/** Commands that come often, and change nothing that a batch has to tell before they are answered. */
const QUICK: ReadonlySet<HostOp> = new Set([
  ...(['request', 'ping', 'views', 'measured', 'rpcs', 'session', 'stake'] as const),
  ...(['keys', 'keyHistory', 'keyStretch', 'losses', 'records'] as const)
])

export interface HostPoolOptions extends Pick<HostOptions, 'settings' | 'startedAt'> {
  /** Starts a thread. */
  connect(options: Required<Pick<HostOptions, 'settings' | 'isExtra' | 'inMemory'>>): HostConnection
  /** How many threads a ring of so many nodes is to have. */
  threadsFor(nodes: number, settings: LabSettings): number
  /** Starts a node in a process of its own; without it there are threads alone. */
  readonly program: NodeProgram | undefined
  /** Whether nodes are kept between runs. */
  readonly keeps: boolean
  readonly inMemory: boolean
  atMs(): number
}

/** What is there once a ring has several threads, or a process of the lab: the index of all its keys, and the calls between them. */
interface Spread {
  readonly index: RingIndex
  readonly received: ReceivedCalls
  readonly ticker: NodeJS.Timeout
}

export class HostPool implements HostConnection {
  readonly options: HostPoolOptions
  readonly threads = new Threads(this)
  readonly processes = new Processes(this)
  readonly tasks = new SplitTasks()
  readonly notes = new ManifestWriter(() => (this.keeps && this.threads.all[0]?.isUp === true ? this.first : null))
  spread: Spread | null = null
  settings: LabSettings
  /** Whether what is kept on disk waits. */
  inMemory: boolean
  /** What holds for all hosts, those to come included. */
  known: { [O in 'clock' | 'faults' | 'httpPorts']?: HostRequest<O> } = {}
  readonly #handlers: Handlers = poolCommands(this)
  readonly #listeners: ((batch: HostBatch) => void)[] = []
  readonly #exitListeners: ((reason: string) => void)[] = []
  readonly #totals = new Totals()
  /** While there is more than one host. */
  #stream: MergedStream | null = null
  /** How far a start has come, by thread. */
  #coming = new Map<Thread, number>()
  #starting: HostBatch['starting'] = null
  /** Calls that were told of until now. */
  #calls = 0
  isClosed = false

  constructor(options: HostPoolOptions) {
    this.options = options
    this.settings = options.settings
    this.inMemory = options.inMemory
    this.threads.connect(0).isUp = true
  }

  /** Whether one thread is all there is. */
  get isAlone(): boolean {
    return this.spread === null && this.processes.isEmpty
  }

  /** Whether nodes to come are kept for the next run. */
  get keeps(): boolean {
    return this.options.keeps && !this.inMemory
  }

  /** Live nodes of all hosts, in order of ids. */
  get live(): NodeView[] {
    const nodes = this.#nodes.filter(({ state }) => LIVE_STATES.includes(state))
    return nodes.sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  /** All who answer at this moment, threads first. */
  get members(): PoolHost[] {
    return [...this.threads.up, ...this.processes.answering]
  }

  get first(): HostConnection {
    return (this.threads.all[0] as Thread).host
  }

  has(node: Id): boolean {
    return this.threads.views.has(node) || this.processes.byId.has(node)
  }

  /** Throws LabFailure for a node that nobody has. */
  homeOf(node: Id): PoolHost {
    const home = this.processes.byId.get(node) ?? this.threads.homeOf(node)
    if (home === undefined) throw new LabFailure('not-found', `unknown node: ${node}`)
    return home
  }

  async call<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    if (op === 'start') checkOpenFiles((request as HostRequest<'start'>).count, this.keeps)
    this.#learn(op, request)
    const isForProcess = op === 'attach' || (op === 'add' && (request as HostRequest<'add'>).process === true)
    const coming = isForProcess ? 0 : comingBy(op, request)
    if (coming > 0) await this.threads.growFor(coming)
    const handler = this.#handlers[op] as ((request: HostRequest<O>) => Promise<HostResponse<O>>) | undefined
    if (handler === undefined || (isForProcess ? this.options.program === undefined : this.isAlone)) {
      const answer = await this.first.call(op, request)
      if (op === 'reset' || op === 'settings') ({ settings: this.settings } = request as HostRequest<'reset'>)
      return answer
    }
    try {
      return await handler(request)
    } finally {
      if (!QUICK.has(op)) await this.caughtUp()
    }
  }

  onBatch(listener: (batch: HostBatch) => void): void {
    this.#listeners.push(listener)
  }

  onExit(listener: (reason: string) => void): void {
    this.#exitListeners.push(listener)
  }

  async close(): Promise<void> {
    if (this.keeps) await this.processes.handOver()
    this.isClosed = true
    this.notes.isPaused = true
    await this.threads.settled()
    await Promise.all([this.processes.end(), ...this.threads.up.map(({ host }) => host.close())])
    this.#endSpread()
  }

  /** Resolves when everything that happened until now has been told. */
  async caughtUp(): Promise<void> {
    await this.#stream?.caughtUp()
  }

  /** Tells a thread of the nodes beside its own, before it brings one up. */
  async introduce(thread: Thread): Promise<void> {
    const others = this.#nodes.filter(({ id }) => this.threads.homeOf(id) !== thread)
    const nodes = others.filter(({ state }) => state === 'running' || state === 'joining')
    const ports = others.filter(({ state }) => DEAD_STATES.includes(state)).map(({ port }) => port)
    const refs = nodes.map(({ id, address }) => ({ id, address }))
    await thread.host.call('others', { nodes: refs, ports, shown: this.processes.shown })
  }

  /** A start of `total` nodes is under way; null when it is over. */
  reportStarting(total: number | null): void {
    this.#coming = new Map()
    this.#starting = total === null ? null : { total, up: 0 }
    this.#tell(this.#nothing())
  }

  /** Back to one thread, without nodes. */
  async empty(request: HostRequest<'reset'>): Promise<void> {
    const first = await this.threads.open(0)
    const { up } = this.threads
    // That all nodes stop is no news for the next run.
    this.notes.isPaused = true
    try {
      await first.host.call('others', { nodes: [] })
      await Promise.all(up.map(({ host }) => host.call('reset', request)))
    } finally {
      this.notes.isPaused = this.isClosed
    }
    this.#endSpread()
    const others = up.filter((thread) => thread !== first)
    for (const other of others) other.isUp = false
    await Promise.all(others.map(({ host }) => host.close()))
    this.threads.clear()
    this.#totals.forget(this.threads)
    this.notes.clear()
    this.settings = request.settings
    await first.host.call('feed', { threads: 1 })
  }

  /** Takes in what a process of others told. */
  onAttachedBatch(host: RemoteHost, told: HostBatch): void {
    const batch = ofProcess(told)
    this.#totals.take(host, batch)
    this.#stream ??= this.#newStream()
    this.#pass(host, batch)
  }

  /** Takes in what a process of the lab told, whose keys the index follows. */
  onProcessBatch(host: RemoteHost, told: HostBatch): void {
    this.#passFed(host, ofProcess(told), this.spread?.index.applyProcessChanges(told, this.options.atMs()))
  }

  /** These processes are gone, with what they counted; `removed` are nodes that are off the list by that. */
  forget(hosts: readonly RemoteHost[], removed: Id[] = []): void {
    for (const host of hosts) {
      this.#totals.forget(host)
      if (removed.length > 0) this.#pass(host, { ...this.#nothing(), removed })
    }
    this.#endStream()
  }

  get #nodes(): NodeView[] {
    return [...this.threads.views.values(), ...this.processes.views]
  }

  #learn(op: HostOp, request: object): void {
    if (op === 'clock' || op === 'faults' || op === 'httpPorts') this.known = { ...this.known, [op]: request }
    if (op !== 'reset') return
    this.inMemory = (request as HostRequest<'reset'>).inMemory === true
    this.known = this.known.httpPorts === undefined ? {} : { httpPorts: this.known.httpPorts }
  }

  /** From now on there is an index of all keys. */
  async beginSpread(): Promise<void> {
    const { threads, options } = this
    const index = new RingIndex(this.settings, options.atMs(), {
      isOurs: (address) => threads.addresses.has(address),
      hasUnseenCopies: () => this.processes.holdUnseenCopies
    })
    const received = new ReceivedCalls((from, to) => {
      const [a, b] = [threads.homeOf(from), threads.homeOf(to)]
      return a !== undefined && b !== undefined && a !== b
    })
    this.spread = { index, received, ticker: setInterval(() => this.#tick(), SECOND_MS) }
    this.#stream ??= this.#newStream()
    await this.first.call('feed', { threads: 2 })
    await this.caughtUp()
    index.begin(options.atMs())
  }

  #endSpread(): void {
    if (this.spread === null) return
    clearInterval(this.spread.ticker)
    this.spread = null
    this.#endStream()
  }

  /** Where one thread is left, everything passes through as it is again. */
  #endStream(): void {
    if (this.spread !== null || this.processes.byId.size > 0) return
    this.#stream?.end()
    this.#stream = null
  }

  #newStream(): MergedStream {
    const { threads, processes, options } = this
    return new MergedStream({
      atMs: options.atMs,
      processes: () => processes.byId.size,
      // Changes of copies always stand in order.
      hostsToSync: (hasNews) => [
        ...(hasNews || this.spread !== null ? threads.up : []),
        ...(hasNews ? processes.answering : [])
      ],
      emit: (batch, news) => {
        this.spread?.index.take(news)
        this.#tell(batch)
      }
    })
  }

  /** Takes in what a thread told. */
  onThreadBatch(thread: Thread, { copyNews, ...batch }: HostBatch): void {
    const { spread, threads } = this
    threads.onBatch(thread, batch)
    this.notes.onBatch(thread, batch)
    if (spread === null) {
      this.#totals.take(threads, batch)
      this.#starting = batch.starting
      return this.#pass(thread, batch)
    }
    if (batch.starting !== null) this.#coming.set(thread, batch.starting.up)
    this.#passFed(thread, batch, spread.index.applyThreadChanges(copyNews))
  }

  /** The index of the ring tells of losses. */
  #passFed(member: PoolHost, batch: HostBatch, news?: readonly ReplicaChange[]): void {
    const events = batch.events.filter(({ type }) => type !== 'keys-lost' && type !== 'keys-found')
    this.#pass(member, { ...batch, events }, news)
  }

  #pass(member: PoolHost, told: HostBatch, news: readonly ReplicaChange[] = []): void {
    member.reportedUntilMs = told.atMs - member.errorMs
    const batch = this.tasks.onBatch(member, named(member.prefix, told))
    if (this.#stream === null) this.#tell(batch)
    else this.#stream.take(member, { batch, changes: news })
  }

  /** Completes a batch with what is true of the whole ring, and tells it. */
  #tell(told: HostBatch): void {
    // Threads that close take their keys with them one by one, which is no loss.
    if (this.isClosed && this.threads.up.length > 1) return
    const whole = this.spread === null ? { ...told } : this.#joined(told, this.spread)
    Object.assign(whole, this.#totals.changes(this.#nodes), { starting: this.#starting })
    if (whole.calls !== undefined) {
      // Numbered through, whoever told of them.
      whole.calls = { ...whole.calls, first: this.#calls + 1 }
      this.#calls += whole.calls.atMs.length
    }
    for (const listener of this.#listeners) listener(whole)
  }

  /** Adds what no thread knows of the others: who has which keys, calls from there, and how far a start has come. */
  #joined(batch: HostBatch, { index, received }: Spread): HostBatch {
    const { threads, settings } = this
    const starting = this.#starting
    if (batch.calls !== undefined) received.take(batch.calls)
    const { events, ...counts } = index.counts(settings, this.live.length, this.options.atMs())
    this.#totals.take(threads, counts)
    const up = [...this.#coming.values()].reduce((sum, one) => sum + one, 0)
    if (starting !== null) this.#starting = { ...starting, up: Math.max(starting.up, up) }
    return { ...batch, nodes: received.rating(batch.nodes, threads.views), events: [...batch.events, ...events] }
  }

  #tick(): void {
    if (this.spread === null) return
    const { received, index } = this.spread
    received.closeSecond()
    index.keys.sweep()
    if (index.keys.hasChanges) this.#tell(this.#nothing())
  }

  #nothing(): HostBatch {
    const none = { nodes: [], removed: [], events: [], tasks: [], droppedPulses: 0, rpcs: 0 }
    return { ...none, atMs: this.options.atMs(), losses: {}, starting: null }
  }

  /** A thread is gone, and its nodes with it. */
  ended(thread: Thread, reason: string): void {
    thread.isUp = false
    const { spread, threads, options } = this
    if (spread === null || threads.up.length === 0) {
      this.#endSpread()
      void this.processes.end()
      for (const listener of this.#exitListeners) listener(reason)
      return
    }
    const atMs = options.atMs()
    const why = `${HOST_ENDED}${reason}`
    if (thread.index === 0) {
      spread.index.firstKnows = false
      spread.index.keys.history.reason = why
    }
    const events: Timed[] = []
    const nodes = threads.at(thread).flatMap((node): NodeView[] => {
      const { id, address, state: before } = node
      if (DEAD_STATES.includes(before)) return []
      events.push({ type: 'node-state', node: id, address, before, after: 'crashed', reason: why, atMs })
      const none = { keys: 0, servedFrom: null, rpcPerSecond: 0 }
      return [{ ...node, ...none, state: 'crashed', reason: why, sinceMs: atMs }]
    })
    threads.onBatch(thread, { nodes, removed: [] })
    // What the thread told last comes first.
    void this.caughtUp().then(() => {
      const lost = nodes.reduce((sum, { id }) => sum + spread.index.ended(id, atMs), 0)
      const ids = nodes.map(({ id }) => id)
      events.push({ type: 'error', text: `${why}; ${nodes.length} nodes and ${lost} keys lost`, nodes: ids, atMs })
      this.#tell({ ...this.#nothing(), nodes, events, tasks: this.tasks.ended(thread, reason) })
    })
  }
}

/** How many nodes of threads a command brings. */
function comingBy(op: HostOp, request: object): number {
  if (op === 'start') return (request as HostRequest<'start'>).count
  return op === 'add' ? 1 : op === 'recall' ? (request as HostRequest<'recall'>).nodes.length : 0
}
