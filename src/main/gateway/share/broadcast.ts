/** Sends the lab's updates to all viewers: in groups, each redacted and encoded once. */
import type { Batch, Update } from '../../../shared/model/schemas/stream'
import { UPDATES_ID } from '../../../shared/api/viewer'
import { type Recorded, TRAFFIC_TYPES } from '../../../shared/model/events'
import type { LabApi } from '../../api/lab-api'
import { encode, headerOf } from './frames'
import { type Disclosure, redact } from './redact'

/** The shortest interval between frames. Each frame costs a system call per viewer. */
const FRAME_INTERVAL_MS = 200
/** Frames may take at most 1/SHARE of the thread's time, so they get rarer on a large or busy ring. */
const SHARE = 8
/** A phone cannot draw more, and a lecture hall's wireless network cannot carry more to everyone. */
const TRAFFIC_PER_FRAME = 150

/** A viewer, as the broadcast sees it. */
export interface Receiver {
  /** Whether it has yet to read too much of what it was sent. */
  readonly isBehind: boolean
  sendUpdates(frame: Buffer): void
}

export class Broadcast {
  readonly #lab: LabApi
  readonly #disclosure: () => Disclosure
  readonly #onChange: () => void
  readonly #unsubscribe: () => void
  /** Receivers that have had every frame since their last state. */
  readonly #current = new Set<Receiver>()
  /** Receivers that are new or have skipped a frame, and so need a state. */
  readonly #waiting = new Set<Receiver>()
  #pending: Update[] = []
  #timer: NodeJS.Timeout | undefined
  #nextAtMs = 0

  /** `onChange` is called before each group of updates leaves. */
  constructor(lab: LabApi, disclosure: () => Disclosure, onChange: () => void) {
    this.#lab = lab
    this.#disclosure = disclosure
    this.#onChange = onChange
    this.#unsubscribe = lab.subscribe((update) => {
      if (this.#current.size > 0) this.#pending.push(update)
      if (this.#current.size + this.#waiting.size > 0) this.#schedule()
    })
  }

  /** Starts or restarts a receiver with a state. */
  restart(receiver: Receiver): void {
    this.#current.delete(receiver)
    this.#waiting.add(receiver)
    this.#schedule()
  }

  /** Restarts every receiver, because what they may see has changed. */
  restartAll(): void {
    for (const receiver of this.#current) this.restart(receiver)
  }

  /** The receiver may no longer be behind. */
  caughtUp(receiver: Receiver): void {
    if (this.#waiting.has(receiver)) this.#schedule()
  }

  remove(receiver: Receiver): void {
    this.#current.delete(receiver)
    this.#waiting.delete(receiver)
  }

  close(): void {
    this.#unsubscribe()
    clearTimeout(this.#timer)
  }

  #schedule(): void {
    this.#timer ??= setTimeout(() => this.#tick(), Math.max(0, this.#nextAtMs - performance.now()))
  }

  #tick(): void {
    const startMs = performance.now()
    const ready = [...this.#waiting].filter((receiver) => !receiver.isBehind)
    // Reading the state publishes the lab's last changes, which must be among the pending updates that precede it.
    const state = ready.length === 0 ? [] : this.#state()
    this.#onChange()
    this.#sendPending()
    if (state.length > 0) {
      const frame = this.#frameOf(state)
      for (const receiver of ready) {
        this.#waiting.delete(receiver)
        this.#current.add(receiver)
        receiver.sendUpdates(frame)
      }
    }
    this.#nextAtMs = startMs + Math.max(FRAME_INTERVAL_MS, SHARE * (performance.now() - startMs))
    this.#timer = undefined
  }

  #state(): Update[] {
    const updates: Update[] = []
    this.#lab.subscribe((update) => updates.push(update))()
    return updates
  }

  #sendPending(): void {
    const updates = this.#pending
    this.#pending = []
    if (updates.length === 0 || this.#current.size === 0) return
    const frame = this.#frameOf(thinned(updates))
    for (const receiver of this.#current) {
      if (!receiver.isBehind) receiver.sendUpdates(frame)
      else this.restart(receiver)
    }
  }

  #frameOf(updates: Update[]): Buffer {
    const disclosure = this.#disclosure()
    const body = encode({ updates: redact(updates, disclosure), showsValues: disclosure.showsValues })
    return Buffer.concat([headerOf(UPDATES_ID), body])
  }
}

/** Counts the traffic events beyond the limit instead of sending them, as the lab does in a busy batch. */
function thinned(updates: readonly Update[]): Update[] {
  let left = TRAFFIC_PER_FRAME
  const isSent = ({ type }: Recorded): boolean => !TRAFFIC_TYPES.has(type) || left-- > 0
  return updates.map((update): Update | Batch => {
    if (update.kind === 'state') return update
    const events = update.events.filter(isSent)
    return { ...update, events, droppedPulses: update.droppedPulses + update.events.length - events.length }
  })
}
