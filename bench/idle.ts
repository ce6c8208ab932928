/** The cost of an idle ring, measured in a dedicated process. */
import { performance } from 'node:perf_hooks'
import type { Report } from './figures'
import { inChild, replicasPrefix } from './load'
import { startedRing } from './ring'

/** Time for maintenance to back off to its slow period. */
const CALM_MS = 8000
const MEASURE_MS = 10_000

interface IdleResult {
  cpuPct: number
  rssMb: number
  rpcsPerSecond: number
}

export interface IdleCase {
  nodes: number
  keys: number
  replicas?: number
}

export async function idle(report: Report, { nodes, keys, replicas = 1 }: IdleCase): Promise<void> {
  const name = `${replicasPrefix(replicas)}${nodes}`
  const ring = ['--idle', String(nodes), '--keys', String(keys), '--copies', String(replicas)]
  const { cpuPct, rssMb, rpcsPerSecond } = await inChild<IdleResult>(ring)
  const note = `${keys} keys, ${rpcsPerSecond.toFixed(0)} RPCs/s`
  report.add({ name: `idle_cpu_pct/${name}`, value: cpuPct, unit: '% of a core', note })
  report.add({ name: `rss_mb/${name}`, value: rssMb, unit: 'MB' })
}

export async function runIdle(nodes: number, keys: number, replicas: number): Promise<IdleResult> {
  const bench = await startedRing(nodes, replicas)
  let rpcs = 0
  bench.host.onBatch((batch) => (rpcs += batch.rpcs))
  if (keys > 0) {
    const source = { kind: 'generate' as const, count: keys, prefix: 'idle:' }
    await bench.host.call('bulk', { task: 'idle', title: 'idle', from: null, source })
  }
  await sleep(CALM_MS)
  const rpcsBefore = rpcs
  const cpuBefore = process.cpuUsage()
  const startMs = performance.now()
  await sleep(MEASURE_MS)
  const tookMs = performance.now() - startMs
  const { user, system } = process.cpuUsage(cpuBefore)
  const cpuPct = (user + system) / 10 / tookMs
  const rpcsPerSecond = ((rpcs - rpcsBefore) / tookMs) * 1000
  const rssMb = process.memoryUsage().rss / 1e6
  await bench.close()
  return { cpuPct, rssMb, rpcsPerSecond }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
