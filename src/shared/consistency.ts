/**
 * How many copies a request has to do with, where there are several of each record, and what that promises.
 * docs/replication.md says why.
 */

/** Requests that any member answers, with this many copies: the names are those of Cassandra. */
const COUNTS = ['one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight'] as const

/**
 * `quorum`: a majority of the view, so that reads and writes of one key are linearizable. `all`: the same, and a write is on
 * every copy when it is acknowledged. `one` to `eight`: whichever member is asked does it, with so many copies, whoever else
 * does so at the same time.
 */
export const CONSISTENCIES = ['quorum', 'all', ...COUNTS] as const
export type Consistency = (typeof CONSISTENCIES)[number]

/** The copies that a request asks for by number; null where the view decides. */
export function countOf(consistency: Consistency): number | null {
  const at = (COUNTS as readonly string[]).indexOf(consistency)
  return at < 0 ? null : at + 1
}

/** The consistency of so many copies, 1 to 8. */
export function consistencyOf(count: number): Consistency {
  return COUNTS[count - 1] as Consistency
}

/** More than half of so many. */
export function majorityOf(copies: number): number {
  return Math.floor(copies / 2) + 1
}

/** The number of copies that a write, or a read, has to do with when each record has `copies`. */
export function reach(consistency: Consistency, copies: number): number {
  if (consistency === 'all') return copies
  return Math.min(countOf(consistency) ?? majorityOf(copies), copies)
}

/** Whether every read meets a copy that holds the last acknowledged write, as long as nobody of the view is replaced. */
export function overlap(write: Consistency, read: Consistency, copies: number): boolean {
  return reach(write, copies) + reach(read, copies) > copies
}

/** What writes and reads of these kinds promise together, in one honest sentence. */
export function promise(write: Consistency, read: Consistency, copies: number): string {
  if (copies === 1) return 'One copy of each key: its owner answers, and a crash loses it.'
  const isOrdered = countOf(write) === null && countOf(read) === null
  if (isOrdered && write === 'all')
    return `Linearizable. A write is on all ${copies} copies when it is acknowledged; it fails while one is out of reach.`
  if (isOrdered)
    return `Linearizable: a read sees the last acknowledged write. Fails where ${reach(write, copies)} of ${copies} copies are out of reach.`
  const [w, r] = [reach(write, copies), reach(read, copies)]
  // Such a read is served from the coordinator's copy alone.
  if (countOf(read) === null)
    return 'A write may not reach the node that answers reads. Stale reads and lost updates are possible.'
  if (w === 1 && r === 1)
    return 'Any copy answers at once, also when cut off from the others. Stale reads and lost updates are possible.'
  if (overlap(write, read, copies))
    return `W ${w} + R ${r} > ${copies}: they overlap. A read meets the last write; of two at the same time one may be lost.`
  return `W ${w} + R ${r} ≤ ${copies}: they do not overlap. Stale reads and lost updates are possible.`
}
