import { MAX_UPDATES_AHEAD, type NumberedUpdate } from '../../shared/api/connection'
import type { Update } from '../../shared/model/schemas/stream'
import type { LabApi } from './lab-api'

/** The destination of a subscription. */
export interface UpdateSink {
  send(message: NumberedUpdate): void
  /** Whether sent messages are piling up on this side. */
  isCongested(): boolean
}

/**
 * One window's updates, with bounded memory. While the window is behind (too many unacknowledged updates, or a
 * congested sink), this unsubscribes from the lab. Once the window catches up, it restarts with a `state`.
 */
export class Subscription {
  readonly #lab: LabApi
  readonly #sink: UpdateSink
  #unsubscribe: (() => void) | null = null
  #sent = 0
  #acknowledged = 0
  #isStopped = false

  constructor(lab: LabApi, sink: UpdateSink) {
    this.#lab = lab
    this.#sink = sink
  }

  /** Whether updates are held back until the window has caught up. */
  get isBehind(): boolean {
    return this.#unsubscribe === null && !this.#isStopped
  }

  /** Starts or restarts with a `state`. A window that is behind gets it once it has caught up. */
  restart(): void {
    this.#pause()
    if (!this.#isStopped && !this.#mustWait()) this.#listen()
  }

  /** The window has processed update `n`. */
  acknowledge(n: number): void {
    if (!Number.isSafeInteger(n) || n <= this.#acknowledged || n > this.#sent) return
    this.#acknowledged = n
    this.drained()
  }

  /** The sink may no longer be congested. */
  drained(): void {
    if (this.isBehind && this.#sent - this.#acknowledged <= MAX_UPDATES_AHEAD / 2 && !this.#sink.isCongested())
      this.#listen()
  }

  stop(): void {
    this.#isStopped = true
    this.#pause()
  }

  #listen(): void {
    // The lab may call back before `subscribe` returns, and once more after unsubscribing.
    let isCurrent = true
    let end: (() => void) | null = null
    this.#unsubscribe = () => {
      isCurrent = false
      end?.()
    }
    end = this.#lab.subscribe((update) => {
      if (isCurrent) this.#deliver(update)
    })
    if (!isCurrent) end()
  }

  #deliver(update: Update): void {
    if (this.#mustWait()) {
      this.#pause()
      return
    }
    this.#sent++
    this.#sink.send({ t: 'update', n: this.#sent, update })
  }

  #mustWait(): boolean {
    return this.#sent - this.#acknowledged >= MAX_UPDATES_AHEAD || this.#sink.isCongested()
  }

  #pause(): void {
    this.#unsubscribe?.()
    this.#unsubscribe = null
  }
}
