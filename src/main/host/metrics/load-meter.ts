/** Measures a host's load: bytes sent between nodes, requests served, and event loop lag. */
import { quantile } from '../../../shared/util/quantile'
import type { LagView, LoadView } from '../../../shared/model/types'
import type { Timers } from '../../util/timers'
import { LagSampler } from './lag-sampler'
import type { HostLoad } from '../protocol/batch'

/** Adds a host's latest counts to the totals. */
export function sumOf(load: LoadView, { bytes, requests, lag }: HostLoad): LoadView {
  return { bytes: load.bytes + bytes, requests: load.requests + requests, lag: lag ?? load.lag }
}

export class LoadMeter {
  readonly #atMs: () => number
  readonly #sampler: LagSampler
  #bytes = 0
  #requests = 0
  #lag: LagView | undefined

  constructor(atMs: () => number, timers: Timers) {
    this.#atMs = atMs
    this.#sampler = new LagSampler(timers)
  }

  close(): void {
    this.#sampler.close()
  }

  /** Counts bytes that a node sent to another. */
  readonly moved = (bytes: number): void => {
    this.#bytes += bytes
  }

  /** Counts a client request. */
  readonly served = (): void => {
    this.#requests++
  }

  /** Ends the current second and returns its lag. In a calm ring, the next second has fewer samples. */
  closeSecond(isCalm: boolean): LagView {
    this.#sampler.setCalm(isCalm)
    const sorted = this.#sampler.take()
    const at = (share: number): number => quantile(sorted, share) ?? 0
    this.#lag = { atMs: this.#atMs(), p50Ms: at(0.5), p99Ms: at(0.99), maxMs: at(1) }
    return this.#lag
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
