/** Benchmark load: a closed loop of puts or gets with a fixed number in flight. */
import { quantile } from '../../../shared/util/quantile'
import { LabFailure } from '../protocol/failure'
import type { WorkloadRequest, WorkloadResult } from '../protocol/operations'
import type { Random } from '../../chord/ports'

export interface WorkloadDeps {
  now: () => number
  put: (key: string, value: Uint8Array) => Promise<unknown>
  get: (key: string) => Promise<unknown>
}

/** How many keys a workload cycles through. */
export const WORKLOAD_KEYS = 10_000

/** Runs `count` requests on the keys `prefix` + number. Gets read what a put workload with the same prefix wrote. */
export async function runWorkload(request: WorkloadRequest, deps: WorkloadDeps): Promise<WorkloadResult> {
  const { op, count, inFlight, valueBytes, prefix, first = 0 } = request
  const value = new Uint8Array(valueBytes).fill(120)
  const took = new Float64Array(count)
  let next = 0
  let failed = 0
  const worker = async (): Promise<void> => {
    while (next < count) {
      const at = next++
      const startedMs = deps.now()
      const key = `${prefix}${(first + at) % WORKLOAD_KEYS}`
      try {
        await (op === 'put' ? deps.put(key, value) : deps.get(key))
      } catch {
        failed++
      }
      took[at] = deps.now() - startedMs
    }
  }
  const startedMs = deps.now()
  await Promise.all(Array.from({ length: inFlight }, worker))
  const tookMs = deps.now() - startedMs
  took.sort()
  const at = (share: number): number => quantile(took, share) ?? 0
  return { count, failed, tookMs, perSecond: (count / tookMs) * 1000, p50Ms: at(0.5), p99Ms: at(0.99) }
}

/** The part of a running node that `measureLinks` uses. */
export type LinkEnd<T> = { roundTrip: (to: T) => Promise<void>; isLinked: (to: T) => boolean }

/** The median of `count` sequential round trips between random pairs of nodes, in µs. Needs at least two nodes. */
export async function measureLinks<T extends LinkEnd<T>>(
  nodes: readonly T[],
  count: number,
  deps: { now(): number; random: Random }
): Promise<number> {
  const took = new Float64Array(count)
  for (let i = 0; i < count; i++) {
    const from = Math.floor(deps.random.next() * nodes.length)
    const to = (from + 1 + Math.floor(deps.random.next() * (nodes.length - 1))) % nodes.length
    const [a, b] = [nodes[from], nodes[to]]
    if (a === undefined || b === undefined) throw new LabFailure('conflict', `too few nodes: ${nodes.length}`)
    // Do not measure the time to open the link.
    if (!a.isLinked(b)) await a.roundTrip(b)
    const startedMs = deps.now()
    await a.roundTrip(b)
    took[i] = deps.now() - startedMs
  }
  took.sort()
  return (took[Math.floor(count / 2)] ?? 0) * 1000
}
