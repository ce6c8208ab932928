/** How long a Raft group has no leader after its leader crashes. */
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeRef, NodeView } from '../src/shared/model/types'
import { benchLab, type BenchLab, untilRight } from './bench-lab'
import { median, quantile, type Report } from './figures'

const LIMIT_MS = 60_000

/** Repeatedly crashes the leader of five nodes, restarting each before the next crash. */
export async function elections(report: Report, runs: number): Promise<void> {
  const bench = await benchLab()
  await bench.host.call('start', { count: 8, ids: [] })
  await untilRight(bench.host, true)
  const { nodes } = await bench.host.call('views', {})
  const members = nodes.slice(0, 5).map(({ id, address }): NodeRef => ({ id, address }))
  const form = { do: 'form', nodes: members.slice(1) } as const
  await bench.host.call('order', { node: members[0]?.id ?? '', order: { service: 'raft', order: form } })
  const tookMs: number[] = []
  const terms: number[] = []
  for (let run = 0; run < runs; run++) {
    const old = await leader(bench, 0)
    const startMs = performance.now()
    await bench.host.call('crash', { node: old.id })
    const next = await leader(bench, old.term)
    tookMs.push(performance.now() - startMs)
    terms.push(next.term - old.term)
    await bench.host.call('restart', { node: old.id })
    await until(bench, (views) => views.find(({ id }) => id === old.id)?.services?.raft?.leader === next.id || null)
  }
  await bench.close()
  report.add({
    name: 'leaderless_ms',
    value: median(tookMs),
    unit: 'ms',
    note: `median of ${runs} crashed leaders, p95 ${Math.round(quantile(tookMs, 0.95))} ms, worst ${Math.round(Math.max(...tookMs))} ms`
  })
  report.add({
    name: 'leaderless_terms',
    value: Math.max(...terms),
    unit: '',
    note: `most terms needed to elect a leader; one was enough in ${terms.filter((one) => one === 1).length} of ${runs}`
  })
}

/** Waits for the leader of a term later than `after`. */
function leader(bench: BenchLab, after: number): Promise<{ id: string; term: number }> {
  return until(bench, (views) => {
    for (const { id, state, services } of views) {
      const raft = services?.raft
      if (state === 'running' && raft?.role === 'leader' && raft.term > after) return { id, term: raft.term }
    }
    return null
  })
}

async function until<T>(bench: BenchLab, check: (views: readonly NodeView[]) => T | null): Promise<T> {
  const endMs = performance.now() + LIMIT_MS
  for (;;) {
    const found = check((await bench.host.call('views', {})).nodes)
    if (found !== null) return found
    if (performance.now() > endMs) throw new Error(`timed out after ${LIMIT_MS} ms`)
    await sleep(4)
  }
}
