/** Consistency levels: how many replicas a request involves, and what that guarantees (docs/run/guarantees.md). */

/** Levels that any replica can serve, with a fixed replica count. The names follow Cassandra's. */
const COUNTS = ['one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight'] as const

/**
 * `quorum`: a majority of the view, so reads and writes of one key are linearizable. `all`: the same, and a write is on
 * every replica when it is acknowledged. `one` to `eight`: the member that receives the request serves it with that
 * many replicas, without ordering it against concurrent requests.
 */
export const CONSISTENCIES = ['quorum', 'all', ...COUNTS] as const
export type Consistency = (typeof CONSISTENCIES)[number]

/** The replica count of a numbered level; null for `quorum` and `all`. */
export function countOf(consistency: Consistency): number | null {
  const at = (COUNTS as readonly string[]).indexOf(consistency)
  return at < 0 ? null : at + 1
}

/** The level for a replica count from 1 to 8. */
export function consistencyOf(count: number): Consistency {
  return COUNTS[count - 1] as Consistency
}

export function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1
}

/** How many replicas a read or write involves at replication factor `replicas`. */
export function reach(consistency: Consistency, replicas: number): number {
  if (consistency === 'all') return replicas
  return Math.min(countOf(consistency) ?? majorityOf(replicas), replicas)
}

/** Whether every read reaches a replica with the last acknowledged write, provided that the view does not change. */
export function overlap(write: Consistency, read: Consistency, replicas: number): boolean {
  return reach(write, replicas) + reach(read, replicas) > replicas
}

/** Describes to the user what this pair of write and read levels guarantees. */
export function promise(write: Consistency, read: Consistency, replicas: number): string {
  if (replicas === 1) return 'One copy of each key, on its owner. A crash loses it.'
  const isOrdered = countOf(write) === null && countOf(read) === null
  if (isOrdered && write === 'all')
    return `Linearizable. A write is on all ${replicas} copies when it is acknowledged; it fails while one is unreachable.`
  if (isOrdered)
    return `Linearizable: a read sees the last acknowledged write. Fails if ${replicas - majorityOf(replicas) + 1} of ${replicas} copies cannot be reached.`
  const [w, r] = [reach(write, replicas), reach(read, replicas)]
  // Quorum reads are served from the coordinator's replica alone.
  if (countOf(read) === null)
    return 'A write may not reach the node that answers reads. Stale reads and lost updates are possible.'
  if (w === 1 && r === 1)
    return 'Any copy answers at once, even when cut off from the others. Stale reads and lost updates are possible.'
  if (overlap(write, read, replicas))
    return `W ${w} + R ${r} > ${replicas}: they overlap. A read sees the last write unless the holders change. A concurrent write may be lost.`
  return `W ${w} + R ${r} ≤ ${replicas}: they do not overlap. Stale reads and lost updates are possible.`
}
