/** A counting semaphore with a FIFO queue. */
export class Semaphore {
  #free: number
  readonly #waiting: (() => void)[] = []

  /** `atOnce` is the number of permits. */
  constructor(atOnce: number) {
    this.#free = atOnce
  }

  /** Acquires a permit and resolves with the function that releases it. Releasing twice has no effect. */
  async take(): Promise<() => void> {
    if (this.#free > 0) this.#free--
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    let ended = false
    return () => {
      if (ended) return
      ended = true
      const next = this.#waiting.shift()
      if (next === undefined) this.#free++
      else next()
    }
  }
}
