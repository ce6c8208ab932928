/**
 * The test of Gibbons and Korach ("Testing shared memories", 1997) for distinct values, in O(n log n).
 *
 * A write and the reads of its value form a cluster, which is contiguous in any linearization. Cluster A precedes B if
 * A's first response is earlier than B's last request; the interval between these two times of a cluster is its zone. A
 * history is linearizable exactly if no read precedes its write, and no two clusters precede each other.
 */
import {
  isDelete,
  type Operation,
  type Steps,
  type Value,
  type Violation,
  writesByValue
} from './linearizability-history'

const OPERATIONS_PER_STEP = 4096

/**
 * The reads that contradict the operations that ended before them. The history must have no losses. If it has deletes,
 * a read of null has no unique write and is skipped, so an empty result does not prove linearizability.
 */
export function* zoneViolations(history: readonly Operation[], initial: Value): Steps<Violation[]> {
  const writes = writesByValue(history, initial)
  const hasDeletes = history.some(isDelete)
  const answered = history.filter(({ endMs }) => endMs !== Infinity).sort((a, b) => a.endMs - b.endMs)
  const zones = new Zones(answered.length + 1)
  const clusters = new Map<Value, number>([[initial, zones.add(initial, -Infinity, -Infinity)]])
  const violations: Violation[] = []
  for (const [i, operation] of answered.entries()) {
    if (i % OPERATIONS_PER_STEP === 0) yield
    const { kind, value, startMs, endMs } = operation
    if (value === null && hasDeletes) {
      if (kind === 'write') zones.add(null, endMs, startMs)
      continue
    }
    const cluster = clusters.get(value)
    if (cluster === undefined) {
      const write = writes.get(value)
      if (write === undefined || write.startMs > endMs) violations.push({ operation, allowed: [zones.newestValue()] })
      else clusters.set(value, zones.add(value, endMs, Math.max(startMs, write.startMs)))
    } else if (kind === 'read') {
      const newer = zones.extend(cluster, startMs)
      if (newer !== undefined) violations.push({ operation, allowed: [newer] })
    }
  }
  return violations
}

/** The zones of clusters, numbered in order of first response. */
class Zones {
  readonly #values: Value[] = []
  readonly #firstEndMs: number[] = []
  readonly #lastStartMs: number[] = []
  /** A segment tree: each entry is the cluster with the latest request in its range. Cluster 0 is the default. */
  readonly #tree: Int32Array
  readonly #capacity: number

  constructor(capacity: number) {
    this.#capacity = capacity
    this.#tree = new Int32Array(2 * capacity)
  }

  add(value: Value, firstEndMs: number, lastStartMs: number): number {
    const cluster = this.#values.push(value) - 1
    this.#firstEndMs.push(firstEndMs)
    this.#setLastStart(cluster, lastStartMs)
    return cluster
  }

  /** Adds a read to a cluster, unless another cluster must lie between the two; then returns that cluster's value. */
  extend(cluster: number, startMs: number): Value | undefined {
    if (startMs <= (this.#lastStartMs[cluster] as number)) return undefined
    const preceding = this.#countEndedBefore(startMs)
    const other = this.#later(this.#latest(1, Math.min(cluster, preceding)), this.#latest(cluster + 1, preceding))
    if (other > 0 && (this.#lastStartMs[other] as number) > (this.#firstEndMs[cluster] as number))
      return this.#values[other]
    this.#setLastStart(cluster, startMs)
    return undefined
  }

  newestValue(): Value {
    return this.#values[this.#latest(1, this.#values.length)] as Value
  }

  #countEndedBefore(atMs: number): number {
    let [low, high] = [0, this.#firstEndMs.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#firstEndMs[middle] as number) < atMs) low = middle + 1
      else high = middle
    }
    return low
  }

  #setLastStart(cluster: number, atMs: number): void {
    this.#lastStartMs[cluster] = atMs
    for (let i = cluster + this.#capacity; i > 0; i >>= 1) this.#tree[i] = this.#later(this.#tree[i] as number, cluster)
  }

  /** The cluster in [from, to) with the latest request; 0 if the range is empty. */
  #latest(from: number, to: number): number {
    let best = 0
    for (let low = from + this.#capacity, high = to + this.#capacity; low < high; low >>= 1, high >>= 1) {
      if (low % 2 === 1) best = this.#later(best, this.#tree[low++] as number)
      if (high % 2 === 1) best = this.#later(best, this.#tree[--high] as number)
    }
    return best
  }

  /** Cluster 0, the initial value, precedes all others. */
  #later(a: number, b: number): number {
    if (a === 0 || b === 0) return a + b
    return (this.#lastStartMs[b] as number) > (this.#lastStartMs[a] as number) ? b : a
  }
}
