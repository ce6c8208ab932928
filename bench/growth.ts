/** The program with its default settings: the time to launch it, to grow its ring, and the cost of that ring at rest. */
import { setTimeout as sleep } from 'node:timers/promises'
import { DEFAULT_NODES, DEFAULT_SAMPLE_KEYS } from '../src/shared/ring/limits'
import { median, type Report } from './figures'
import { processorMs, processorShare, residentMb } from './processor'
import { ServedLab } from './served-lab'

const DEFAULT_RING = { nodes: DEFAULT_NODES, sampleKeys: DEFAULT_SAMPLE_KEYS }
const GROWN = 256
const POLL_MS = 250
const LIMIT_MS = 180_000
/** Time for maintenance to back off to its slow period. */
const CALM_MS = 15_000
/** One interval of anti-entropy. */
const REST_MS = 20_000

/** From the launch of `torus-lab serve` until its ring holds the sample keys, and its cost at rest after that. */
export async function launchFigures(report: Report, app: string, runs: number): Promise<void> {
  const tookMs: number[] = []
  const usedMs: number[] = []
  for (let run = 0; run < runs; run++) {
    const startMs = performance.now()
    const lab = await ServedLab.start({ app, ...DEFAULT_RING })
    tookMs.push(performance.now() - startMs)
    usedMs.push(processorMs(lab.processId) ?? Number.NaN)
    await lab.stop()
  }
  report.add({ name: 'launch_ms', value: median(tookMs), unit: 'ms', note: `median of ${runs}` })
  report.add({ name: 'launch_cpu_ms', value: median(usedMs), unit: 'ms', note: 'all threads' })
  await restFigures(report, app)
}

/** The CPU time of `torus-lab serve` at rest, with the default ring and with a large one. */
async function restFigures(report: Report, app: string): Promise<void> {
  for (const nodes of [DEFAULT_NODES, GROWN]) {
    const lab = await ServedLab.start({ app, ...DEFAULT_RING, nodes })
    try {
      await sleep(2 * CALM_MS)
      // A large ring checks its fingers at the usual rate for about a minute.
      for (const name of nodes === GROWN ? ['early_rest', 'rest'] : ['rest']) {
        const share = (await processorShare(lab.processId, 2 * REST_MS)) ?? Number.NaN
        report.add({ name: `${name}_cpu_pct/${nodes}`, value: share, unit: '% of a core' })
      }
    } finally {
      await lab.stop()
    }
  }
}

/** Compares a fresh start of a large ring with growing the default ring to that size, as *Add many* does. */
export async function growFigures(report: Report, app: string): Promise<void> {
  const empty = await ServedLab.start({ app, nodes: 0 })
  const fresh = { count: GROWN, sampleKeys: DEFAULT_SAMPLE_KEYS }
  const freshMs = await untilIdeal(empty, () => empty.call('lab.start', fresh)).finally(() => empty.stop())
  report.add({ name: `fresh_ms/${GROWN}`, value: freshMs, unit: 'ms' })
  const lab = await ServedLab.start({ app, ...DEFAULT_RING })
  try {
    const count = GROWN - DEFAULT_NODES
    const usedMs = (): number => processorMs(lab.processId) ?? Number.NaN
    const beforeMs = usedMs()
    const grownMs = await untilIdeal(lab, () => lab.call('node.addMany', { count }))
    const note = `from ${DEFAULT_NODES} nodes; ${(grownMs / freshMs).toFixed(1)} times the fresh start`
    report.add({ name: `grow_ms/${GROWN}`, value: grownMs, unit: 'ms', note })
    report.add({ name: 'join_cpu_ms', value: (usedMs() - beforeMs) / count, unit: 'ms', note: 'all threads' })
    await sleep(CALM_MS)
    const share = (await processorShare(lab.processId, REST_MS)) ?? Number.NaN
    report.add({ name: `grown_idle_cpu_pct/${GROWN}`, value: share, unit: '% of a core' })
    report.add({ name: `grown_rss_mb/${GROWN}`, value: residentMb(lab.processId) ?? Number.NaN, unit: 'MB' })
  } finally {
    await lab.stop()
  }
}

/** The time from the start of `command` until all nodes are live and the ring is ideal, fingers included. */
async function untilIdeal(lab: ServedLab, command: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await command()
  for (;;) {
    const { level, live, behind } = (await lab.call('lab.state', {})).health
    const tookMs = performance.now() - startMs
    if (level === 'ideal' && live === GROWN && behind.length === 0) return tookMs
    if (tookMs > LIMIT_MS) throw new Error(`ring not ideal after ${LIMIT_MS} ms: ${level}, ${live} nodes`)
    await sleep(POLL_MS)
  }
}
