/**
 * Tells the lab of the nodes: it hears their own story, keeps in mind which rows and counts are others than the last batch
 * said, and fills the batches that the outbox sends.
 */
import type { Id } from '../../shared/ids'
import type { EventStamps, LabEvent, NodeEvent } from '../../shared/events'
import type { NodeState, NodeView } from '../../shared/model'
import { RpcLog } from '../../shared/recording/rpc-columns'
import type { CallTrace } from '../chord/tracing'
import { timingOf } from './call-timing'
import type { KeyIndex } from './keys/key-index'
import type { LinkStats } from './link-stats'
import type { LoadMeter } from './load-meter'
import type { NodeEntry } from './node-entry'
import { Batcher } from './batcher'
import type { HostBatch } from './protocol'
import type { NodeTable } from './node-table'

const SECOND_MS = 1000
/** A loop held up for longer is worth a batch of its own, ms. */
const LATE_MS = 50

export interface ReporterDeps {
  roster: NodeTable
  index: KeyIndex
  meter: LoadMeter
  measured: LinkStats
  /** Copies that the settings ask for. */
  replicas: () => number
  /** Lab time now, ms. */
  atMs: () => number
  /** Lab time at the zero of the nodes' monotonic clock, ms. */
  clockAtMs: number
  /** The views of tasks that moved since the last call. */
  takeTasks: () => HostBatch['tasks']
  /** What came into the tray and left it since the last call, and which messages that somebody waited for were seen. */
  takeHeld: () => Pick<HostBatch, 'held' | 'hits' | 'touched'>
  send: (batch: HostBatch) => void
}

export class Reporter {
  readonly outbox: Batcher
  readonly #deps: ReporterDeps
  readonly #calls = new RpcLog()
  readonly #dirty = new Set<NodeEntry>()
  #removed: Id[] = []
  #starting: HostBatch['starting'] = null
  #ticker: NodeJS.Timeout | null = null

  constructor(deps: ReporterDeps) {
    this.#deps = deps
    const { atMs, send } = deps
    this.outbox = new Batcher({ atMs, send, collect: () => this.#collect() })
  }

  /** The row as the lab sees it. */
  view(row: NodeEntry): NodeView {
    const { index } = this.#deps
    return row.view(index.ownedBy(row.id), index.heldBy(row.id))
  }

  /** What every node believes at this moment. */
  views(): NodeView[] {
    return [...this.#deps.roster.rows].map((row) => this.view(row))
  }

  /** How everything is now. */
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
      starting: this.#starting,
      keys: index.keys,
      density: [...index.density]
    }
  }

  /** A row is on the list now. */
  inserted(row: NodeEntry): void {
    this.#ticker ??= setInterval(() => this.#tick(), SECOND_MS)
    this.touch(row)
  }

  /** A row is off the list. */
  forgotten(row: NodeEntry): void {
    this.#dirty.delete(row)
    this.#deps.measured.forget(row.id)
    this.#removed.push(row.id)
    this.outbox.changed()
    if (this.#deps.roster.size === 0) this.#stopTicking()
  }

  /** The row is to be sent anew. */
  touch(row: NodeEntry): void {
    this.#dirty.add(row)
    this.outbox.changed()
  }

  /** A node's state changed, as seen from outside; `stamps` where the node itself said so. */
  enter(
    row: NodeEntry,
    state: NodeState,
    reason?: string,
    before: NodeState | null = row.state,
    stamps: EventStamps = {}
  ): void {
    const { roster, atMs } = this.#deps
    row.enter(state, atMs(), reason)
    roster.stateChanged()
    const { id: node, address } = row.ref
    const why = reason === undefined ? {} : { reason }
    const event: LabEvent & EventStamps = { type: 'node-state', node, address, before, after: state, ...why, ...stamps }
    this.outbox.emit(event)
    this.touch(row)
  }

  /** How far a start has come; null when it is over. */
  reportStarting(starting: HostBatch['starting']): void {
    this.#starting = starting
    this.outbox.changed()
  }

  /** What a node tells while it works. */
  onEvent(event: NodeEvent, trace?: CallTrace): void {
    switch (event.type) {
      case 'rpc':
        this.#heardCall(event, trace)
        return
      case 'rpc-started':
      case 'record-written':
      case 'record-dropped':
      case 'stabilized':
        this.outbox.emitTraffic(event)
        return
      case 'node-state':
        this.#heardState(event)
        return
      case 'view-ended':
        // Whoever coordinates what follows tells that.
        this.#beliefsChanged(event)
        return
      default:
        this.outbox.emit(event)
        this.#beliefsChanged(event)
    }
  }

  /** What the services of a node show is not what it was: it goes with whatever else does. */
  servicesChanged(node: Id): void {
    const row = this.#deps.roster.find(node)
    if (row === undefined) return
    row.beliefsChanged()
    this.#dirty.add(row)
    this.outbox.canWait()
  }

  /** Nothing leaves any more. */
  close(): void {
    this.#stopTicking()
    this.outbox.stop()
  }

  #heardCall(event: NodeEvent & { type: 'rpc' }, trace: CallTrace | undefined): void {
    const { roster, measured, clockAtMs } = this.#deps
    const atMs = this.#deps.atMs()
    this.outbox.countRpc()
    // Told in the node's own monotonic time.
    event.startedMs += clockAtMs
    roster.find(event.from)?.sawRpc(event)
    roster.find(event.to)?.sawRpc(event)
    measured.note(event, atMs)
    this.#calls.add(event, atMs, timingOf(event, trace, clockAtMs))
    this.outbox.emitTraffic(event)
  }

  #heardState(event: NodeEvent & EventStamps & { type: 'node-state' }): void {
    const row = this.#deps.roster.find(event.node)
    // A hung node goes on in its head; outside it is hung.
    if (row === undefined || row.state === 'hung') return
    row.beliefsChanged()
    const { by, lamport } = event
    const stamps = { ...(by === undefined ? {} : { by }), ...(lamport === undefined ? {} : { lamport }) }
    this.enter(row, event.after, event.reason, row.state, stamps)
  }

