/**
 * Collects a host's events into batches: about 30 per second during activity, four and then one during routine
 * maintenance, and none when idle. Events that change the ring are never dropped. Traffic events over the cap are only
 * counted, so an RPC storm costs almost nothing here.
 */
import { isRoutine, type LabEvent } from '../../../shared/model/events'
import {
  BATCH_INTERVAL_MS,
  CALM_AFTER_MS,
  CALM_INTERVAL_MS,
  MAX_TRAFFIC_PER_BATCH,
  ROUTINE_INTERVAL_MS
} from '../../../shared/ring/limits'
import type { HostBatch, Timed } from '../protocol/batch'
import type { Timers } from '../../util/timers'

export interface BatcherOptions {
  timers: Timers
  /** The current lab time. */
  atMs: () => number
  /** Returns the latest views of everything that changed. Called once per batch. */
  collect: () => Omit<HostBatch, 'atMs' | 'events' | 'droppedPulses' | 'rpcs'>
  send: (batch: HostBatch) => void
}

/** The maximum number of unacknowledged batches. Beyond it, changes wait and are coalesced. */
const MAX_UNACKNOWLEDGED = 4
/** A flood is only sampled anyway, and copying full batches takes a tenth of the thread's time. */
const FLOOD_SHARE = 1 / 4

/** The traffic events of one kind in the next batch. `share` is the fraction of the cap that they get. */
interface Budget {
  readonly share: number
  emitted: number
  dropped: number
}

export class Batcher {
  readonly #options: BatcherOptions
  /** The cap on the traffic events of each kind in a batch. The threads of one ring split the total between them. */
  maxTraffic = MAX_TRAFFIC_PER_BATCH
  /** Narrations follow the keys by their events, so a burst of calls must not crowd those out. */
  #calls: Budget = { share: 1, emitted: 0, dropped: 0 }
  #records: Budget = { ...this.#calls }
  #events: Timed[] = []
  #rpcs = 0
  #unacknowledged = 0
  /** How long pending data may wait; infinite when nothing is pending. */
  #maxWaitMs = Infinity
  #lastMs = -Infinity
  /** When something other than routine maintenance last happened. */
  #activeAtMs = -Infinity
  #cancelTimer: (() => void) | null = null

  constructor(options: BatcherOptions) {
    this.#options = options
  }

  /** Emits an event that is never dropped. */
  emit(event: LabEvent): void {
    this.changed(this.#append(event))
  }

  /** Emits an event that may be dropped under load, and returns whether it was kept. */
  emitTraffic(event: LabEvent): boolean {
    const budget = event.type === 'record-written' || event.type === 'record-dropped' ? this.#records : this.#calls
    if (budget.emitted >= this.maxTraffic * budget.share) {
      budget.dropped++
      return false
    }
    budget.emitted++
    const atMs = this.#append(event)
    if (isRoutine(event)) this.canWait()
    else this.changed(atMs)
    return true
  }

  /** Counts a finished RPC, even if its traffic event is dropped. */
  countRpc(): void {
    this.#rpcs++
  }

  /** Signals a change that `collect` will report. */
  changed(atMs = this.#options.atMs()): void {
    this.#activeAtMs = atMs
    this.#due(BATCH_INTERVAL_MS)
  }

  /** Like `changed`, for a measurement: it is no activity of the ring, which stays calm. */
  sendSoon(): void {
    this.#due(BATCH_INTERVAL_MS)
  }

  get activeAtMs(): number {
    return this.#activeAtMs
  }

  /** Whether nothing but routine maintenance has happened for a while. */
  get isCalm(): boolean {
    return this.#options.atMs() - this.#activeAtMs > CALM_AFTER_MS
  }

  /** Signals a routine change, which can wait for the next batch. */
  canWait(): void {
    this.#due(this.isCalm ? CALM_INTERVAL_MS : ROUTINE_INTERVAL_MS)
  }

  /** Sends pending data now, so that a reply arrives after its effects. */
  flush(): void {
    if (this.#isPending) this.#send()
  }

  /** The receiver has acknowledged a batch. */
  taken(): void {
    this.#unacknowledged = Math.max(0, this.#unacknowledged - 1)
    if (this.#isPending && this.#cancelTimer === null && this.#unacknowledged < MAX_UNACKNOWLEDGED) this.#arm()
  }

  stop(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = null
  }

  /** Timestamps the event in place, since an emitted event belongs to the stream. Returns the timestamp. */
  #append(event: LabEvent): number {
    const timed = event as Timed
    timed.atMs = this.#options.atMs()
    this.#events.push(timed)
    return timed.atMs
  }

  get #isPending(): boolean {
    return this.#maxWaitMs !== Infinity
  }

  #due(withinMs: number): void {
    if (withinMs >= this.#maxWaitMs) return
    this.#maxWaitMs = withinMs
    if (this.#unacknowledged < MAX_UNACKNOWLEDGED) this.#arm()
  }

  #arm(): void {
    this.stop()
    // Routine events wait to be batched. Others go out once the minimum interval has passed.
    const sinceMs = this.#maxWaitMs === BATCH_INTERVAL_MS ? this.#options.atMs() - this.#lastMs : 0
    const delayMs = Math.max(0, this.#maxWaitMs - sinceMs)
    this.#cancelTimer = this.#options.timers.deadline(delayMs, () => this.#send())
  }

  #send(): void {
    // `collect` may emit more events.
    const collected = this.#options.collect()
    this.stop()
    const events = this.#events
    const droppedPulses = this.#calls.dropped + this.#records.dropped
    const rpcs = this.#rpcs
    const atMs = this.#options.atMs()
    const next = ({ dropped }: Budget): Budget => ({
      share: dropped > this.maxTraffic ? FLOOD_SHARE : 1,
      emitted: 0,
      dropped: 0
    })
    this.#calls = next(this.#calls)
    this.#records = next(this.#records)
    this.#events = []
    this.#rpcs = 0
    this.#maxWaitMs = Infinity
    this.#lastMs = atMs
    this.#unacknowledged++
    this.#options.send({ ...collected, atMs, events, droppedPulses, rpcs })
  }
}
