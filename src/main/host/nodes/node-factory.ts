/** Creates nodes: binds their servers and assembles them with the settings, clock and faults that they share. */
import type { RaftView } from '../../../shared/model/services/raft'
import { type Id, type IdSpace, idSpace } from '../../../shared/ring/ids'
import type { NodeEvent } from '../../../shared/model/events'
import { DEFAULT_RPC_TIMEOUT_MS } from '../../../shared/ring/limits'
import type { LabSettings, NodeRef } from '../../../shared/model/types'
import { withVariant } from '../../../shared/ring/ring-variant'
import { slowRpcTimeoutMs } from '../../../shared/model/slow-motion'
import { ChordError } from '../../chord/errors'
import { savedViewOf } from '../../chord/services/raft/status'
import type { ChordNode } from '../../chord/node'
import { FaultTable } from '../../faults/table'
import type { SystemClock } from '../time/system-clock'
import type { CallTrace, Numbers } from '../../chord/tracing'
import type { NodeServer } from '../../rpc/link/network'
import type { ManagedStore } from '../../store/managed-store'
import type { FolderOptions } from '../../store/recovery'
import type { DataFolder } from '../data/data-folder'
import type { Enrollment } from '../platform/enrollment'
import { failureOf, LabFailure } from '../protocol/failure'
import { hasherOf, machineDigits } from '../../rpc/wire/hash'
import type { HttpPorts, RingCredentials } from '../protocol/operations'
import { HostRing } from './host-ring'
import type { KeyIndex } from '../keys/key-index'
import { type NodeDeps, RunningNode } from './running-node'
import { processNumbers } from './trace-ids'
import type { Platform } from '../platform/platform'
import { reasonCodeOf } from '../../../shared/model/reasons'

/** How many system-assigned ports to try before giving up on finding one that no listed node has. */
const PORTS_TRIED = 32

export interface NodeFactoryDeps {
  platform: Platform
  settings: LabSettings
  /** Distinguishes this lab's machines from those of other labs. */
  startedAt: number
  clock: SystemClock
  /** The index that the nodes' stores report to. */
  index: KeyIndex
  emit: (event: NodeEvent, trace?: CallTrace) => void
  /** Counts bytes sent between nodes. */
  moved: (bytes: number) => void
  /** The view of a node's services has changed. */
  servicesChanged: (node: Id) => void
  reachabilityChanged?: (node: Id) => void
  restingSinceMs?: (peers: readonly Id[]) => number | null
  /** Whether this host has, or had, a node at the address. */
  isOurs: (address: string) => boolean
  /** The folder for the nodes' records and the manifest; null to use memory. */
  dataDir?: string | null | undefined
  /** Decrypts the records, if they are encrypted. */
  passphrase?: string | undefined
  /** Another thread writes the manifest. */
  isExtra?: boolean | undefined
  /** New nodes use memory and leave the data folder untouched. */
  inMemory?: boolean | undefined
  torusToken?: string | undefined
  allowAnyone?: boolean | undefined
}

/** The dependencies that nodes do not share. */
export type PerNodeDeps = Pick<
  NodeDeps,
  | 'store'
  | 'durableState'
  | 'credentials'
  | 'hashedIds'
  | 'machine'
  | 'ring'
  | 'report'
  | 'restart'
  | 'whyIncomplete'
  | 'onFatal'
>

export class NodeFactory {
  readonly clock: SystemClock
  readonly faults: FaultTable
  readonly ring: HostRing
  readonly #numbers: Numbers
  readonly #deps: NodeFactoryDeps
  settings: LabSettings
  #space: IdSpace
  #hasher: (text: string) => Id
  #opening: Promise<DataFolder> | null = null
  #folder: DataFolder | null = null
  #inMemory: boolean
  /** Whether some nodes of the saved ring, in any thread, have yet to start. */
  isReopening = false
  httpPorts: HttpPorts = { all: 0, own: [] }
  #enrollment: Enrollment | null = null

  constructor(deps: NodeFactoryDeps) {
    this.#deps = deps
    this.#numbers = processNumbers(deps.platform.random)
    this.clock = deps.clock
    this.faults = new FaultTable(deps.clock)
    this.ring = new HostRing({ newId: () => deps.platform.network.newNonce(), data: () => this.data, emit: deps.emit })
    this.settings = deps.settings
    this.#inMemory = deps.inMemory === true
    this.#space = idSpace(deps.settings.bits)
    this.#hasher = hasherOf(this.#space)
  }

  get space(): IdSpace {
    return this.#space
  }

  /** The data folder, once it is open; null if nodes are not saved. */
  get data(): DataFolder | null {
    return this.#inMemory ? null : this.#folder
  }

  hash(text: string): Id {
    return this.#hasher(text)
  }

