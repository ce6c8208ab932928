/** A simulated node's call in flight. */
import type { NodeRef } from '../../shared/model/types'
import { ChordError } from '../chord/errors'
import type { Cancel } from '../chord/ports'
import type { Process } from './process'

export interface PendingOptions {
  process: Process
  to: NodeRef
  /** Describes the call in the timeout error. */
  what: string
  timeoutMs: number
  reject: (error: ChordError) => void
  /** Called once, when the call ends. */
  ended: (pending: Pending) => void
}

export class Pending {
  readonly to: string
  readonly sinceMs: number
  readonly #options: PendingOptions
  #leftMs: number
  #armedMs = 0
  #cancel: Cancel = () => {}
  #isOver = false

  constructor(options: PendingOptions) {
    const { to, process, timeoutMs } = options
    this.#options = options
    this.to = to.address
    this.sinceMs = process.now()
    this.#leftMs = timeoutMs
    this.resumeDeadline()
  }

  /** Ends the call with `finish`, unless it has already ended. */
  settle(finish: () => void): void {
    if (this.#isOver) return
    this.abandon()
    this.#options.ended(this)
    finish()
  }

  fail(error: ChordError): void {
    this.settle(() => this.#options.reject(error))
  }

  /** Drops the call without settling it, because its process has died. */
  abandon(): void {
    this.#isOver = true
    this.#cancel()
  }

  /** Suspends the deadline while a message of the call is held. */
  suspendDeadline(): void {
    this.#cancel()
    this.#leftMs -= this.#options.process.now() - this.#armedMs
  }

  resumeDeadline(): void {
    if (this.#isOver) return
    const { process, timeoutMs, what } = this.#options
    this.#armedMs = process.now()
    this.#cancel = process.deadline(this.#leftMs, () =>
      this.fail(new ChordError('timeout', `no answer in ${timeoutMs} ms: ${what}`))
    )
  }
}
