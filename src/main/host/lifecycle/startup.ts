/**
 * Starts many nodes at once. A new ring of several nodes uses a static bootstrap (chord/ring/static-bootstrap.ts): all
 * nodes bind their servers, then all get their pointers, then each checks with its successor and serves. Threads that
 * share a ring take these steps in lockstep. Later nodes join normally, in waves.
 */
import type { Id } from '../../../shared/ring/ids'
import { DEFAULT_RPC_TIMEOUT_MS } from '../../../shared/ring/limits'
import type { ChordNode } from '../../chord/node'
import type { ViewMember } from '../../chord/replication/view'
import { StaticBootstrap } from '../../chord/ring/static-bootstrap'
import { failureOf, FolderFailure, LabFailure } from '../protocol/failure'
import { joinInWaves } from './join-waves'
import type { Platform } from '../platform/platform'
import type { NodeFactory } from '../nodes/node-factory'
import type { NodeEntry } from '../nodes/node-entry'
import { inParallel, spread } from '../../util/parallel'
import type { FolderError, BootstrapStep, HostRequest, HostResponse } from '../protocol/operations'
import type { Reporter } from '../reporting/reporter'
import type { NodeTable } from '../nodes/node-table'
import type { Unlock, CommandQueues } from './command-queue'
import { linkNeighbours, placeRecorded, type RecordedRing } from './recorded-ring'

/** The limit on concurrent joins. More nodes would wait for each other's replies until they suspected each other. */
const WAVE = 64
/** How many servers are bound concurrently. */
const BINDS_AT_ONCE = 32
/** How many nodes per thread check their successors at once. Each opens connections, so more would only queue. */
const VERIFIED_AT_ONCE = 4
/** Multiplies the initial members' RPC timeout during the bootstrap, when the CPU is busy starting all of them. */
const TIMEOUT_FACTOR = 5

/** A node that has a server and an entry. Its queue stays locked until it is up. */
export interface StartingNode {
  entry: NodeEntry
  unlock: Unlock
  /** Whether this start created the node's folder, and the errors found in it. */
  folder: { isNew: boolean; errors: FolderError[] }
}

export interface StartupDeps {
  platform: Platform
  nodeTable: NodeTable
  factory: NodeFactory
  reporter: Reporter
  /** Waits for any reset in progress. */
  begin(): Promise<CommandQueues>
  /** Whether the ring that these queues belong to has been reset. */
  isOver(queues: CommandQueues): boolean
  prepare(queues: CommandQueues, id: Id | null, port: number, machine?: string): Promise<StartingNode>
  /** Resolves when the node serves. `enter` replaces the normal join. */
  bringUp(entry: NodeEntry, enter?: (node: ChordNode) => Promise<void>): Promise<void>
  undo(starting: StartingNode): void
}

/** Whether a new ring of this size uses the static bootstrap. */
export function usesStaticBootstrap(count: number): boolean {
  return count > 1
}

export class Startup {
  readonly #deps: StartupDeps
  /** How many threads start nodes of this ring, including this one. */
  threads = 1
  /** Initial members that have a server and are waiting for the others. */
  #pendingBootstrap: { queues: CommandQueues; starting: StartingNode[] } | null = null

  constructor(deps: StartupDeps) {
    this.#deps = deps
  }

