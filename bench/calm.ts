/** The responsiveness of a large ring that has been at rest, when its nodes' rounds run in common phases. */
import { setTimeout as sleep } from 'node:timers/promises'
import { DEFAULT_SAMPLE_KEYS } from '../src/shared/ring/limits'
import { quantile, type Report } from './figures'
import { ServedLab } from './served-lab'

const NODES = 256
const REST_MS = 20_000
const GETS = 500
/** No divisor of the period, so that the gets meet every part of a phase. */
const GET_PAUSE_MS = 37
/** Every this many nodes, one hangs, so that no successor list holds two of them. */
const HANG_EVERY = 16
const POLL_MS = 200
const LIMIT_MS = 60_000

export async function calmFigures(report: Report, app: string): Promise<void> {
  const lab = await ServedLab.start({ app, nodes: NODES, sampleKeys: DEFAULT_SAMPLE_KEYS })
  try {
    await sleep(REST_MS)
    const tookMs = await getTimes(lab)
    report.add({ name: `calm_get_p50_ms/${NODES}`, value: quantile(tookMs, 0.5), unit: 'ms' })
    report.add({ name: `calm_get_p99_ms/${NODES}`, value: quantile(tookMs, 0.99), unit: 'ms', note: `${GETS} gets` })
    await sleep(REST_MS)
    report.add({ name: `calm_hang_noticed_ms/${NODES}`, value: await meanDetectionMs(lab), unit: 'ms', note: 'mean' })
  } finally {
    await lab.stop()
  }
}

async function getTimes(lab: ServedLab): Promise<number[]> {
  const tookMs: number[] = []
  for (let i = 0; i < GETS; i++) {
    const startMs = performance.now()
    await lab.call('key.get', { key: `calm:${i}` })
    tookMs.push(performance.now() - startMs)
    await sleep(GET_PAUSE_MS)
  }
  return tookMs
}

/** Hangs nodes, and returns the mean time until a hung node is no longer the successor of any node. */
async function meanDetectionMs(lab: ServedLab): Promise<number> {
  const ids = (await lab.call('lab.state', {})).nodes.map(({ id }) => id).sort()
  const hung = ids.filter((_, i) => i % HANG_EVERY === 0)
  const startMs = performance.now()
  await Promise.all(hung.map((node) => lab.call('node.hang', { node })))
  let totalMs = 0
  for (let left = hung; left.length > 0;) {
    await sleep(POLL_MS)
    const heads = new Set((await lab.call('lab.state', {})).nodes.map(({ successors }) => successors[0]))
    const tookMs = performance.now() - startMs
    if (tookMs > LIMIT_MS) throw new Error(`hung nodes not noticed after ${LIMIT_MS} ms: ${left.length}`)
    const unnoticed = left.filter((id) => heads.has(id))
    totalMs += tookMs * (left.length - unnoticed.length)
    left = unnoticed
  }
  return totalMs / hung.length
}
