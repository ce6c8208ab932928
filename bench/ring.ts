/** Convergence, repair, hops and lookup latency. */
import { performance } from 'node:perf_hooks'
import { DEFAULT_REPLICAS } from '../src/shared/ring/limits'
import type { LookupView } from '../src/shared/model/types'
import { benchLab, type BenchLab, untilRight } from './bench-lab'
import { median, quantile, type Report } from './figures'
import { benchLinks } from './links'

/** Marks the figures that depend on the replication factor. */
const DEFAULT_PREFIX = `n${DEFAULT_REPLICAS}_`

/** The time from starting all nodes at once until predecessors, successor lists and fingers are correct. */
export async function converge(report: Report, nodes: number, runs: number): Promise<void> {
  const tookMs: number[] = []
  const rpcs: number[] = []
  for (let run = 0; run < runs; run++) {
    const bench = await benchLab(DEFAULT_REPLICAS)
    let count = 0
    bench.host.onBatch((batch) => (count += batch.rpcs))
    const startMs = performance.now()
    await bench.host.call('start', { count: nodes, ids: [] })
    await untilRight(bench.host, true)
    tookMs.push(performance.now() - startMs)
    await bench.host.call('step', {})
    rpcs.push(count / nodes)
    await bench.close()
  }
  report.add({
    name: `converge_ms/${DEFAULT_PREFIX}${nodes}`,
    value: median(tookMs),
    unit: 'ms',
    note: `median of ${runs}, worst ${Math.round(Math.max(...tookMs))} ms, ${Math.round(median(rpcs))} RPCs per node`
  })
}

/** The time from one crash until all other predecessors and successor lists are correct. */
export async function crashRepair(report: Report, nodes: number, runs: number): Promise<void> {
  const bench = await startedRing(nodes, DEFAULT_REPLICAS)
  const tookMs: number[] = []
  for (let run = 0; run < runs; run++) {
    const victim = await pick(bench)
    const startMs = performance.now()
    await bench.host.call('crash', { node: victim })
    await untilRight(bench.host, false)
    tookMs.push(performance.now() - startMs)
    await bench.host.call('restart', { node: victim })
    await untilRight(bench.host, true)
  }
  await bench.close()
  report.add({
    name: `crash_repair_ms/${DEFAULT_PREFIX}${nodes}`,
    value: median(tookMs),
    unit: 'ms',
    note: `median of ${runs}, worst ${Math.round(Math.max(...tookMs))} ms`
  })
}

/** The number of nodes that crash at once. */
const CRASHES = 5

/** The time from several simultaneous crashes until no finger points to a dead node. */
export async function fingersRight(report: Report, nodes: number, runs: number): Promise<void> {
  const bench = await startedRing(nodes, DEFAULT_REPLICAS)
  const tookMs: number[] = []
  for (let run = 0; run < runs; run++) {
    const victims: string[] = []
    while (victims.length < CRASHES) {
      const victim = await pick(bench)
      if (!victims.includes(victim)) victims.push(victim)
    }
    const startMs = performance.now()
    await Promise.all(victims.map((node) => bench.host.call('crash', { node })))
    await untilRight(bench.host, true)
    tookMs.push(performance.now() - startMs)
    for (const node of victims) await bench.host.call('restart', { node })
    await untilRight(bench.host, true)
  }
  await bench.close()
  report.add({
    name: `fingers_right_ms/${DEFAULT_PREFIX}${nodes}`,
    value: median(tookMs),
    unit: 'ms',
    note: `from ${CRASHES} crashes at once; median of ${runs}, worst ${Math.round(Math.max(...tookMs))} ms`
  })
}

/** Warm-up lookups, as a multiple of the measured ones, so that every node has opened its links. */
const WARM_UP = 5

/** Hops and latency of lookups one at a time, beside raw round trips of the same run. */
export async function lookups(report: Report, nodes: number, count: number): Promise<void> {
  const bench = await startedRing(nodes, DEFAULT_REPLICAS)
  const views: LookupView[] = []
  const warmUp = count * WARM_UP
  for (let i = 0; i < warmUp + count; i++) {
    const { lookup } = await bench.host.call('request', {
      from: null,
      op: 'lookup',
      key: `bench-${i}`,
      id: null,
      value: null,
      ttlMs: 0
    })
    if (i >= warmUp) views.push(lookup)
  }
  // The baseline for a hop: a round trip between the same nodes, after the same warm-up.
  const { oneUs: ringLinkUs } = await bench.host.call('ringLink', { count: Math.max(count, 2000) })
  await bench.close()
  const raw = await benchLinks({ inFlight: [16], budgetMs: 700 })
  const hops = views.reduce((sum, view) => sum + view.hops, 0) / views.length
  const p50Us = median(views.map((view) => view.tookMs)) * 1000
  const p99Us =
    quantile(
      views.map((view) => view.tookMs),
      0.99
    ) * 1000
  report.add({
    name: `hops/${nodes}`,
    value: hops,
    unit: '',
    note: `forward hops to the predecessor, ${count} lookups`
  })
  report.add({ name: 'lookup_p50_us', value: p50Us, unit: 'µs', note: `p99 ${Math.round(p99Us)} µs, ${nodes} nodes` })
  report.add({
    name: 'raw_us/link',
    value: raw.link.oneUs,
    unit: 'µs',
    note: `${raw.link.perSecond[16]}/s with 16 in flight`
  })
  report.add({
    name: 'raw_us/unary',
    value: raw.unary.oneUs,
    unit: 'µs',
    note: `${raw.unary.perSecond[16]}/s with 16 in flight`
  })
  report.add({ name: 'raw_us/ring_link', value: ringLinkUs, unit: 'µs', note: 'between random pairs of the same ring' })
}

export async function hopsOf(report: Report, nodes: number, count: number): Promise<void> {
  const bench = await startedRing(nodes, DEFAULT_REPLICAS)
  let hops = 0
  for (let i = 0; i < count; i++) {
    const request = { from: null, op: 'lookup' as const, key: `hops-${i}`, id: null, value: null, ttlMs: 0 }
    hops += (await bench.host.call('request', request)).lookup.hops
  }
  await bench.close()
  report.add({ name: `hops/${nodes}`, value: hops / count, unit: '', note: `${count} lookups` })
}

export async function startedRing(nodes: number, replicas = 1): Promise<BenchLab> {
  const bench = await benchLab(replicas)
  await bench.host.call('start', { count: nodes, ids: [] })
  await untilRight(bench.host, true)
  return bench
}

let picked = 0

/** A running node, another one each time. */
export async function pick(bench: BenchLab): Promise<string> {
  const { nodes } = await bench.host.call('views', {})
  const running = nodes.filter((view) => view.state === 'running')
  picked += 7
  return (running[picked % running.length] as { id: string }).id
}
