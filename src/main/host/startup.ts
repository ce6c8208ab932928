/**
 * Starts many nodes at once. A new ring of several nodes uses a static bootstrap (chord/ring/static-bootstrap.ts): all
 * nodes bind their servers, then all get their pointers, then each checks with its successor and serves. Threads that
 * share a ring take these steps in lockstep. Later nodes join normally, in waves.
 */
import type { Id } from '../../shared/ids'
import { DEFAULT_RPC_TIMEOUT_MS } from '../../shared/limits'
import type { ChordNode } from '../chord/node'
import type { ViewMember } from '../chord/replication/view'
import { StaticBootstrap } from '../chord/ring/static-bootstrap'
import { FolderFailure } from './data/data-folder'
import { failureOf, LabFailure } from './failure'
import type { NodeFactory } from './node-factory'
import type { NodeEntry } from './node-entry'
import { inParallel, spread } from '../util/parallel'
import type { FolderError, BootstrapStep, HostRequest, HostResponse } from './protocol'
import type { Reporter } from './reporter'
import type { NodeTable } from './node-table'
import type { EndTurn, CommandQueues } from './command-queue'

/**
 * The maximum number of concurrent joins. More nodes would wait for each other's replies until they suspected each
 * other.
 */
const WAVE = 64
/** How many servers are bound concurrently. */
const BINDS_AT_ONCE = 32
/**
 * How many founders per thread check their successors concurrently. Each opens connections, so more would only queue.
 */
const VERIFIED_AT_ONCE = 4
/** Multiplies the founders' RPC timeout during the bootstrap, when the CPU is busy starting all of them. */
const PATIENCE = 5

/** A node that has a server and an entry. Its queue stays locked until it is up. */
export interface StartingNode {
  row: NodeEntry
  endTurn: EndTurn
  /** Whether this start created the node's folder, and the errors found in it. */
  folder: { isNew: boolean; troubles: FolderError[] }
}

export interface StartupDeps {
  roster: NodeTable
  factory: NodeFactory
  reporter: Reporter
  /** Waits for any reset in progress. */
  begin(): Promise<CommandQueues>
  /** Whether the ring that these queues belong to has been reset. */
  isOver(turns: CommandQueues): boolean
  prepare(turns: CommandQueues, id: Id | null, port: number, machine?: string): Promise<StartingNode>
  /** Resolves when the node serves. `enter` replaces the normal join. */
  bringUp(row: NodeEntry, come?: (node: ChordNode) => Promise<void>): Promise<void>
  undo(coming: StartingNode): void
}

/** Whether a new ring of this size uses the static bootstrap. */
export function usesStaticBootstrap(count: number): boolean {
  return count > 1
}

export class Startup {
  readonly #deps: StartupDeps
  /** How many threads start nodes of this ring, including this one. */
  threads = 1
  /** Founders that have a server and are waiting for the others. */
  #founders: { turns: CommandQueues; coming: StartingNode[] } | null = null

  constructor(deps: StartupDeps) {
    this.#deps = deps
  }

