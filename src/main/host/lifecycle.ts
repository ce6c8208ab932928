/**
 * How nodes come and go: added, started together, crashed, left, restarted, hung, forgotten. What takes a while has its turn
 * in the node's queue (command-queue.ts) and looks at the row when its turn comes; what a crash or a reset cut short ends with it.
 */
import type { Id } from '../../shared/ids'
import type { LabSettings, NodeRef, NodeView } from '../../shared/model'
import { ChordError } from '../chord/errors'
import type { ChordNode } from '../chord/node'
import type { LeaveOptions } from '../chord/replication/decommission'
import type { RingServer } from '../rpc/server/server'
import { failureOf, LabFailure } from './failure'
import type { KeyIndex } from './keys/key-index'
import type { NodeFactory, PerNodeDeps } from './node-factory'
import type { ManifestNode } from './data/manifest'
import { NodeEntry } from './node-entry'
import { type DeadNode, DEAD_STATES, type HostResponse } from './protocol'
import type { Reporter } from './reporter'
import { notIn, type NodeTable } from './node-table'
import type { RunningNode } from './running-node'
import { type StartingNode, Startup } from './startup'
import { CommandQueues } from './command-queue'
import { withTimeout } from '../chord/timers'
import { REAL_TIMER } from './real-timer'

/** A leave gives up after this, and a joiner is no longer waited for, ms. */
const LEAVE_TIMEOUT_MS = 10_000
const READY_TIMEOUT_MS = 10_000
/** A node that comes back to a paused ring is waited for so long, ms. */
const PAUSED_BOUND_MS = 1000
/** How long a stopping node may finish its calls, and how long all of them together, ms. */
const CLOSE_BOUND_MS = 200
const STOP_ALL_BOUND_MS = 1200

export interface LifecycleDeps {
  roster: NodeTable
  factory: NodeFactory
  reporter: Reporter
  index: KeyIndex
  /** Lab time now, ms. */
  atMs: () => number
}

export class Lifecycle {
  readonly #deps: LifecycleDeps
  /** How many nodes come at once. */
  readonly starts: Startup
  #turns = new CommandQueues()
  /** Resolves when no reset is under way: what is asked for meanwhile concerns the ring after it. */
  #stopped: Promise<void> = Promise.resolve()
  /** Every node that has a server, whether a row still names it or not. */
  readonly #running = new Set<RunningNode>()

  constructor(deps: LifecycleDeps) {
    this.#deps = deps
    this.starts = new Startup({
      ...deps,
      begin: () => this.#stopped.then(() => this.#turns),
      isOver: (turns) => turns !== this.#turns,
      prepare: (turns, id, port, machine) => this.#prepare(turns, id, port, machine),
      bringUp: (row, come) => this.#bringUp(row, come),
      undo: (coming) => this.#undo(coming)
    })
  }

  /** Adds one node at `id`, or where its address hashes to. Resolves when it serves its range. */
  async add(id: Id | null, port: number): Promise<NodeView> {
    await this.#stopped
    const { row, endTurn } = await this.#prepare(this.#turns, id, port)
    await this.#bringUp(row).finally(endTurn)
    return this.#deps.reporter.view(row)
  }

  /** Ends a node at once, in the middle of whatever it does. */
  crash(id: Id): HostResponse<'crash'> {
    const { roster, reporter } = this.#deps
    const row = roster.row(id)
    const { running } = row
    if (running === null) throw notIn(row)
    const keysLost = this.#end(row, running, 'crashed', `node crashed while ${row.state}: ${id}`)
    reporter.enter(row, 'crashed')
    return { node: reporter.view(row), keysLost }
  }

