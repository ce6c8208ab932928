/** The threads of the lab's own nodes: which of them has which node, and where the next one goes. */
import type { Id } from '../../../shared/ids'
import { LIVE_STATES, type NodeView } from '../../../shared/model'
import { DEAD_STATES, type HostBatch, type HostConnection } from '../protocol'
import type { HostPool } from './host-pool'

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
export function named(prefix: string, batch: HostBatch): HostBatch {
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

export class Threads {
  readonly all: Thread[] = []
  /** The newest view of each node. */
  readonly views = new Map<Id, NodeView>()
  readonly #homes = new Map<Id, Thread>()
  /** Addresses of all nodes that there ever were. */
  readonly addresses = new Set<string>()
  readonly #pool: HostPool
  readonly #opening = new Map<number, Promise<Thread>>()

  constructor(pool: HostPool) {
    this.#pool = pool
  }

  get up(): Thread[] {
    return this.all.filter(({ isUp }) => isUp)
  }

  /** The thread at a place, which is started if there is none. */
  async open(place: number): Promise<Thread> {
    const thread = this.all[place]
    if (thread?.isUp === true) return thread
    let opening = this.#opening.get(place)
    if (opening === undefined) {
      opening = this.#start(place).finally(() => this.#opening.delete(place))
      this.#opening.set(place, opening)
    }
    return opening
  }

  /** Starts more of them where `count` nodes to come ask for that. */
  async growFor(count: number): Promise<void> {
    const { settings, spread, options } = this.#pool
    const threads = options.threadsFor(this.live().length + count, settings)
    if (threads <= 1 && spread === null) return
    await Promise.all(Array.from({ length: threads }, (_, place) => this.open(place)))
  }

  /** Connects a new thread at a place, which is not up yet. */
  connect(place: number): Thread {
    const pool = this.#pool
    const { settings, inMemory } = pool
    const host = pool.options.connect({ settings, isExtra: place > 0, inMemory })
    const prefix = place === 0 ? '' : `${place}.`
    const thread: Thread = this.all[place] ?? {
      index: place,
      prefix,
      errorMs: 0,
      reportedUntilMs: -Infinity,
      isUp: false,
      host
    }
    thread.host = host
    this.all[place] = thread
    host.onBatch((batch) => {
      if (thread.host === host) pool.onThreadBatch(thread, batch)
    })
    host.onExit((reason) => {
      if (thread.host === host) pool.ended(thread, reason)
    })
    return thread
  }

  async #start(place: number): Promise<Thread> {
    const pool = this.#pool
    if (pool.spread === null) await pool.beginSpread()
    const { settings } = pool
    const thread = this.connect(place)
    const { host } = thread
    const { clock, faults, httpPorts } = pool.known
    const dead = this.at(thread)
    await host.call('feed', { threads: this.all.length })
    if (dead.length > 0) await host.call('recall', { nodes: dead })
    if (clock !== undefined) await host.call('clock', clock)
    if (faults !== undefined) await host.call('faults', faults)
    if (httpPorts !== undefined) await host.call('httpPorts', httpPorts)
    // They may have changed while the thread started.
    if (pool.settings !== settings) await host.call('settings', { settings: pool.settings })
    thread.isUp = true
    // What it writes down for the next run begins anew.
    if (place === 0) pool.notes.clear()
    return thread
  }

  /** Resolves when none is about to start. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#opening.values())
  }

  /** Takes in where nodes are, and who is gone. */
  onBatch(thread: Thread, { nodes, removed }: Pick<HostBatch, 'nodes' | 'removed'>): void {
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
