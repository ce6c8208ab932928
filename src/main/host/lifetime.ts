/** Something that ends: whoever waits in the meantime hears of the end at once, and not when its own answer comes. */
import { LabFailure } from './failure'

export class Lifetime {
  readonly #waiting = new Set<(error: LabFailure) => void>()
  #ending: LabFailure | null = null

  /** Whoever waits fails with this reason, and whoever comes later. The first reason counts. */
  end(reason: string): void {
    if (this.#ending !== null) return
    this.#ending = new LabFailure('cancelled', reason)
    for (const reject of this.#waiting) reject(this.#ending)
    this.#waiting.clear()
  }

  /** What `promise` brings, or LabFailure `cancelled` as soon as the end comes; `late` is given what comes afterwards. */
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
