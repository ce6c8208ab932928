/**
 * How many nodes come at once. A ring that begins with several is founded by all of them together (chord/ring/static-bootstrap.ts):
 * first all have their servers, then all have their places, then each one asks its successor and serves. Threads that share
 * a ring take each of these steps together. Whoever comes later joins, many of them in waves.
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

/** Nodes that join at once, at most: more would only wait for each other's answers, until they take each other for dead. */
const WAVE = 64
/** Servers bound at once. */
const BINDS_AT_ONCE = 32
/** Founders of one thread that ask their successors at once: each opens connections, and more would wait for each other. */
const VERIFIED_AT_ONCE = 4
/** While they come, founders wait so many times as long for an answer: the processor has all of them to bring up. */
const PATIENCE = 5

/** A node with a server and a row, whose turn lasts until it has come up. */
export interface StartingNode {
  row: NodeEntry
  endTurn: EndTurn
  /** Where its records are: whether this start made it, and what was wrong there. */
  folder: { isNew: boolean; troubles: FolderError[] }
}

export interface StartupDeps {
  roster: NodeTable
  factory: NodeFactory
  reporter: Reporter
  /** Waits for a reset under way. */
  begin(): Promise<CommandQueues>
  /** Whether the ring of these turns has been reset. */
  isOver(turns: CommandQueues): boolean
  prepare(turns: CommandQueues, id: Id | null, port: number, machine?: string): Promise<StartingNode>
  /** Resolves when the node serves; `come` gets it onto the ring, where it does not join by whoever is there. */
  bringUp(row: NodeEntry, come?: (node: ChordNode) => Promise<void>): Promise<void>
  undo(coming: StartingNode): void
}

/** Whether a ring that begins with so many nodes is founded by all of them together. */
export function isFoundedTogether(count: number): boolean {
  return count > 1
}

export class Startup {
  readonly #deps: StartupDeps
  /** Threads that bring up nodes of one ring beside this one, itself included. */
  threads = 1
  /** Founders that have a server, and wait for the others. */
  #founders: { turns: CommandQueues; coming: StartingNode[] } | null = null

  constructor(deps: StartupDeps) {
    this.#deps = deps
  }

  /**
   * Starts nodes at once; `ids` are those of the first of them, and so are `ports`, where they are free. Resolves when all
   * that came up serve.
   */
  async start(request: HostRequest<'start'>): Promise<HostResponse<'start'>> {
    const { count } = request
    const { roster, factory } = this.#deps
    const turns = await this.#deps.begin()
    const troubles: FolderError[] = []
    const up = await this.#telling(turns, count, async (came) => {
      const coming = await this.#prepareAll(turns, request, troubles)
      // Whoever has records from before is no founder: they may be newer than those of its neighbours.
      const isFirst = roster.contacts(null).length === 0 && factory.data === null
      if (!isFirst || !isFoundedTogether(count)) return this.#join(turns, coming, came)
      this.#founders = { turns, coming }
      this.#place(this.#refsOf(coming))
      return this.#verify(came)
    })
    await turns.run.unlessOver(Promise.resolve())
    if (up.length === 0 && !troubles.some(({ code }) => code !== undefined))
      throw new LabFailure('unavailable', `no node came up: 0 of ${count}`)
    return { nodes: up, ...(troubles.length === 0 ? {} : { troubles }) }
  }

  /** One step of founding a ring together with other threads. Returns the founders with their servers, then those that serve. */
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

  /** Tells how far the start has come while `work` goes on, which says so of each node. */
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
    // In waves that double the ring: each joiner of a wave has a gap of its own, and its neighbours' lists change once
    // for all of the wave, which takes half the messages of a steady trickle.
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
      // The row of the node says what was wrong with it.
      () => undefined
    )
    endTurn()
  }

  #refsOf(coming: readonly StartingNode[]): ViewMember[] {
    return coming.flatMap(({ row: { ref, running } }) =>
      running === null ? [] : [{ ...ref, life: running.node.life }]
    )
  }

  /** Gives each founder that is here its place among all of them. */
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

  /** The founders wait so many times as long for an answer as the settings say. */
  #wait(coming: readonly StartingNode[], times: number): void {
    const { rpcTimeoutMs = DEFAULT_RPC_TIMEOUT_MS } = this.#deps.factory.settings
    for (const { row } of coming) row.running?.node.setRpcTimeout(times * rpcTimeoutMs)
  }

  /** All or none, in the order of their ids; but for those whose folder cannot be used, which are left out. */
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
            // Somebody else has its port meanwhile.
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
        // What was on its way when another one failed comes too late.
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
