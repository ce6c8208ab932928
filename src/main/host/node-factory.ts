/** Makes nodes: binds their servers, and puts them together over the settings, clock and faults that all of them share. */
import { isDeepStrictEqual } from 'node:util'
import { type Id, type IdSpace, idSpace } from '../../shared/ids'
import type { NodeEvent } from '../../shared/events'
import { DEFAULT_RPC_TIMEOUT_MS } from '../../shared/limits'
import type { LabSettings, NodeRef } from '../../shared/model'
import { ChordError } from '../chord/errors'
import type { ChordNode } from '../chord/node'
import { FaultTable } from '../faults/table'
import type { SystemClock } from './system-clock'
import type { CallTrace } from '../chord/tracing'
import { RingServer } from '../rpc/server/server'
import type { ManagedStore } from '../store/managed-store'
import type { FolderOptions } from '../store/recovery'
import { DataFolder } from './data/data-folder'
import { Enrollment } from './remote/enrollment'
import { failureOf, LabFailure } from './failure'
import { hasherOf, machineDigits } from '../rpc/wire/hash'
import type { HttpPorts, RingCredentials } from './protocol'
import type { KeyIndex } from './keys/key-index'
import { type NodeDeps, RunningNode } from './running-node'
import { processNumbers } from './trace-ids'
import { SecureRandom } from './secure-random'

/** Ports of the system that are tried until one belongs to no row. */
const PORTS_TRIED = 32

/** What a factory tells of its nodes. */
export interface NodeFactoryDeps {
  settings: LabSettings
  /** Tells the machines of this lab from those of others. */
  startedAt: number
  clock: SystemClock
  /** Where the nodes' stores tell what they hold. */
  index: KeyIndex
  emit: (event: NodeEvent, trace?: CallTrace) => void
  /** Bytes went from one node to another. */
  moved: (bytes: number) => void
  /** What the services of a node show is not what it was. */
  servicesChanged: (node: Id) => void
  /** Whether this host has, or had, a node at the address. */
  isOurs: (address: string) => boolean
  /** Folder in which nodes keep their records and the lab its list of them; null for memory. */
  dataDir?: string | null | undefined
  /** What opens those records, where they are encrypted. */
  passphrase?: string | undefined
  /** Another thread keeps that list. */
  isExtra?: boolean | undefined
  /** What is kept there waits; nodes to come are kept in memory. */
  inMemory?: boolean | undefined
  torusToken?: string | undefined
}

/** What one node has for itself. */
export type PerNodeDeps = Pick<NodeDeps, 'store' | 'durableState' | 'credentials' | 'hashedIds' | 'machine'>

export class NodeFactory {
  readonly clock: SystemClock
  readonly faults: FaultTable
  readonly #random = new SecureRandom()
  readonly #numbers = processNumbers(this.#random)
  readonly #deps: NodeFactoryDeps
  settings: LabSettings
  #circle: IdSpace
  #hasher: (text: string) => Id
  #opening: Promise<DataFolder> | null = null
  #folder: DataFolder | null = null
  #inMemory: boolean
  httpPorts: HttpPorts = { all: 0, own: [] }
  #shown: RingCredentials | undefined
  #enrollment: Enrollment | null = null

  constructor(deps: NodeFactoryDeps) {
    this.#deps = deps
    this.clock = deps.clock
    this.faults = new FaultTable(deps.clock)
    this.settings = deps.settings
    this.#inMemory = deps.inMemory === true
    this.#circle = idSpace(deps.settings.bits)
    this.#hasher = hasherOf(this.#circle)
  }

  get space(): IdSpace {
    return this.#circle
  }

  /** Where nodes are kept between runs, once it is open; null where they are not. */
  get data(): DataFolder | null {
    return this.#inMemory ? null : this.#folder
  }

  hash(text: string): Id {
    return this.#hasher(text)
  }

