/** A cancellation scope: when it ends, waiting callers fail at once instead of waiting for their results. */
import { LabFailure } from '../protocol/failure'
import type { ReasonCode } from '../../../shared/model/reasons'

export class Lifetime {
  readonly #waiting = new Set<(error: LabFailure) => void>()
  #ending: LabFailure | null = null

  get isOver(): boolean {
    return this.#ending !== null
  }

  /** Fails all current and future waiters with this reason. The first reason wins. */
  end(reason: string, reasonCode?: ReasonCode): void {
    if (this.#ending !== null) return
    this.#ending = new LabFailure('cancelled', reason, { reasonCode })
    for (const reject of this.#waiting) reject(this.#ending)
    this.#waiting.clear()
  }

  /** Settles like `promise`, but rejects with LabFailure `cancelled` at the end. `late` gets a later result. */
  unlessOver<T>(promise: Promise<T>, late: (value: T) => void = () => {}): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#ending !== null) reject(this.#ending)
      else this.#waiting.add(reject)
      promise.then(
        (value) => {
          this.#waiting.delete(reject)
          if (this.#ending === null) resolve(value)
          else late(value)
        },
        (cause: unknown) => {
          this.#waiting.delete(reject)
          reject(cause)
        }
      )
    })
  }
}
