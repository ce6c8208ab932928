/** Long work in a thread that others need as well. */

/** How long such work goes on without a rest, ms. */
const WORK_MS = 8

/** Lets everybody else have a turn. */
export const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

export class Pacer {
  #sinceMs = performance.now()

  /** The same when this work has gone on for a few ms. */
  async rest(): Promise<void> {
    if (performance.now() - this.#sinceMs < WORK_MS) return
    await turn()
    this.#sinceMs = performance.now()
  }
}

/** Does something with each of many, with turns for others between them. */
export async function eachPaced<T>(items: Iterable<T>, work: (item: T) => void): Promise<void> {
  const pace = new Pacer()
  let count = 0
  for (const item of items) {
    work(item)
    // Asking for the time each time would cost more than most work.
    if (++count % 64 === 0) await pace.rest()
  }
}

/** The same parts, with turns for others between them. */
export async function* paced<T>(parts: Iterable<T>): AsyncGenerator<T> {
  const pace = new Pacer()
  for (const part of parts) {
    yield part
    await pace.rest()
  }
}