  /** Sets the attached ring that new nodes enroll in, and the credentials that the lab presents to it. */
  setRing(others: readonly NodeRef[], credentials: RingCredentials | undefined): void {
    const nodes = others.map(({ address }) => address)
    const { enroll } = this.#deps.platform
    this.ring.isAttached = credentials !== undefined
    this.#enrollment =
      credentials === undefined || enroll === undefined ? null : enroll(nodes, credentials, this.#enrollment)
  }

  /** Binds a server. Throws LabFailure `conflict` when the port is in use. */
  async bind(port: number): Promise<NodeServer> {
    const enrolled = await this.#enrollment?.nextCredentials()
    try {
      const { platform, allowAnyone } = this.#deps
      return await platform.network.listen({ space: this.#space, port, allowAnyone, ...enrolled })
    } catch (cause) {
      if (cause instanceof LabFailure) throw cause
      const error = ChordError.from(cause)
      throw new LabFailure(
        error.code === 'refused' ? 'conflict' : failureOf(error).code,
        error.message,
        reasonCodeOf(error)
      )
    }
  }

  /**
   * Binds a server to a system-assigned port. A down node keeps its port because it may restart, so if the system picks
   * such a port (`isTaken`), this tries again.
   */
  async bindAny(isTaken: (server: NodeServer) => boolean): Promise<NodeServer> {
    const refused: NodeServer[] = []
    try {
      while (refused.length < PORTS_TRIED) {
        const server = await this.bind(0)
        if (!isTaken(server)) return server
        // Hold the port until another is found, or the system would pick it again.
        refused.push(server)
      }
    } finally {
      for (const server of refused) server.crash()
    }
    throw new LabFailure('conflict', `no unassigned port found: ${PORTS_TRIED} tried`)
  }

  /** The data folder, opened on first use; null if nodes are not saved. Throws LabFailure. */
  async dataFolder(): Promise<DataFolder | null> {
    const { dataDir, isExtra } = this.#deps
    const { disk } = this.#deps.platform
    if (disk === undefined || dataDir == null || this.#inMemory) return null
    if (this.#opening === null) {
      this.#opening = isExtra ? Promise.resolve(disk.shared(dataDir)) : disk.open(dataDir, this.settings)
      this.#opening.then(
        (opened) => (this.#folder = opened),
        // The cause may be gone by the next attempt.
        () => (this.#opening = null)
      )
    }
    return this.#opening
  }

  /** Opens a node's saved store; undefined if records are held in memory. `onError` reports problems with the store. */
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

  /** The Raft status in the folder of a down node; null if it has no readable log. */
  savedRaft(node: Id): Promise<RaftView | null> {
    return this.dataFolder()
      .then((data) => data?.savedState(node, 'raft', this.#deps.passphrase) ?? null)
      .then((json) => (json === null ? null : savedViewOf(json)))
      .catch(() => null)
  }

  /** Assembles a node from its server and its store. */
  assemble(server: NodeServer, self: NodeRef, perNode: PerNodeDeps): RunningNode {
    const { clock, faults } = this
    const settings = { ...this.settings, rpcTimeoutMs: this.#rpcTimeoutMs }
    const deps = this.#deps
    const space = this.#space
    const hash = this.#hasher
    const { platform } = deps
    const numbers = this.#numbers
    const {
      index,
      emit,
      moved,
      servicesChanged,
      reachabilityChanged,
      restingSinceMs,
      torusToken,
      isOurs: isObserved
    } = deps
    const httpPortOf = (node: Id): number => this.httpPorts.own.find(([id]) => id === node)?.[1] ?? this.httpPorts.all
    const onOtherRing = this.ring.onOtherRing.bind(this.ring)
    const listeners = { emit, moved, servicesChanged, reachabilityChanged, onOtherRing }
    const outside = { ...listeners, restingSinceMs, isObserved, torusToken, httpPortOf }
    const shared = { space, hash, settings, clock, platform, numbers, faults, index, ...outside }
    const machine = machineDigits(deps.startedAt, perNode.machine)
    return new RunningNode({ ...shared, ...perNode, machine }, server, self)
  }

  /** Releases the data folder. */
  async close(): Promise<void> {
    const data = await this.#opening?.catch(() => null)
    await data?.close()
  }

  /** Releases a data folder that was deleted, so that the next ring is saved whole in a new one. No store may be open. */
  async dropDeletedFolder(): Promise<void> {
    if (this.#folder?.isDeleted !== true) return
    await this.close()
    this.#opening = this.#folder = null
  }

  /**
   * Sets the periods, variant and replica count of the `up` nodes and of future ones. Returns whether the replica count was
   * applied: foreign nodes do not support replication.
   */
  setPeriods(next: LabSettings, up: readonly ChordNode[]): boolean {
    const { stabilizeIntervalMs, rpcTimeoutMs = DEFAULT_RPC_TIMEOUT_MS, replicas = 1 } = next
    const before = this.settings
    const isApplied = replicas === 1 || !up.some((node) => node.hasForeignNeighbour)
    const periods = withVariant({ ...before, stabilizeIntervalMs, rpcTimeoutMs }, next)
    this.settings = isApplied ? { ...periods, replicas } : periods
    this.data?.setVariant(next)
    this.setRpcTimeouts(up)
    for (const node of up) {
      node.setVariant(next)
      if (isApplied) node.setReplicas(replicas)
      if (before.stabilizeIntervalMs !== stabilizeIntervalMs) node.setPeriod(stabilizeIntervalMs)
    }
    return isApplied
  }

  /** Gives the `up` nodes the RPC timeout that applies now. */
  setRpcTimeouts(up: readonly ChordNode[]): void {
    for (const node of up) node.setRpcTimeout(this.#rpcTimeoutMs)
  }

  get #rpcTimeoutMs(): number {
    const { rpcTimeoutMs = DEFAULT_RPC_TIMEOUT_MS } = this.settings
    return this.faults.flights.isOn ? slowRpcTimeoutMs(rpcTimeoutMs) : rpcTimeoutMs
  }

  /** Prepares for a new ring with these settings and no faults. `inMemory`: it does not use the data folder. */
  reset(settings: LabSettings, inMemory: boolean): void {
    this.#inMemory = inMemory
    this.isReopening = false
    this.settings = settings
    this.#space = idSpace(settings.bits)
    this.#hasher = hasherOf(this.#space)
    this.data?.setSettings(settings)
    this.ring.reset()
    this.faults.clear()
    this.clock.setRate(1, false)
  }
}
