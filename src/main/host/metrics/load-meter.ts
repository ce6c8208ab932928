/** Measures a host's load: bytes sent between nodes, requests served, and event loop lag. */
import { quantile } from '../../../shared/util/quantile'
import type { LagView, LoadView } from '../../../shared/model'
import { every, type Timers } from '../../util/timers'

/** The sampling interval of the event loop. Any extra delay is lag. */
const RESOLUTION_MS = 50

/** What a host counted since its last batch. */
export interface HostLoad {
  bytes: number
  requests: number
  /** The lag during the last second; omitted if there is no new measurement. */
  lag?: LagView
}

/** Adds a host's latest counts to the totals. */
export function sumOf(load: LoadView, { bytes, requests, lag }: HostLoad): LoadView {
  return { bytes: load.bytes + bytes, requests: load.requests + requests, lag: lag ?? load.lag }
}

export class LoadMeter {
  readonly #atMs: () => number
  readonly close: () => void
  #sampledAtMs: number
  /** The lag of each sample in the current second. */
  #delaysMs: number[] = []
  #bytes = 0
  #requests = 0
  #lag: LagView | undefined

  constructor(atMs: () => number, timers: Timers) {
    this.#sampledAtMs = atMs()
    this.#atMs = atMs
    // Node's built-in monitor forgets its last sample whenever it is read, and so misses a delay at that moment.
    this.close = every(
      RESOLUTION_MS,
      () => this.#sample(),
      (ms, task) => timers.background(ms, task)
    )
  }

  /** Counts bytes that a node sent to another. */
  readonly moved = (bytes: number): void => {
    this.#bytes += bytes
  }

  /** Counts a client request. */
  readonly served = (): void => {
    this.#requests++
  }

  /** Ends the current second and returns its lag. */
  closeSecond(): LagView {
    this.#sample()
    const sorted = this.#delaysMs.sort((a, b) => a - b)
    const at = (share: number): number => quantile(sorted, share) ?? 0
    this.#delaysMs = []
    this.#lag = { atMs: this.#atMs(), p50Ms: at(0.5), p99Ms: at(0.99), maxMs: at(1) }
    return this.#lag
  }

  #sample(): void {
    const now = this.#atMs()
    this.#delaysMs.push(Math.max(0, now - this.#sampledAtMs - RESOLUTION_MS))
    this.#sampledAtMs = now
  }

  /** The counts since the last call; undefined if there are none. */
  take(): HostLoad | undefined {
    const bytes = this.#bytes
    const requests = this.#requests
    const lag = this.#lag
    if (bytes === 0 && requests === 0 && lag === undefined) return undefined
    this.#bytes = this.#requests = 0
    this.#lag = undefined
    return lag === undefined ? { bytes, requests } : { bytes, requests, lag }
  }
}
