/**
 * What leaves a host: batches, about 30 a second while something happens, four and soon one while nothing but maintenance
 * goes on that finds everything in place, and none while nothing does. What changed the ring is never dropped; of traffic, what is over the cap is counted and forgotten at once, so that a storm of RPCs
 * costs next to nothing here.
 */
import { isRoutine, type LabEvent } from '../../shared/events'
import {
  BATCH_INTERVAL_MS,
  CALM_AFTER_MS,
  CALM_INTERVAL_MS,
  MAX_TRAFFIC_PER_BATCH,
  ROUTINE_INTERVAL_MS
} from '../../shared/limits'
import type { HostBatch, Timed } from './protocol'

export interface BatcherOptions {
  /** Lab time now, ms. */
  atMs: () => number
  /** The newest views of whatever changed; called once per batch. */
  collect: () => Omit<HostBatch, 'atMs' | 'events' | 'droppedPulses' | 'rpcs'>
  send: (batch: HostBatch) => void
}

/** Batches on their way that nobody has taken in yet; above this, changes wait and are folded together. */
const MAX_AHEAD = 4
/** Only a sample of a flood arrives anyway, and copying full batches takes a tenth of the nodes' thread. */
const FLOOD_SHARE = 1 / 4

export class Batcher {
  readonly #options: BatcherOptions
  /** Traffic events in one batch; threads of one ring have the room for them together. */
  maxTraffic = MAX_TRAFFIC_PER_BATCH
  /** How much of that room the next batch gets. */
  #share = 1
  #events: Timed[] = []
  #pulses = 0
  #dropped = 0
  #rpcs = 0
  #ahead = 0
  /** How long what is there may wait, ms; infinite when nothing is there. */
  #patienceMs = Infinity
  #lastMs = -Infinity
  /** When something happened that was more than maintenance. */
  #stirredAtMs = -Infinity
  #timer: NodeJS.Timeout | null = null

  constructor(options: BatcherOptions) {
    this.#options = options
  }

  /** An event that always arrives. */
  emit(event: LabEvent): void {
    this.changed(this.#keep(event))
  }

  /** An event that a busy stream may drop. */
  emitTraffic(event: LabEvent): void {
    if (this.#pulses >= this.maxTraffic * this.#share) {
      this.#dropped++
      return
    }
    this.#pulses++
    const atMs = this.#keep(event)
    if (isRoutine(event)) this.canWait()
    else this.changed(atMs)
  }

  /** An RPC ended; it is counted even where its pulse is dropped. */
  countRpc(): void {
    this.#rpcs++
  }

  /** Something that `collect` will find has changed. */
  changed(atMs = this.#options.atMs()): void {
    this.#stirredAtMs = atMs
    this.#due(BATCH_INTERVAL_MS)
  }

  /** What `collect` will find is no news: it goes with whatever else does, or by and by. */
  canWait(): void {
    const isCalm = this.#options.atMs() - this.#stirredAtMs > CALM_AFTER_MS
    this.#due(isCalm ? CALM_INTERVAL_MS : ROUTINE_INTERVAL_MS)
  }

  /** Sends what there is now, so that an answer that follows comes after its effects. */
  flush(): void {
    if (this.#isPending) this.#send()
  }

  /** The other side has taken one batch in. */
  taken(): void {
    this.#ahead = Math.max(0, this.#ahead - 1)
    if (this.#isPending && this.#timer === null && this.#ahead < MAX_AHEAD) this.#arm()
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
  }

  /** Stamped in place: an event that was told belongs to the stream. Returns the stamp. */
  #keep(event: LabEvent): number {
    const timed = event as Timed
    timed.atMs = this.#options.atMs()
    this.#events.push(timed)
    return timed.atMs
  }

  get #isPending(): boolean {
    return this.#patienceMs !== Infinity
  }

  #due(withinMs: number): void {
    if (withinMs >= this.#patienceMs) return
    this.#patienceMs = withinMs
    if (this.#ahead < MAX_AHEAD) this.#arm()
  }

  #arm(): void {
    this.stop()
    // What can wait waits for company; all else goes as soon as the batch before lets it.
    const sinceMs = this.#patienceMs === BATCH_INTERVAL_MS ? this.#options.atMs() - this.#lastMs : 0
    const delayMs = Math.max(0, this.#patienceMs - sinceMs)
    this.#timer = setTimeout(() => this.#send(), delayMs)
  }

  #send(): void {
    // The collector may still have something to tell.
    const collected = this.#options.collect()
    this.stop()
    const events = this.#events
    const dropped = this.#dropped
    const rpcs = this.#rpcs
    const atMs = this.#options.atMs()
    this.#share = dropped > this.maxTraffic ? FLOOD_SHARE : 1
    this.#events = []
    this.#pulses = 0
    this.#dropped = 0
    this.#rpcs = 0
    this.#patienceMs = Infinity
    this.#lastMs = atMs
    this.#ahead++
    this.#options.send({ ...collected, atMs, events, droppedPulses: dropped, rpcs })
  }
}
