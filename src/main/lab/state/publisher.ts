/** Collects events and state changes, numbers the events, and sends both to the recording and subscribers in batches. */
import type { Batch, Update } from '../../../shared/model/schemas/stream'
import { type Recorded, TIMED_TYPES } from '../../../shared/model/events'
import { BATCH_INTERVAL_MS } from '../../../shared/ring/limits'
import type { RpcColumns } from '../../../shared/recording/rpc-columns'
import type { Timed } from '../../host/protocol/batch'
import type { Recording } from '../../recorder/recording'
import { type Changes, isEmpty, noChanges } from './changes'
import type { ScaledTime } from '../../util/scaled-time'
import type { Timers } from '../../util/timers'

/** A batch that is not published yet. The model may still add to it. */
export interface Draft {
  firstSeq: number
  changes: Changes
  events: Recorded[]
}

/** Notes on the events that are used for durations how far the nodes' clock was behind. */
export function addLags(events: readonly Recorded[], nodeTime: ScaledTime): void {
  for (const event of events) {
    const lagMs = TIMED_TYPES.has(event.type) ? event.atMs - nodeTime.readingAt(event.atMs) : 0
    if (lagMs >= 1) event.lagMs = Math.round(lagMs)
    if (event.type === 'invariant-restored' && nodeTime.lagMs >= 1)
      event.tookMs = nodeTime.readingAt(event.atMs) - nodeTime.readingAt(event.since)
  }
}

export class Publisher {
  /** State changes since the last batch. */
  changes = noChanges()
  #seq: number
  #events: Timed[] = []
  #calls: RpcColumns[] = []
  readonly #timers: Timers
  #cancelFlush: (() => void) | null = null
  readonly #listeners = new Set<(update: Update) => void>()
  readonly #callListeners = new Set<(calls: RpcColumns) => void>()
  readonly #flush: () => void

  /** `flush` runs when the timer of `flushSoon` fires. `seq` is the number before that of the first event. */
  constructor(timers: Timers, flush: () => void, seq: number) {
    this.#seq = seq
    this.#timers = timers
    this.#flush = flush
  }

  /** Sequence number of the latest event. */
  get seq(): number {
    return this.#seq
  }

  get hasPending(): boolean {
    return this.#events.length > 0 || this.#calls.length > 0 || !isEmpty(this.changes)
  }

  subscribe(listener: (update: Update) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  listenCalls(listener: (calls: RpcColumns) => void): () => void {
    this.#callListeners.add(listener)
    return () => void this.#callListeners.delete(listener)
  }

  addEvents(events: readonly Timed[]): void {
    this.#events.push(...events)
  }

  /** Call listeners get the RPCs at once; the recording gets them with the next batch. */
  addCalls(calls: RpcColumns): void {
    this.#calls.push(calls)
    for (const listener of this.#callListeners) listener(calls)
  }

  /** Takes the pending changes and events, and numbers the events in time order. */
  draft(): Draft {
    const { changes } = this
    const events = this.#events.sort((a, b) => a.atMs - b.atMs)
    this.changes = noChanges()
    this.#events = []
    const firstSeq = this.#seq + 1
    return { firstSeq, changes, events: events.map((event) => this.#number(event)) }
  }

  /** Adds an event to a draft and returns its sequence number. */
  append(draft: Draft, event: Timed): number {
    draft.events.push(this.#number(event))
    return this.#seq
  }

  publish({ firstSeq, changes, events }: Draft, atMs: number, recording: Recording): void {
    const batch: Batch = { kind: 'batch', firstSeq, lastSeq: this.#seq, atMs, ...changes, events }
    const calls = this.#calls
    this.#calls = []
    recording.append(batch, calls)
    this.broadcast(batch)
  }

  broadcast(update: Update): void {
    for (const listener of this.#listeners) listener(update)
  }

  /** Schedules a flush, unless one is already scheduled. */
  flushSoon(delayMs = BATCH_INTERVAL_MS): void {
    this.#cancelFlush ??= this.#timers.deadline(delayMs, this.#flush)
  }

  clearTimer(): void {
    this.#cancelFlush?.()
    this.#cancelFlush = null
  }

  #number(event: Timed): Recorded {
    return Object.assign(event, { seq: ++this.#seq })
  }
}
