/** The threads of the lab's own nodes: which of them has which node, and where the next one goes. */
import type { Id } from '../../../shared/ids'
import { LIVE_STATES, type NodeView } from '../../../shared/model'
import { DEAD_STATES, type HostBatch, type HostConnection } from '../protocol'
import type { PoolConfig } from './config'

/** A host of a pool: a thread with many nodes, or the process of one. */
export interface PoolHost {
  readonly host: Pick<HostConnection, 'call'>
  /** Stands before the names that it gives to messages in hand. */
  readonly prefix: string
  /** How far its times may be off from ours, ms. */
  readonly errorMs: number
  /** Until when it has told everything, lab time, ms. */
  reportedUntilMs: number
}

/** A thread with its place; another one takes the place of one that ended. */
export interface Thread extends PoolHost {
  readonly index: number
  host: HostConnection
  isUp: boolean
}

export const isThread = (member: PoolHost): member is Thread => 'index' in member

/** Names that each host gives by itself, as names of the pool. */
export function withPrefix(prefix: string, batch: HostBatch): HostBatch {
  const { held } = batch
  if (prefix === '' || held === undefined) return batch
  const added = held.added.map((one) => ({ ...one, held: `${prefix}${one.held}` }))
  return { ...batch, held: { added, gone: held.gone.map((name) => `${prefix}${name}`) } }
}

/** The batch of a process for the stream. How late it runs, and how many copies a key has, is said of the lab's threads. */
export function ofProcess(told: HostBatch): HostBatch {
  const { load, copies: _, copyNews: _news, copyShiftMs: _shiftMs, ...batch } = told
  return { ...batch, load: load && { bytes: load.bytes, requests: load.requests } }
}

export interface ThreadsDeps {
  readonly config: PoolConfig
  isSpread(): boolean
  beginSpread(): Promise<void>
  onBatch(thread: Thread, batch: HostBatch): void
  onExit(thread: Thread, reason: string): void
  /** The first thread, which writes the manifest, was replaced after it had exited. */
  onFirstRestarted(): void
}

export class Threads {
  readonly all: Thread[] = []
  /** The newest view of each node. */
  readonly views = new Map<Id, NodeView>()
  readonly #homes = new Map<Id, Thread>()
  /** Addresses of all nodes that there ever were. */
  readonly addresses = new Set<string>()
  readonly #deps: ThreadsDeps
  readonly #opening = new Map<number, Promise<Thread>>()

  constructor(deps: ThreadsDeps) {
    this.#deps = deps
  }

  get first(): HostConnection {
    return (this.all[0] as Thread).host
  }

  get up(): Thread[] {
    return this.all.filter(({ isUp }) => isUp)
  }

  /** The thread at a place, which is started if there is none. */
  async open(index: number): Promise<Thread> {
    const thread = this.all[index]
    if (thread?.isUp === true) return thread
    let opening = this.#opening.get(index)
    if (opening === undefined) {
      opening = this.#start(index).finally(() => this.#opening.delete(index))
      this.#opening.set(index, opening)
    }
    return opening
  }

  /** Starts more of them where `count` nodes to come ask for that. */
  async growFor(count: number): Promise<void> {
    const { settings, options } = this.#deps.config
    const threads = options.threadsFor(this.live().length + count, settings)
    if (threads <= 1 && !this.#deps.isSpread()) return
    await Promise.all(Array.from({ length: threads }, (_, index) => this.open(index)))
  }

  /** Connects a new thread at a place, which is not up yet. */
  connect(index: number): Thread {
    const { settings, inMemory, options } = this.#deps.config
    const host = options.connect({ settings, isExtra: index > 0, inMemory })
    const prefix = index === 0 ? '' : `${index}.`
    const thread: Thread = this.all[index] ?? {
      index,
      prefix,
      errorMs: 0,
      reportedUntilMs: -Infinity,
      isUp: false,
      host
    }
    thread.host = host
    this.all[index] = thread
    host.onBatch((batch) => {
      if (thread.host !== host) return
      this.update(thread, batch)
      this.#deps.onBatch(thread, batch)
    })
    host.onExit((reason) => {
      if (thread.host !== host) return
      thread.isUp = false
      this.#deps.onExit(thread, reason)
    })
    return thread
  }

  async #start(index: number): Promise<Thread> {
    const { config, isSpread, beginSpread, onFirstRestarted } = this.#deps
    if (!isSpread()) await beginSpread()
    const { settings } = config
    const thread = this.connect(index)
    const { host } = thread
    const { clock, faults, httpPorts } = config.latest
    const dead = this.at(thread)
    await host.call('feed', { threads: this.all.length })
    if (dead.length > 0) await host.call('recall', { nodes: dead })
    if (clock !== undefined) await host.call('clock', clock)
    if (faults !== undefined) await host.call('faults', faults)
    if (httpPorts !== undefined) await host.call('httpPorts', httpPorts)
    // They may have changed while the thread started.
    if (config.settings !== settings) await host.call('settings', { settings: config.settings })
    thread.isUp = true
    if (index === 0) onFirstRestarted()
    return thread
  }

  /** Resolves when none is about to start. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#opening.values())
  }

  /** Takes in where nodes are, and who is gone. */
  update(thread: Thread, { nodes, removed }: Pick<HostBatch, 'nodes' | 'removed'>): void {
    for (const id of removed) {
      if (this.#homes.get(id) !== thread) continue
      this.views.delete(id)
      this.#homes.delete(id)
    }
    for (const view of nodes) {
      this.views.set(view.id, view)
      this.#homes.set(view.id, thread)
      this.addresses.add(view.address)
    }
  }

  homeOf(node: Id): Thread | undefined {
    return this.#homes.get(node)
  }

  at(thread: Thread): NodeView[] {
    return [...this.views.values()].filter(({ id }) => this.#homes.get(id) === thread)
  }

  live(): NodeView[] {
    return [...this.views.values()].filter(({ state }) => LIVE_STATES.includes(state))
  }

  /** Threads in which a request can begin; the first one says why when there is none. */
  serving(): Thread[] {
    const found = new Set(
      [...this.views.values()].flatMap(({ id, state }) => (state === 'running' ? [this.#homes.get(id)] : []))
    )
    const serving = this.up.filter((thread) => found.has(thread))
    return serving.length > 0 ? serving : this.up.slice(0, 1)
  }

  /** How many nodes each of them has that are not dead. */
  sizes(): number[] {
    return this.all.map((thread) => this.at(thread).filter(({ state }) => !DEAD_STATES.includes(state)).length)
  }

  clear(): void {
    this.views.clear()
    this.#homes.clear()
    this.addresses.clear()
  }
}