  /** Resolves when the node has handed its range over and is gone, or could not and stays. */
  async leave(id: Id, options: LeaveOptions): Promise<HostResponse<'leave'>> {
    const { roster, reporter } = this.#deps
    await this.#stopped
    const turns = this.#turns
    return turns.during(id, async () => {
      const row = roster.row(id)
      const { running } = row
      if (row.state !== 'running' || running === null) throw notIn(row)
      const outcome = await running.lifetime.unlessOver(running.node.leave(LEAVE_TIMEOUT_MS, options))
      if (outcome.stays) {
        const unfinished = { reason: outcome.reason ?? 'nobody took its range', keys: outcome.keysAtRisk }
        return { node: reporter.view(row), keysHandedOver: outcome.handedOver, unfinished }
      }
      this.#count(row)
      row.captureView()
      void this.#note(row, 'left')
      await turns.run.unlessOver(running.close(CLOSE_BOUND_MS))
      this.#running.delete(running)
      reporter.enter(row, 'left', outcome.complete ? undefined : outcome.reason)
      return { node: reporter.view(row), keysHandedOver: outcome.handedOver }
    })
  }

  /** Starts a dead node again on its port, with its id and an empty memory. Resolves when it serves its range, or waits for a paused clock. */
  async restart(id: Id): Promise<NodeView> {
    const { roster, factory, reporter } = this.#deps
    await this.#stopped
    const turns = this.#turns
    return turns.during(id, async () => {
      const row = roster.row(id)
      if (!DEAD_STATES.includes(row.state)) throw notIn(row)
      const server = await turns.run
        .unlessOver(factory.bind(row.port), (late) => late.crash())
        .catch((cause: unknown) => {
          // The row shows why it is still down.
          row.reason = failureOf(cause).message
          reporter.touch(row)
          throw cause
        })
      await this.#install(turns, row, server).catch((cause: unknown) => {
        server.crash()
        throw cause
      })
      const up = this.#bringUp(row)
      // A paused ring repairs nothing: the node may find its dead self in its place until the clock runs again.
      await (factory.clock.paused ? withTimeout(REAL_TIMER, up, PAUSED_BOUND_MS) : up)
      return reporter.view(row)
    })
  }

  /** Puts a node on the list whose server somebody else has bound, and who brings it onto the ring. */
  adopt(server: RingServer, ref: NodeRef, own: PerNodeDeps): RunningNode {
    const row = new NodeEntry(ref, server.port, this.#deps.atMs())
    this.#insert(row)
    const running = this.#deps.factory.assemble(server, ref, own)
    this.#mount(row, running)
    return running
  }

  hang(id: Id): NodeView {
    const { roster, reporter } = this.#deps
    const row = roster.row(id)
    if (row.state !== 'running' && row.state !== 'joining') throw notIn(row)
    const running = roster.up(id)
    running.hang()
    running.records.hide()
    reporter.enter(row, 'hung')
    return reporter.view(row)
  }

  resume(id: Id): NodeView {
    const { roster, reporter } = this.#deps
    const row = roster.row(id)
    if (row.state !== 'hung') throw notIn(row)
    const running = roster.up(id)
    running.resume()
    running.records.show()
    reporter.enter(row, running.node.state === 'joining' ? 'joining' : 'running')
    return reporter.view(row)
  }

  /** Takes a dead node off the list, after whatever is under way with it. Resolves when its folder is free. */
  async forget(id: Id): Promise<void> {
    const { roster, factory } = this.#deps
    await this.#stopped
    return this.#turns.during(id, async () => {
      const row = roster.row(id)
      if (!DEAD_STATES.includes(row.state)) throw notIn(row)
      this.#takeOff(row)
      await factory.data?.released()
    })
  }

  /** Puts a node on the list that is not up. */
  recall(node: DeadNode): void {
    this.#insert(NodeEntry.dead(node))
  }

  /** Stops every node, takes all off the list, and takes new settings. Resolves when the folders of the nodes are free. */
  reset(settings: LabSettings, inMemory: boolean): Promise<void> {
    const { roster, factory, reporter, index } = this.#deps
    return this.stopAll('lab was reset', async () => {
      for (const row of [...roster.rows]) this.#takeOff(row)
      await factory.data?.released()
      factory.reset(settings, inMemory)
      index.clear(factory.space)
      reporter.reportStarting(null)
    })
  }

  /** Stops every node within a bound, then does `after`. Commands under way end with this reason, those that come wait. */
  stopAll(reason: string, after: () => Promise<void> | void = () => {}): Promise<void> {
    this.#turns.run.end(reason)
    const stopping = this.#stopped.then(async () => {
      this.#turns.run.end(reason)
      await this.#stopEach(reason)
      await after()
      this.#turns = new CommandQueues()
    })
    this.#stopped = stopping.catch(() => {})
    return stopping
  }

  /** The last one first. */
  async #stopEach(reason: string): Promise<void> {
    const { roster, reporter, index, factory } = this.#deps
    const running = [...this.#running].reverse()
    this.#running.clear()
    // Nobody is left to hold the keys, which is what was asked for and no loss.
    index.clear(factory.space)
    // None of them may take the others' end for a failure to repair.
    for (const one of running) one.halt(reason)
    const closing = running.map((one) => {
      const closed = one.close(CLOSE_BOUND_MS)
      factory.data?.release(one.id, closed)
      return closed
    })
    await withTimeout(REAL_TIMER, Promise.all(closing), STOP_ALL_BOUND_MS)
    // Whatever is still open would be read from while its thread ends, which Node does not survive.
    for (const one of running) one.breakOff()
    for (const row of roster.rows) {
      if (DEAD_STATES.includes(row.state)) continue
      row.captureView()
      reporter.enter(row, 'left')
    }
  }

  /** As it was before the start: what the node keeps from an earlier run is there for the next one. */
  #undo({ row, endTurn, folder }: StartingNode): void {
    if (row.running !== null) this.#end(row, row.running, null, `start was given up: ${row.id}`)
    if (this.#deps.roster.find(row.id) === row) this.#takeOff(row)
    if (folder.isNew) this.#deps.factory.data?.discard(row.id)
    endTurn()
  }

  /** A server for a new node, and its row. Its turn begins with the row and is ended by the caller. */
  async #prepare(turns: CommandQueues, id: Id | null, port: number, machine?: string): Promise<StartingNode> {
    const ofId = id === null ? undefined : await turns.begin(id)
    let server: RingServer | null = null
    let endTurn = ofId
    try {
      if (id !== null && this.#deps.roster.has(id)) throw new LabFailure('conflict', `duplicate id: ${id}`)
      server = await turns.run.unlessOver(this.#bind(id, port), (late) => late.crash())
      const ref = { id: id ?? this.#deps.factory.hash(server.address), address: server.address }
      endTurn ??= await turns.begin(ref.id)
      const row = new NodeEntry(ref, server.port, this.#deps.atMs())
      row.machine = machine
      this.#insert(row)
      const folder: StartingNode['folder'] = { isNew: false, troubles: [] }
      await this.#install(turns, row, server, folder).catch((cause: unknown) => {
        if (this.#deps.roster.find(row.id) === row) this.#takeOff(row)
        if (folder.isNew) this.#deps.factory.data?.discard(row.id)
        throw cause
      })
      return { row, endTurn, folder }
    } catch (cause) {
      server?.crash()
      endTurn?.()
      throw cause
    }
  }

  #bind(id: Id | null, port: number): Promise<RingServer> {
    const { factory, roster } = this.#deps
    if (port !== 0) return factory.bind(port)
    return factory.bindAny(
      (server) => roster.hasPort(server.port) || (id === null && roster.has(factory.hash(server.address)))
    )
  }

  #insert(row: NodeEntry): void {
    this.#deps.roster.insert(row)
    this.#deps.reporter.inserted(row)
  }

  #takeOff(row: NodeEntry): void {
    this.#deps.roster.remove(row)
    this.#deps.reporter.forgotten(row)
  }

  /** What the next run of the lab is to know of a node. */
  async #note({ ref, port, machine }: NodeEntry, state: ManifestNode['state']): Promise<void> {
    await this.#deps.factory.data?.note({ id: ref.id, address: ref.address, port, state, machine })
  }

  /** Takes a last look at what a node keeps on disk: its records leave the index with it. */
  #count(row: NodeEntry): void {
    if (row.savedKeys !== undefined) row.savedKeys = this.#deps.index.heldBy(row.id)
  }

  /** A node over its server and its records, which a disk brings in its own time. `folder` learns of what was found there. */
  async #install(
    turns: CommandQueues,
    row: NodeEntry,
    server: RingServer,
    folder?: StartingNode['folder']
  ): Promise<void> {
    const { factory } = this.#deps
    if (folder !== undefined) folder.isNew = (await factory.dataFolder())?.has(row.id) === false
    const opening = factory.storeOf(row.id, (text, place) =>
      folder?.troubles.push({ node: row.id, text, folder: place })
    )
    const store = await turns.run.unlessOver(opening, (late) => void late?.end())
    const { durableState: cells, machine } = row
    const running = factory.assemble(server, row.ref, {
      store,
      durableState: cells,
      credentials: server.credentials,
      machine
    })
    row.savedKeys = factory.data === null ? undefined : 0
    this.#running.add(running)
    this.#mount(row, running)
  }

  #mount(row: NodeEntry, running: RunningNode): void {
    row.running = running
    row.startedAtMs = this.#deps.atMs()
    row.beliefsChanged()
    this.#deps.reporter.enter(row, 'starting', undefined, row.state === 'starting' ? null : row.state)
  }

  /**
   * Gone at once; whoever waits for it hears the reason. The next run hears of it unless `state` is null. Returns how many keys
   * lost their newest write by that.
   */
  #end(row: NodeEntry, running: RunningNode, state: ManifestNode['state'] | null, reason: string): number {
    this.#count(row)
    row.captureView()
    this.#running.delete(running)
    const lost = running.crash(reason)
    if (state !== null) void this.#note(row, state)
    this.#deps.factory.data?.release(row.id, running.records.ended)
    return lost
  }

  /** Gets a bound node onto the ring and waits until it serves. On failure the row says why. */
  async #bringUp(row: NodeEntry, come = this.#joins): Promise<void> {
    const { reporter } = this.#deps
    const turns = this.#turns
    const { running } = row
    if (running === null) throw new LabFailure('cancelled', `node crashed while starting: ${row.id}`)
    try {
      // Nobody may be given a key by a node that the next run does not know.
      await running.lifetime.unlessOver(this.#note(row, 'up'))
      await running.lifetime.unlessOver(come(running.node))
      await running.lifetime.unlessOver(this.#serving(running))
    } catch (cause) {
      if (row.running !== running || turns !== this.#turns) throw cause
      const { code, message } = failureOf(cause)
      this.#end(row, running, 'failed', message)
      reporter.enter(row, 'failed', message)
      throw new LabFailure(code, message)
    }
  }

  /** By whoever is there; the first node begins the ring. */
  readonly #joins = async (node: ChordNode): Promise<void> => {
    const contacts = this.#deps.roster.contacts(node.self.id)
    if (contacts.length === 0) return node.bootstrap(this.#deps.factory.data !== null)
    for (;;) {
      try {
        return await node.join(contacts)
      } catch (cause) {
        if (ChordError.from(cause).code !== 'timeout' || !this.#deps.factory.clock.paused) throw cause
      }
    }
  }

  /** A paused ring moves no ranges, and a slow one takes its time: then the node stays `joining` for all to see. */
  async #serving(running: RunningNode): Promise<void> {
    const ready = running.node.ready()
    if (this.#deps.factory.clock.paused) return void ready.catch(() => undefined)
    await withTimeout(REAL_TIMER, ready, READY_TIMEOUT_MS)
  }
}