  /** Nodes to come are members of the ring of others, which asks for what the lab shows to it. */
  setRing(others: readonly NodeRef[], shown: RingCredentials | undefined): void {
    const nodes = others.map(({ address }) => address)
    if (shown === undefined) this.#enrollment = null
    else if (this.#enrollment !== null && isDeepStrictEqual(shown, this.#shown)) this.#enrollment.nodes = nodes
    else this.#enrollment = new Enrollment(nodes, shown)
    this.#shown = shown
  }

  /** Binds a server. Throws LabFailure `conflict` when the port is in use. */
  async bind(port: number): Promise<RingServer> {
    const seat = await this.#enrollment?.nextCredentials()
    try {
      return await RingServer.bind({ space: this.#circle, port, ...seat })
    } catch (cause) {
      if (cause instanceof LabFailure) throw cause
      const error = ChordError.from(cause)
      throw new LabFailure(error.code === 'refused' ? 'conflict' : failureOf(error).code, error.message)
    }
  }

  /**
   * Binds a server to a port that the system picks. It may pick that of a node that is down; that node keeps its port, for
   * it may be started again, and the system is asked for another one (`isTaken`).
   */
  async bindAny(isTaken: (server: RingServer) => boolean): Promise<RingServer> {
    const refused: RingServer[] = []
    try {
      while (refused.length < PORTS_TRIED) {
        const server = await this.bind(0)
        if (!isTaken(server)) return server
        // Held until another one is found, or the system would pick it again.
        refused.push(server)
      }
    } finally {
      for (const server of refused) server.crash()
    }
    throw new LabFailure('conflict', `no port that belongs to no node: ${PORTS_TRIED} tried`)
  }

  /** Where the nodes' records are kept between runs, or null. Opened when it is first asked for. Throws LabFailure. */
  async dataFolder(): Promise<DataFolder | null> {
    const { dataDir, isExtra } = this.#deps
    if (dataDir == null || this.#inMemory) return null
    if (this.#opening === null) {
      this.#opening = isExtra ? Promise.resolve(DataFolder.shared(dataDir)) : DataFolder.open(dataDir, this.settings)
      this.#opening.then(
        (opened) => (this.#folder = opened),
        // What is in the way now may be gone when it is asked for again.
        () => (this.#opening = null)
      )
    }
    return this.#opening
  }

  /** The records of a node from the run before; undefined where they are kept in memory. `onError`: what was wrong with them. */
  async storeOf(node: Id, onError: FolderOptions['onError']): Promise<ManagedStore | undefined> {
    const data = await this.dataFolder()
    return data?.storeOf(node, {
      onError: (text, folder) => {
        onError(text, folder)
        this.#deps.emit({ type: 'node-error', node, text })
      },
      passphrase: this.#deps.passphrase
    })
  }

  /** Puts a node together over its server and its records. */
  assemble(server: RingServer, self: NodeRef, own: PerNodeDeps): RunningNode {
    const { settings, clock, faults } = this
    const deps = this.#deps
    const space = this.#circle
    const hash = this.#hasher
    const random = this.#random
    const numbers = this.#numbers
    const { index, emit, moved, servicesChanged, torusToken, isOurs: isObserved } = deps
    const httpPortOf = (node: Id): number => this.httpPorts.own.find(([id]) => id === node)?.[1] ?? this.httpPorts.all
    const outside = { emit, moved, servicesChanged, isObserved, torusToken, httpPortOf }
    const shared = { space, hash, settings, clock, random, numbers, faults, index, ...outside }
    const machine = machineDigits(deps.startedAt, own.machine)
    return new RunningNode({ ...shared, ...own, machine }, server, self)
  }

  /** Lets go of the data folder. */
  async close(): Promise<void> {
    const data = await this.#opening?.catch(() => null)
    await data?.close()
  }

  /**
   * The periods of every node and the number of copies, of those `up` and of those to come. Returns whether that number holds:
   * plain nodes know nothing of several copies.
   */
  setPeriods(next: LabSettings, up: readonly ChordNode[]): boolean {
    const { stabilizeIntervalMs, rpcTimeoutMs = DEFAULT_RPC_TIMEOUT_MS, replicas = 1 } = next
    const before = this.settings
    const isKept = replicas === 1 || !up.some((node) => node.hasForeignNeighbour)
    const periods = { ...before, stabilizeIntervalMs, rpcTimeoutMs }
    this.settings = isKept ? { ...periods, replicas } : periods
    for (const node of up) {
      node.setRpcTimeout(rpcTimeoutMs)
      if (isKept) node.setCopies(replicas)
      if (before.stabilizeIntervalMs !== stabilizeIntervalMs) node.setPeriod(stabilizeIntervalMs)
    }
    return isKept
  }

  /** Another ring, with these settings and no fault. `inMemory`: what is kept on disk waits for the one after it. */
  reset(settings: LabSettings, inMemory: boolean): void {
    this.#inMemory = inMemory
    this.settings = settings
    this.#circle = idSpace(settings.bits)
    this.#hasher = hasherOf(this.#circle)
    this.data?.setSettings(settings)
    this.faults.clear()
    this.clock.setRate(1, false)
  }
}
