/**
 * Limits the traffic that is drawn. Up to 400 messages a second get a dot each. The rest are summed into one flow per
 * link, and the window shows how many of the total it drew.
 */
import type { Id } from '../../../../shared/ring/ids'

export interface Flow {
  from: Id
  to: Id
  /** A decaying count of recent messages. */
  weight: number
}

export interface Meter {
  /** Messages drawn individually in the last second. */
  drawn: number
  /** All messages of the last second, including those that never reached the window. */
  seen: number
}

export const MAX_TRAFFIC_PER_SECOND = 400
const MAX_FLOWS = 400
const WINDOW_MS = 1000
const SLOTS = 10
const SLOT_MS = WINDOW_MS / SLOTS

/** A sliding one-second window of ten slots. */
export class TrafficMeter {
  readonly #slots = Array.from({ length: SLOTS }, () => ({ slot: -1, drawn: 0, seen: 0 }))
  readonly #byFlow = new Map<string, Flow>()
  #fadedAtMs = 0

  /** Counts one message. Returns true if it may be drawn individually. */
  admit(from: Id, to: Id, nowMs: number): boolean {
    const slot = this.#slotAt(nowMs)
    slot.seen++
    if (this.read(nowMs).drawn < MAX_TRAFFIC_PER_SECOND) {
      slot.drawn++
      return true
    }
    this.#addToFlow(from, to)
    return false
  }

  /** Counts messages that were not sent to the window. */
  addDropped(count: number, nowMs: number): void {
    this.#slotAt(nowMs).seen += count
  }

  /** The counts for the last second. */
  read(nowMs: number): Meter {
    const oldest = Math.floor(nowMs / SLOT_MS) - SLOTS
    let drawn = 0
    let seen = 0
    for (const slot of this.#slots)
      if (slot.slot > oldest) {
        drawn += slot.drawn
        seen += slot.seen
      }
    return { drawn, seen }
  }

  /** The flows, decayed to `nowMs` with a half-life of 250 ms. */
  flows(nowMs: number): Flow[] {
    const factor = 0.5 ** (Math.max(0, nowMs - this.#fadedAtMs) / 250)
    this.#fadedAtMs = nowMs
    for (const [key, flow] of this.#byFlow) {
      flow.weight *= factor
      if (flow.weight < 0.25) this.#byFlow.delete(key)
    }
    return [...this.#byFlow.values()]
  }

  #addToFlow(from: Id, to: Id): void {
    const key = `${from}>${to}`
    const flow = this.#byFlow.get(key)
    if (flow !== undefined) flow.weight++
    else if (this.#byFlow.size < MAX_FLOWS) this.#byFlow.set(key, { from, to, weight: 1 })
  }

  #slotAt(nowMs: number): { slot: number; drawn: number; seen: number } {
    const number = Math.floor(nowMs / SLOT_MS)
    const slot = this.#slots[number % SLOTS] ?? { slot: number, drawn: 0, seen: 0 }
    if (slot.slot !== number) Object.assign(slot, { slot: number, drawn: 0, seen: 0 })
    return slot
  }
}
