/**
 * Reports a host's nodes to the lab: handles their events, tracks which entries and counts have changed since the last
 * batch, and fills the batches that the batcher sends.
 */
import type { Id } from '../../../shared/ring/ids'
import type { EventStamps, NodeEvent } from '../../../shared/model/events'
import type { NodeState, NodeView } from '../../../shared/model/types'
import { RpcLog } from '../../../shared/recording/rpc-columns'
import type { CallTrace } from '../../chord/tracing'
import { LARGE_RING_NODES } from '../metrics/call-rate'
import { timingOf, toLabTime } from '../metrics/call-timing'
import type { KeyIndex } from '../keys/key-index'
import type { LinkStats } from '../metrics/link-stats'
import type { LoadMeter } from '../metrics/load-meter'
import type { NodeEntry } from '../nodes/node-entry'
import { Batcher } from './batcher'
import type { HostBatch } from '../protocol/batch'
import type { NodeTable } from '../nodes/node-table'
import type { ScaledTime } from '../../util/scaled-time'
import { every, REAL_TIME, type Timers } from '../../util/timers'

const SECOND_MS = 1000
/** Event loop lag above this triggers a batch. */
const LATE_MS = 50

export interface ReporterDeps {
  timers: Timers
  nodeTable: NodeTable
  index: KeyIndex
  meter: LoadMeter
  linkStats: LinkStats
  /** The configured replica count. */
  replicas: () => number
  /** The current lab time. */
  atMs: () => number
  /** The nodes' monotonic clock, and the lab time at zero on its source. */
  time: ScaledTime
  zeroMs: number
  /** The views of the tasks that changed since the last call. */
  takeTasks: () => HostBatch['tasks']
  /** The changes to held messages and flights, and the watch hits, since the last call. */
  takeHeld: () => Pick<HostBatch, 'held' | 'slow' | 'hits' | 'touched'>
  send: (batch: HostBatch) => void
}

export class Reporter {
  readonly batcher: Batcher
  readonly #deps: ReporterDeps
  readonly #calls = new RpcLog()
  readonly #dirty = new Set<NodeEntry>()
  #removed: Id[] = []
  #starting: HostBatch['starting'] = null
  #cancelTicker: (() => void) | null = null
  /** Whether a call has ended in the current second. */
  #hasCalled = false
  /** The listed nodes that have run a service. */
  readonly #withServices = new Set<NodeEntry>()