  /**
   * Starts `count` nodes. The first ones get `ids`, and `ports` if those are free. Resolves when every node that came
   * up is serving.
   */
  async start(request: HostRequest<'start'>): Promise<HostResponse<'start'>> {
    const { count } = request
    const { roster, factory } = this.#deps
    const turns = await this.#deps.begin()
    const troubles: FolderError[] = []
    const up = await this.#telling(turns, count, async (came) => {
      const coming = await this.#prepareAll(turns, request, troubles)
      // A node with saved records cannot be a founder: they may be newer than its neighbours' records.
      const isFirst = roster.contacts(null).length === 0 && factory.data === null
      if (!isFirst || !usesStaticBootstrap(count)) return this.#join(turns, coming, came)
      this.#founders = { turns, coming }
      this.#place(this.#refsOf(coming))
      return this.#verify(came)
    })
    await turns.run.unlessOver(Promise.resolve())
    if (up.length === 0 && !troubles.some(({ code }) => code !== undefined))
      throw new LabFailure('unavailable', `no node came up: 0 of ${count}`)
    return { nodes: up, ...(troubles.length === 0 ? {} : { troubles }) }
  }

  /**
   * Runs one step of a bootstrap across threads. `bind` returns the founders that have a server, `verify` those that
   * serve.
   */
  async found(request: BootstrapStep): Promise<ViewMember[]> {
    if (request.step === 'bind') {
      const turns = await this.#deps.begin()
      const coming = await this.#prepareAll(turns, request)
      this.#founders = { turns, coming }
      return this.#refsOf(coming)
    }
    if (request.step === 'place') {
      this.#place(request.founders)
      return []
    }
    if (request.step === 'undo') {
      this.#founders?.coming.forEach(this.#deps.undo)
      this.#founders = null
      return []
    }
    const { turns, coming } = this.#founders ?? { turns: await this.#deps.begin(), coming: [] }
    const up = new Set(await this.#telling(turns, coming.length, (came) => this.#verify(came)))
    return this.#refsOf(coming.filter(({ row }) => up.has(row.id)))
  }

  /** Reports the progress of the start. `work` calls back for each node that comes up. */
  async #telling(turns: CommandQueues, count: number, work: (came: () => void) => Promise<Id[]>): Promise<Id[]> {
    const { reporter, isOver } = this.#deps
    let up = 0
    reporter.reportStarting({ total: count, up })
    try {
      return await work(() => {
        if (!isOver(turns)) reporter.reportStarting({ total: count, up: ++up })
      })
    } finally {
      if (!isOver(turns)) reporter.reportStarting(null)
    }
  }

  async #join(turns: CommandQueues, coming: readonly StartingNode[], came: () => void): Promise<Id[]> {
    const { roster, isOver } = this.#deps
    const up: Id[] = []
    const comes = (one: StartingNode): Promise<void> => this.#comeUp(one, up, came)
    const order = spread(coming)
    const first = roster.contacts(null).length === 0 ? order.shift() : undefined
    if (first !== undefined) await comes(first)
    // Each wave doubles the ring: every joining node has its own gap, and its neighbours' lists change once per wave.
    // This takes half as many messages as a steady trickle.
    while (order.length > 0 && !isOver(turns)) {
      const wave = Math.min(roster.liveIds().length + 1, Math.ceil(WAVE / this.threads))
      await Promise.all(order.splice(0, wave).map(comes))
    }
    return up
  }

  async #comeUp(
    { row, endTurn }: StartingNode,
    up: Id[],
    came: () => void,
    come?: (node: ChordNode) => Promise<void>
  ): Promise<void> {
    await this.#deps.bringUp(row, come).then(
      () => {
        up.push(row.id)
        came()
      },
      // The node's entry holds the error.
      () => undefined
    )
    endTurn()
  }

  #refsOf(coming: readonly StartingNode[]): ViewMember[] {
    return coming.flatMap(({ row: { ref, running } }) =>
      running === null ? [] : [{ ...ref, life: running.node.life }]
    )
  }

  /** Gives each local founder its pointers in the ring of all founders. */
  #place(founders: readonly ViewMember[]): void {
    const { space, settings } = this.#deps.factory
    const { successors, replicas = 1 } = settings
    const founding = new StaticBootstrap(founders, { space, successors, replicas })
    const coming = this.#founders?.coming ?? []
    this.#wait(coming, PATIENCE)
    for (const { row } of coming) row.running?.node.placeAsFounder(founding.pointersOf(row.id))
  }

  async #verify(came: () => void): Promise<Id[]> {
    const coming = this.#founders?.coming ?? []
    this.#founders = null
    const up: Id[] = []
    await inParallel(coming, VERIFIED_AT_ONCE, (one) => this.#comeUp(one, up, came, (node) => node.finishBootstrap()))
    this.#wait(coming, 1)
    return up
  }

  /** Sets the founders' RPC timeout to a multiple of the configured one. */
  #wait(coming: readonly StartingNode[], times: number): void {
    const { rpcTimeoutMs = DEFAULT_RPC_TIMEOUT_MS } = this.#deps.factory.settings
    for (const { row } of coming) row.running?.node.setRpcTimeout(times * rpcTimeoutMs)
  }

  /** Prepares all nodes or none, sorted by id. Nodes whose folder is unusable are left out. */
  async #prepareAll(
    turns: CommandQueues,
    { count, ids, ports = [], machines = {} }: HostRequest<'start'>,
    troubles: FolderError[] = []
  ): Promise<StartingNode[]> {
    const { prepare, undo } = this.#deps
    const coming: StartingNode[] = []
    let failed = false
    try {
      await inParallel(Array(count).keys(), BINDS_AT_ONCE, async (i) => {
        const [id, port] = [ids[i] ?? null, ports[i] ?? 0]
        const machine = id === null ? undefined : machines[id]
        const one = await prepare(turns, id, port, machine)
          .catch((cause: unknown) => {
            // Its port has been taken in the meantime.
            if (port === 0 || cause instanceof FolderFailure || failureOf(cause).code !== 'conflict') throw cause
            return prepare(turns, id, 0, machine)
          })
          .catch((cause: unknown) => {
            if (!(cause instanceof FolderFailure)) throw cause
            const { node, message: text, code } = cause
            troubles.push({ node, text, code, folder: node })
          })
        if (one === undefined) return
        troubles.push(...one.folder.troubles)
        // Roll back a node that was still being prepared when another one failed.
        if (failed) undo(one)
        else coming.push(one)
      })
    } catch (cause) {
      failed = true
      for (const one of coming) undo(one)
      throw cause
    }
    return coming.sort((a, b) => (a.row.id < b.row.id ? -1 : 1))
  }
}
