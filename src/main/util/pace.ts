/** Splits long computations so that they do not block the event loop. */

/** How long to work before yielding. */
const WORK_MS = 8

/** Yields to the event loop. */
export const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

export class Pacer {
  #sinceMs = performance.now()

  /** Yields if the work has run for a few ms since the last yield. */
  async rest(): Promise<void> {
    if (performance.now() - this.#sinceMs < WORK_MS) return
    await turn()
    this.#sinceMs = performance.now()
  }
}

/** Calls `work` for each item, yielding to the event loop periodically. */
export async function eachPaced<T>(items: Iterable<T>, work: (item: T) => void): Promise<void> {
  const pace = new Pacer()
  let count = 0
  for (const item of items) {
    work(item)
    // Reading the clock for every item would cost more than most work.
    if (++count % 64 === 0) await pace.rest()
  }
}

/** Passes `parts` through, yielding to the event loop periodically. */
export async function* paced<T>(parts: Iterable<T>): AsyncGenerator<T> {
  const pace = new Pacer()
  for (const part of parts) {
    yield part
    await pace.rest()
  }
}