  constructor(deps: ReporterDeps) {
    this.#deps = deps
    const { timers, atMs, send } = deps
    this.batcher = new Batcher({ timers, atMs, send, collect: () => this.#collect() })
  }

  /**
   * Whether timers may be coarse to save wake-ups: the ring is calm, and no service runs, since those need exact timers.
   * Virtual time has no wake-ups to save.
   */
  get isAtRest(): boolean {
    return this.#deps.timers === REAL_TIME && this.#withServices.size === 0 && this.batcher.isCalm
  }

  /** When the current rest began. Null unless all `peers` run here, since changes on other hosts are not seen. */
  restingSinceMs(peers: readonly Id[]): number | null {
    const isLocal = (id: Id): boolean => this.#deps.nodeTable.find(id) !== undefined
    return this.isAtRest && peers.every(isLocal) ? this.batcher.activeAtMs : null
  }

  /** The entry as the lab sees it. */
  view(entry: NodeEntry): NodeView {
    const { index } = this.#deps
    return entry.view(index.ownedBy(entry.id), index.heldBy(entry.id))
  }

  /** The current view of every node. */
  views(): NodeView[] {
    return [...this.#deps.nodeTable.entries].map((entry) => this.view(entry))
  }

  /** The full current state. */
  whole(): HostBatch {
    const { index, atMs } = this.#deps
    return {
      atMs: atMs(),
      nodes: this.views(),
      removed: [],
      events: [],
      tasks: [],
      droppedPulses: 0,
      rpcs: 0,
      losses: index.losses.byCause(),
      lossesByNode: index.losses.byNode(),
      starting: this.#starting,
      keys: index.keys,
      density: [...index.density]
    }
  }

  /** An entry was added to the table. */
  inserted(entry: NodeEntry): void {
    this.#cancelTicker ??= every(
      SECOND_MS,
      () => this.#tick(),
      (ms, task) => this.#deps.timers.deadline(ms, task)
    )
    this.touch(entry)
  }

  /** An entry was removed from the table. */
  forgotten(entry: NodeEntry): void {
    this.#dirty.delete(entry)
    this.#withServices.delete(entry)
    this.#deps.linkStats.forget(entry.id)
    this.#removed.push(entry.id)
    this.batcher.changed()
    if (this.#deps.nodeTable.size === 0) this.#stopTicking()
  }

  /** Includes the entry in the next batch. */
  touch(entry: NodeEntry): void {
    this.#dirty.add(entry)
    this.batcher.changed()
  }

  /** Reports a change of a node's visible state. `stamps` are present if the node itself reported it. */
  enter(
    entry: NodeEntry,
    state: NodeState,
    reason?: string,
    before: NodeState | null = entry.state,
    stamps: EventStamps = {}
  ): void {
    const { nodeTable, atMs } = this.#deps
    entry.enter(state, atMs(), reason)
    nodeTable.stateChanged()
    const { id: node, address } = entry.ref
    const why = reason === undefined ? {} : { reason }
    const loaded = state === 'starting' && before !== null ? this.#reportLoaded(entry) : {}
    this.batcher.emit({ type: 'node-state', node, address, before, after: state, ...why, ...stamps, ...loaded })
    this.touch(entry)
  }

  /** Reports the records that a restarted node has loaded from its disk, since narrations follow the keys by events. */
  #reportLoaded({ id: node, running }: NodeEntry): { hasUnreportedKeys?: true } {
    let hasUnreportedKeys = false
    for (const { keyId, key, value, deleted, expiresAtMs } of running?.records.store.range(node, node) ?? []) {
      const entry = this.#deps.index.find(key)
      // Events carry no versions, so a reader could not tell that a later put or delete has outdated this record.
      if (entry?.record.deleted !== deleted) continue
      const record = { keyId, key, size: value.length, deleted, ...(expiresAtMs !== 0 && { expiresAtMs }) }
      const isEmitted = this.batcher.emitTraffic({ type: 'record-written', node, ...record, cause: 'restore' })
      hasUnreportedKeys ||= !isEmitted && entry.live && entry.holders.length === 1
    }
    return hasUnreportedKeys ? { hasUnreportedKeys } : {}
  }

  /** Reports the progress of a start; null when it is over. */
  reportStarting(starting: HostBatch['starting']): void {
    this.#starting = starting
    this.batcher.changed()
  }

  /** Handles an event that a node emits. */
  onEvent(event: NodeEvent, trace?: CallTrace): void {
    switch (event.type) {
      case 'rpc':
        this.#onCall(event, trace)
        return
      case 'rpc-started':
      case 'record-written':
      case 'record-dropped':
      case 'stabilized':
        this.batcher.emitTraffic(event)
        return
      case 'node-state':
        this.#onState(event)
        return
      case 'view-ended':
        // The coordinator of the next view reports the change.
        this.beliefsChanged(event.node)
        return
      case 'waits-changed':
        // To a hung node, all other nodes look silent.
        if (this.#deps.nodeTable.find(event.node)?.state !== 'hung') this.batcher.emit(event)
        this.beliefsChanged(event.node)
        return
      default:
        this.batcher.emit(event)
        if ('node' in event) this.beliefsChanged(event.node)
    }
  }

  /** Puts the node's current view into the next batch. */
  beliefsChanged(node: Id): void {
    const entry = this.#deps.nodeTable.find(node)
    if (entry === undefined) return
    entry.beliefsChanged()
    this.touch(entry)
  }

  /** The view of a node's services has changed. This can wait for the next batch. */
  servicesChanged(node: Id): void {
    const entry = this.#deps.nodeTable.find(node)
    if (entry === undefined) return
    entry.beliefsChanged()
    this.#withServices.add(entry)
    this.#dirty.add(entry)
    this.batcher.canWait()
  }

  /** Stops sending batches. */
  close(): void {
    this.#stopTicking()
    this.batcher.stop()
  }

  #onCall(event: NodeEvent & { type: 'rpc' }, trace: CallTrace | undefined): void {
    const { nodeTable, linkStats, time, zeroMs } = this.#deps
    const atMs = this.#deps.atMs()
    this.batcher.countRpc()
    this.#hasCalled = true
    linkStats.note(event, atMs)
    const timing = timingOf(event, trace)
    toLabTime(event, timing, time, zeroMs)
    nodeTable.find(event.from)?.sawRpc(event)
    nodeTable.find(event.to)?.sawRpc(event)
    this.#calls.add(event, atMs, timing)
    this.batcher.emitTraffic(event)
  }

  #onState(event: NodeEvent & EventStamps & { type: 'node-state' }): void {
    const entry = this.#deps.nodeTable.find(event.node)
    // A hung node keeps running internally, but its visible state stays `hung`.
    if (entry === undefined || entry.state === 'hung') return
    entry.beliefsChanged()
    const { by, lamport } = event
    const stamps = { ...(by === undefined ? {} : { by }), ...(lamport === undefined ? {} : { lamport }) }
    this.enter(entry, event.after, event.reason, entry.state, stamps)
  }

  #stopTicking(): void {
    this.#cancelTicker?.()
    this.#cancelTicker = null
  }

