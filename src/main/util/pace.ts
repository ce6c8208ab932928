/** Splits long computations so that they do not block the event loop. */

/** How long to work before yielding. */
const WORK_MS = 8

let suspensions = 0

/**
 * Makes computations run without yielding until the returned function is called. Virtual time needs that: it would
 * advance during a yield, by an amount that depends on the speed of the machine.
 */
export function suspendPacing(): () => void {
  suspensions++
  return () => void suspensions--
}

/** Whether work must finish within the current tick of the event loop. */
export const isPacingSuspended = (): boolean => suspensions > 0

/** Yields to the event loop. */
export const turn = (): Promise<void> =>
  isPacingSuspended() ? Promise.resolve() : new Promise((resolve) => setImmediate(resolve))

export class Pacer {
  #sinceMs = performance.now()

  /** Yields if the work has run for a few ms since the last yield. */
  async rest(): Promise<void> {
    if (isPacingSuspended() || performance.now() - this.#sinceMs < WORK_MS) return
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
