/** Three replicas per record: the time to restore them after a crash, and the cost of a join. */
import { performance } from 'node:perf_hooks'
import type { ReplicaCountsView } from '../src/shared/model/types'
import type { BenchLab } from './bench-lab'
import { untilRight } from './bench-lab'
import { median, type Report } from './figures'
import { pick, startedRing } from './ring'

const REPLICAS = 3
const LIMIT_MS = 120_000

/** A ring with `keys` fully replicated records. */
async function filledRing(
  nodes: number,
  keys: number
): Promise<{ bench: BenchLab; replicaCounts: () => ReplicaCountsView | null }> {
  const bench = await startedRing(nodes, REPLICAS)
  let replicaCounts: ReplicaCountsView | null = null
  bench.host.onBatch((batch) => (replicaCounts = batch.copies ?? replicaCounts))
  const request = { op: 'put' as const, count: keys, inFlight: 64, valueBytes: 100, prefix: 'copies-' }
  await bench.host.call('workload', request)
  const read = (): ReplicaCountsView | null => replicaCounts
  await until(() => read()?.short === 0)
  return { bench, replicaCounts: read }
}

/** From the crash of a node until every key has all its copies again. */
export async function replicasRestored(report: Report, nodes: number, keys: number, runs: number): Promise<void> {
  const { bench, replicaCounts } = await filledRing(nodes, keys)
  const tookMs: number[] = []
  for (let run = 0; run < runs; run++) {
    const victim = await pick(bench)
    const startMs = performance.now()
    // The batch that reports the missing replicas arrives before the reply.
    await bench.host.call('crash', { node: victim })
    await until(() => replicaCounts()?.short === 0)
    tookMs.push(performance.now() - startMs)
    await bench.host.call('restart', { node: victim })
    await untilRight(bench.host, true)
    await until(() => replicaCounts()?.short === 0)
  }
  await bench.close()
  const note = `${keys} keys, ${REPLICAS} copies each`
  report.add({ name: `copies_restored_ms/${nodes}`, value: median(tookMs), unit: 'ms', note })
}

/** A node joins a ring with many keys: the time until it serves its range, and the host's longest stall. */
export async function joinWithKeys(report: Report, nodes: number, keys: number): Promise<void> {
  const { bench } = await filledRing(nodes, keys)
  let worstMs = 0
  bench.host.onBatch((batch) => (worstMs = Math.max(worstMs, batch.load?.lag?.maxMs ?? 0)))
  const startMs = performance.now()
  const { node } = await bench.host.call('add', { id: null, port: 0 })
  for (let isUp = false; !isUp;) {
    const { nodes: views } = await bench.host.call('views', {})
    isUp = views.some((view) => view.id === node.id && view.state === 'running')
    if (!isUp) await pause(5)
  }
  const tookMs = performance.now() - startMs
  // The host reports the lag of each second only after it ends.
  await pause(1100)
  await bench.close()
  const name = `${keys / 1000}k`
  report.add({ name: `join_ms/${name}`, value: tookMs, unit: 'ms', note: `${nodes} nodes` })
  report.add({ name: `join_stall_ms/${name}`, value: worstMs, unit: 'ms' })
}

async function until(isSo: () => boolean): Promise<void> {
  const endMs = performance.now() + LIMIT_MS
  while (!isSo()) {
    if (performance.now() > endMs) throw new Error(`copies not in place after ${LIMIT_MS} ms`)
    await pause(1)
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