  /** Starts nodes; the first get `ids`, and `ports` if free. Resolves when all that came up are serving. */
  async start(request: HostRequest<'start'>): Promise<HostResponse<'start'>> {
    const { count } = request
    const { nodeTable, factory } = this.#deps
    const queues = await this.#deps.begin()
    if (request.reopens === true) factory.isReopening = true
    const errors: FolderError[] = []
    const up = await this.#withProgress(queues, count, async (onUp) => {
      const starting = await this.#prepareAll(queues, request, errors)
      // A node with saved records cannot be an initial member: they may be newer than its neighbours' records.
      const isFirst = nodeTable.contacts(null).length === 0 && factory.data === null
      if (!isFirst || !usesStaticBootstrap(count)) return this.#join(queues, starting, onUp)
      this.#pendingBootstrap = { queues, starting }
      this.#place(this.#refsOf(starting))
      return this.#verify(onUp)
    })
    await queues.run.unlessOver(Promise.resolve())
    if (up.length === 0 && !errors.some(({ code }) => code !== undefined))
      throw new LabFailure('unavailable', `no node came up: 0 of ${count}`, { reasonCode: 'none-up' })
    return { nodes: up, ...(errors.length === 0 ? {} : { folderErrors: errors }) }
  }

  /** Starts the nodes of a recorded moment. Does not wait for those that were still joining. */
  async resume(ring: RecordedRing): Promise<void> {
    const { nodeTable, platform, begin, prepare, bringUp } = this.#deps
    const queues = await begin()
    const starting: StartingNode[] = []
    for (const { id, port, machine } of ring.nodes) starting.push(await prepare(queues, id, port, machine))
    await linkNeighbours(nodeTable, ring, platform.timers)
    const joining = new Set(placeRecorded(nodeTable, ring))
    for (const { entry, unlock } of starting) {
      // On failure, the node's entry holds the error.
      if (joining.has(entry.id)) bringUp(entry).then(unlock, unlock)
      else unlock()
    }
  }

  /** Runs one step of a bootstrap across threads. `bind` returns the bound nodes, `verify` the serving ones. */
  async bootstrapStep(request: BootstrapStep): Promise<ViewMember[]> {
    if (request.step === 'bind') {
      const queues = await this.#deps.begin()
      const starting = await this.#prepareAll(queues, request)
      this.#pendingBootstrap = { queues, starting }
      return this.#refsOf(starting)
    }
    if (request.step === 'place') {
      this.#place(request.initialMembers)
      return []
    }
    if (request.step === 'undo') {
      this.#pendingBootstrap?.starting.forEach(this.#deps.undo)
      this.#pendingBootstrap = null
      return []
    }
    const { queues, starting } = this.#pendingBootstrap ?? { queues: await this.#deps.begin(), starting: [] }
    const up = new Set(await this.#withProgress(queues, starting.length, (onUp) => this.#verify(onUp)))
    return this.#refsOf(starting.filter(({ entry }) => up.has(entry.id)))
  }

  /** Reports the progress of the start. `work` calls back for each node that comes up. */
  async #withProgress(queues: CommandQueues, count: number, work: (onUp: () => void) => Promise<Id[]>): Promise<Id[]> {
    const { reporter, isOver } = this.#deps
    let up = 0
    reporter.reportStarting({ total: count, up })
    try {
      return await work(() => {
        if (!isOver(queues)) reporter.reportStarting({ total: count, up: ++up })
      })
    } finally {
      if (!isOver(queues)) reporter.reportStarting(null)
    }
  }

  async #join(queues: CommandQueues, starting: readonly StartingNode[], onUp: () => void): Promise<Id[]> {
    const { platform, factory, nodeTable, isOver } = this.#deps
    const up: Id[] = []
    const bringUp = (one: StartingNode): Promise<void> => this.#bringUp(one, up, onUp)
    const order = spread(starting)
    const first = nodeTable.contacts(null).length === 0 ? order.shift() : undefined
    if (first !== undefined) await bringUp(first)
    await joinInWaves(order, {
      timers: platform.timers,
      rpcTimeoutMs: factory.settings.rpcTimeoutMs ?? DEFAULT_RPC_TIMEOUT_MS,
      maxSize: Math.ceil(WAVE / this.threads),
      live: () => nodeTable.liveIds().length,
      isCancelled: () => isOver(queues),
      join: bringUp,
      isJoining: ({ entry }) => entry.state === 'joining' && !factory.clock.paused && !isOver(queues)
    })
    return up
  }

  async #bringUp(
    { entry, unlock }: StartingNode,
    up: Id[],
    onUp: () => void,
    enter?: (node: ChordNode) => Promise<void>
  ): Promise<void> {
    await this.#deps.bringUp(entry, enter).then(
      () => {
        up.push(entry.id)
        onUp()
      },
      // The node's entry holds the error.
      () => undefined
    )
    unlock()
  }

  #refsOf(starting: readonly StartingNode[]): ViewMember[] {
    return starting.flatMap(({ entry: { ref, running } }) =>
      running === null ? [] : [{ ...ref, life: running.node.life }]
    )
  }

  /** Gives each local initial member its pointers in the ring of all initial members. */
  #place(initialMembers: readonly ViewMember[]): void {
    const { space, settings } = this.#deps.factory
    const { successors, replicas = 1 } = settings
    const bootstrap = new StaticBootstrap(initialMembers, { space, successors, replicas })
    const starting = this.#pendingBootstrap?.starting ?? []
    this.#scaleTimeouts(starting, TIMEOUT_FACTOR)
    for (const { entry } of starting) entry.running?.node.placeAsInitialMember(bootstrap.pointersOf(entry.id))
  }

  async #verify(onUp: () => void): Promise<Id[]> {
    const starting = this.#pendingBootstrap?.starting ?? []
    this.#pendingBootstrap = null
    const up: Id[] = []
    await inParallel(starting, VERIFIED_AT_ONCE, (one) =>
      this.#bringUp(one, up, onUp, (node) => node.finishBootstrap())
    )
    this.#scaleTimeouts(starting, 1)
    return up
  }

  /** Sets the initial members' RPC timeout to a multiple of the configured one. */
  #scaleTimeouts(starting: readonly StartingNode[], times: number): void {
    const { rpcTimeoutMs = DEFAULT_RPC_TIMEOUT_MS } = this.#deps.factory.settings
    for (const { entry } of starting) entry.running?.node.setRpcTimeout(times * rpcTimeoutMs)
  }

  /** Prepares all nodes or none, sorted by id. Nodes whose folder is unusable are left out. */
  async #prepareAll(
    queues: CommandQueues,
    { count, ids, ports = [], machines = {} }: HostRequest<'start'>,
    errors: FolderError[] = []
  ): Promise<StartingNode[]> {
    const { prepare, undo } = this.#deps
    const starting: StartingNode[] = []
    let failed = false
    try {
      await inParallel(Array(count).keys(), BINDS_AT_ONCE, async (i) => {
        const [id, port] = [ids[i] ?? null, ports[i] ?? 0]
        const machine = id === null ? undefined : machines[id]
        const one = await prepare(queues, id, port, machine)
          .catch((cause: unknown) => {
            // Its port has been taken in the meantime.
            if (port === 0 || cause instanceof FolderFailure || failureOf(cause).code !== 'conflict') throw cause
            return prepare(queues, id, 0, machine)
          })
          .catch((cause: unknown) => {
            if (!(cause instanceof FolderFailure)) throw cause
            const { node, message: text, code } = cause
            errors.push({ node, text, code, folder: node })
          })
        if (one === undefined) return
        errors.push(...one.folder.errors)
        // Roll back a node that was still being prepared when another one failed.
        if (failed) undo(one)
        else starting.push(one)
      })
    } catch (cause) {
      failed = true
      for (const one of starting) undo(one)
      throw cause
    }
    return starting.sort((a, b) => (a.entry.id < b.entry.id ? -1 : 1))
  }
}
