/** A few turns at once; who comes when all are taken waits. First come, first served. */
export class Semaphore {
  #free: number
  readonly #waiting: (() => void)[] = []

  /** `atOnce` turns may be taken at the same time. */
  constructor(atOnce: number) {
    this.#free = atOnce
  }

  /** Resolves when it is one's turn, with how to end it; ending it twice does nothing. */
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
