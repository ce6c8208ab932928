/**
 * The pace of a run, read from its batches: when something happened on the nodes' clock, and when messages were slow.
 * *What if* and *Record my actions* both replay a run at this pace.
 */
import { clockAfter, type NodeClock, nodeMsBetween } from '../../../shared/model/node-clock'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { ClockView } from '../../../shared/model/types'

/** From the lab time `atMs` on, each message took `FLIGHT_MS`, or no longer did. */
export interface SlowSwitch {
  atMs: number
  isSlow: boolean
}

export class RunClock {
  /** Oldest first. Messages are fast before the first. */
  readonly switches: SlowSwitch[] = []
  readonly #startMs: number
  #clock: NodeClock

  /** The run starts at the lab time `startMs`, with this clock. */
  constructor(start: NodeClock, startMs: number) {
    this.#startMs = startMs
    this.#clock = start
    this.#note(start.clock, startMs)
  }

  add(batch: Batch): void {
    this.#clock = clockAfter(this.#clock, [batch])
    if (batch.clock !== undefined) this.#note(batch.clock, batch.atMs)
  }

  /** The time on the nodes' clock from the start to a lab time; 0 for an earlier one. */
  elapsedMs(atMs: number): number {
    return atMs <= this.#startMs ? 0 : nodeMsBetween(this.#clock, this.#startMs, atMs)
  }

  #note({ slow, slowMessages }: ClockView, atMs: number): void {
    const isSlow = slow !== undefined || slowMessages === true
    if (isSlow !== (this.switches.at(-1)?.isSlow ?? false)) this.switches.push({ atMs: slow?.sinceMs ?? atMs, isSlow })
  }
}
