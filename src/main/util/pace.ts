/** Splits long computations so that they do not block the event loop. */

/** How long to work before yielding. A request takes several turns of the event loop, and waits this long in each. */
const WORK_MS = 3
/** A step that takes longer than this is followed by a pause, if the pacer allows pauses. */
const LONG_STEP_MS = 25
const MAX_PAUSE_MS = 1000
/** This many items are sorted or merged without reading the clock. */
const SORTED_AT_ONCE = 2048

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
  readonly #pauses: boolean
  #sinceMs = performance.now()

  /**
   * `pauses` is for steps that cannot be split, such as parsing a large text. A request would wait for one such step in
   * each of its turns, so a long step is followed by a pause of twice its length.
   */
  constructor({ pauses = false } = {}) {
    this.#pauses = pauses
  }

  /** Yields if the work has run for a few ms since the last yield. */
  async rest(): Promise<void> {
    const workedMs = performance.now() - this.#sinceMs
    if (isPacingSuspended() || workedMs < WORK_MS) return
    if (!this.#pauses || workedMs < LONG_STEP_MS) await turn()
    else await new Promise((resolve) => setTimeout(resolve, Math.min(2 * workedMs, MAX_PAUSE_MS)))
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

/** Like `filter`, but yields to the event loop periodically. */
export async function filterPaced<T>(items: Iterable<T>, isWanted: (item: T) => boolean): Promise<T[]> {
  const wanted: T[] = []
  await eachPaced(items, (item) => isWanted(item) && wanted.push(item))
  return wanted
}

/** Returns a sorted copy of `items`, yielding to the event loop periodically. It is a stable merge sort. */
export async function sortPaced<T>(
  items: readonly T[],
  order: (a: T, b: T) => number,
  pace = new Pacer()
): Promise<T[]> {
  await pace.rest()
  if (items.length <= SORTED_AT_ONCE) return [...items].sort(order)
  const middle = items.length >>> 1
  const left = await sortPaced(items.slice(0, middle), order, pace)
  const right = await sortPaced(items.slice(middle), order, pace)
  const merged: T[] = []
  let [i, j] = [0, 0]
  while (i < left.length && j < right.length) {
    merged.push((order(left[i] as T, right[j] as T) <= 0 ? left[i++] : right[j++]) as T)
    if (merged.length % SORTED_AT_ONCE === 0) await pace.rest()
  }
  return merged.concat(left.slice(i), right.slice(j))
}

/** Passes `parts` through, yielding to the event loop periodically. */
export async function* paced<T>(parts: Iterable<T>, pace = new Pacer()): AsyncGenerator<T> {
  for (const part of parts) {
    yield part
    await pace.rest()
  }
}