  #tick(): void {
    const { meter, index, nodeTable } = this.#deps
    // Lag normally waits for the next batch; high lag is reported at once.
    if (meter.closeSecond(this.isAtRest).maxMs > LATE_MS) this.batcher.sendSoon()
    index.sweep()
    // A ring without any call, such as a paused one, shows its rate of zero at once.
    const isMean = (this.batcher.isCalm || nodeTable.size > LARGE_RING_NODES) && this.#hasCalled
    this.#hasCalled = false
    for (const entry of nodeTable.entries) {
      if (!entry.callRate.closeSecond(isMean)) continue
      this.#dirty.add(entry)
      this.batcher.canWait()
    }
    if (index.hasChanges) this.batcher.changed()
  }

  #replicaCounts(): HostBatch['copies'] {
    const { index, nodeTable, replicas } = this.#deps
    index.replicaCounts.want(Math.max(1, Math.min(replicas(), nodeTable.liveIds().length)), index.all())
    return index.replicaCounts.take()
  }

  #collect(): Omit<HostBatch, 'atMs' | 'events' | 'droppedPulses' | 'rpcs'> {
    const { index, nodeTable, meter, takeTasks, takeHeld } = this.#deps
    for (const change of index.losses.takeChanges()) this.batcher.emit(change)
    const changes = index.takeChanges()
    for (const id of changes.nodes) {
      const entry = nodeTable.find(id)
      if (entry !== undefined) this.#dirty.add(entry)
    }
    const nodes = [...this.#dirty].map((entry) => this.view(entry))
    const removed = this.#removed
    this.#dirty.clear()
    this.#removed = []
    const batch = {
      nodes,
      removed,
      tasks: takeTasks(),
      losses: index.losses.byCause(),
      lossesByNode: index.losses.byNode(),
      starting: this.#starting,
      load: meter.take(),
      keyDigest: index.digest,
      hasReplicaChanges: changes.replicas || undefined,
      copies: this.#replicaCounts(),
      calls: this.#calls.take(),
      copyNews: index.takeFeed(),
      ...takeHeld()
    }
    if (!changes.keys) return batch
    return { ...batch, keys: index.keys, density: [...index.density] }
  }
}