  #beliefsChanged(event: NodeEvent): void {
    const row = 'node' in event ? this.#deps.roster.find(event.node) : undefined
    if (row === undefined) return
    row.beliefsChanged()
    this.touch(row)
  }

  #stopTicking(): void {
    if (this.#ticker !== null) clearInterval(this.#ticker)
    this.#ticker = null
  }

  #tick(): void {
    const { meter, index, roster } = this.#deps
    // Told with whatever else happens; of trouble at once.
    if (meter.closeSecond().maxMs > LATE_MS) this.outbox.changed()
    index.sweep()
    for (const row of roster.rows) {
      if (!row.closeSecond()) continue
      this.#dirty.add(row)
      this.outbox.canWait()
    }
    if (index.hasChanges) this.outbox.changed()
  }

  #copies(): HostBatch['copies'] {
    const { index, roster, replicas } = this.#deps
    index.copies.want(Math.max(1, Math.min(replicas(), roster.liveIds().length)), index.all())
    return index.copies.take()
  }

  #collect(): Omit<HostBatch, 'atMs' | 'events' | 'droppedPulses' | 'rpcs'> {
    const { index, roster, meter, takeTasks, takeHeld } = this.#deps
    for (const news of index.losses.takeChanges()) this.outbox.emit(news)
    const changes = index.takeChanges()
    for (const id of changes.nodes) {
      const row = roster.find(id)
      if (row !== undefined) this.#dirty.add(row)
    }
    const nodes = [...this.#dirty].map((row) => this.view(row))
    const removed = this.#removed
    this.#dirty.clear()
    this.#removed = []
    const batch = {
      nodes,
      removed,
      tasks: takeTasks(),
      losses: index.losses.byCause(),
      starting: this.#starting,
      load: meter.take(),
      copies: this.#copies(),
      calls: this.#calls.take(),
      copyNews: index.takeFeed(),
      ...takeHeld()
    }
    if (!changes.keys) return batch
    return { ...batch, keys: index.keys, density: [...index.density] }
  }
}
