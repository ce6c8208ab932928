/** A fork's output: numbered events, ring health, key transfers, and the batches that carry them. */
import type { LabEvent, Recorded } from '../../../shared/events'
import type { LabSettings, LabState, LossCounts, NodeView, TransferView } from '../../../shared/model'
import { LIVE_STATES } from '../../../shared/model'
import type { Batch } from '../../../shared/api/stream'
import { HealthMonitor } from '../health/monitor'
import { Transfers } from '../state/transfers'

interface Sample {
  changed: NodeView[]
  nodes: NodeView[]
  rpcs: number
  losses: LossCounts
  keys: number
  density?: number[]
}

export class ForkReporter {
  readonly #settings: LabSettings
  readonly #before: LabState
  readonly #monitor = new HealthMonitor()
  readonly #transfers = new Transfers()
  #changedTransfers = new Map<string, TransferView>()
  #events: Recorded[] = []
  #seq: number
  #health = ''
  #keys = 0
  #live = 0

  constructor(settings: LabSettings, before: LabState) {
    this.#settings = settings
    this.#before = before
    this.#seq = before.seq
  }

  emit(event: LabEvent, atMs: number): number {
    const recorded: Recorded = { ...event, seq: ++this.#seq, atMs }
    this.#events.push(recorded)
    if (recorded.type === 'transfer') {
      const view = this.#transfers.enter(recorded, { keys: this.#keys, nodes: this.#live })
      this.#changedTransfers.set(view.transfer, view)
    }
    return this.#seq
  }

  /** Discards the events that nodes emitted during setup, which are not part of the fork. */
  forget(): void {
    this.#events = []
    this.#changedTransfers.clear()
    this.#seq = this.#before.seq
  }

  /** The fork's initial state. */
  begin(nodes: NodeView[], { keys, density }: { keys: number; density: number[] }): LabState {
    const before = this.#before
    const settings = this.#settings
    this.#keys = keys
    this.#live = nodes.filter(({ state }) => LIVE_STATES.includes(state)).length
    const health = this.#checkHealth(nodes, before.atMs, {})
    this.#health = JSON.stringify(health)
    return { ...before, settings, nodes, transfers: [], tasks: [], health, keys, density }
  }

  #checkHealth(nodes: NodeView[], atMs: number, losses: LossCounts): LabState['health'] {
    const { clock, health } = this.#before
    // Keys lost before the fork stay lost.
    const lost = Object.values(losses).reduce((sum, count) => sum + count, health.lostKeys)
    return this.#monitor.check(
      {
        nodes,
        settings: this.#settings,
        clock,
        transfers: this.#transfers.all(),
        keys: this.#keys,
        losses: { keys: lost, by: losses, areRecent: false },
        starting: null,
        atMs
      },
      { record: (event) => this.emit(event, atMs) }
    )
  }

  /** The events and changes since the previous batch, or null if there are none. */
  batch(atMs: number, { changed, nodes, rpcs, losses, keys, density }: Sample): Batch | null {
    const firstSeq = this.#seq - this.#events.length + 1
    this.#keys = keys
    this.#live = nodes.filter(({ state }) => LIVE_STATES.includes(state)).length
    this.#monitor.note(this.#events)
    const health = this.#checkHealth(nodes, atMs, losses)
    const text = JSON.stringify(health)
    const isOther = text !== this.#health
    this.#health = text
    const events = this.#events
    if (changed.length === 0 && events.length === 0 && !isOther && rpcs === 0) return null
    this.#events = []
    const transfers = [...this.#changedTransfers.values()]
    this.#changedTransfers = new Map()
    return {
      kind: 'batch',
      firstSeq,
      lastSeq: this.#seq,
      atMs,
      nodes: changed,
      removedNodes: [],
      transfers,
      tasks: [],
      events,
      droppedPulses: 0,
      rpcs,
      ...(isOther ? { health } : {}),
      keys,
      ...(density === undefined ? {} : { density })
    }
  }
}
