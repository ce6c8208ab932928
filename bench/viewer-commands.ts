/** What each command that viewers may send costs a large lab, and how it slows the presenter's puts. */
import { setTimeout as sleep } from 'node:timers/promises'
import { TestViewer } from '../src/main/gateway/share/test/test-viewer'
import { VIEWER_COMMANDS } from '../src/shared/api/viewer'
import { WALKTHROUGH_COMMAND } from '../src/shared/walkthrough/for-viewers'
import { DEFAULT_REPLICAS, MAX_BULK_KEYS } from '../src/shared/ring/limits'
import { subjectsIn } from '../src/shared/walkthrough/subjects'
import { median, quantile, type Report } from './figures'
import { processorMs } from './processor'
import { ServedLab } from './served-lab'

const VIEWERS = 30
const REQUEST_EVERY_MS = 200
const PUT_EVERY_MS = 100
/** Long enough for expensive commands to use up the burst that the limits allow. */
const WARM_UP_MS = 5000
const MEASURE_MS = 10_000

/** A command, a label, and its request number `n`. Requests differ where they can, so that viewers cannot share the replies. */
type Case = [command: string, label: string, request: (n: number) => object]

export async function viewerCommandFigures(report: Report, app: string, nodes: number, keys: number): Promise<void> {
  const lab = await ServedLab.start({ app, nodes })
  try {
    for (let left = keys; left > 0; left -= MAX_BULK_KEYS) {
      await lab.call('key.generate', { count: Math.min(left, MAX_BULK_KEYS) })
      while ((await lab.call('lab.state', {})).tasks.some(({ state }) => state === 'running')) await sleep(2000)
    }
    const cases = await casesOf(lab)
    const missing = [...VIEWER_COMMANDS].filter((name) => !cases.some(([command]) => command === name))
    if (missing.length > 0) throw new Error(`commands without a case: ${missing.join(', ')}`)
    for (const one of [null, ...cases, null]) {
      const { cores, puts, failedPuts, answered, refused } = await measure(lab, one)
      const name = one === null ? 'none' : `${one[0]} ${one[1]}`.trim()
      const latency = `put p50 ${median(puts).toFixed(0)} ms, p90 ${quantile(puts, 0.9).toFixed(0)} ms, ${failedPuts} failed`
      const note = `${latency}; ${answered} answered, ${refused} refused`
      report.add({ name: `viewer_commands/${nodes}/${name}`, value: cores, unit: 'cores', note })
    }
  } finally {
    await lab.stop()
  }
}

const put = (lab: ServedLab, n: number) =>
  lab.call('key.put', { key: `presenter:${n % 100}`, value: { encoding: 'utf8', data: 'x'.repeat(n % 97) } })

/** Until the old owners have dropped their replicas, the largest store is full and refuses puts. */
async function untilHandedOff(lab: ServedLab): Promise<void> {
  for (let isOver = false; !isOver;) {
    await sleep(2000)
    const { nodes, keys, health } = await lab.call('lab.state', {})
    const held = nodes.reduce((sum, node) => sum + node.keys + (node.copies ?? 0), 0)
    isOver = health.joining === 0 && held <= keys * DEFAULT_REPLICAS
  }
}

async function casesOf(lab: ServedLab): Promise<Case[]> {
  const { lookup, trace } = await put(lab, 0)
  const { node } = await lab.call('node.add', {})
  await untilHandedOff(lab)
  const { events } = await lab.call('record.tape', { events: 5000 })
  const subject = subjectsIn(events)
    .reverse()
    .find(({ kind }) => kind === 'join')
  if (subject === undefined) throw new Error('the join is not in the recording')
  const { nodes, atMs, seq } = await lab.call('lab.state', {})
  const nodeOf = (n: number): string => (nodes[n % nodes.length] ?? node).id
  const before = (n: number): number => atMs - (n % 1000)
  return [
    ['key.list', 'by size', (n) => ({ sort: 'size', offset: n })],
    ['key.list', 'search', (n) => ({ sort: 'owner', search: String(n) })],
    ['key.list', 'of a node', (n) => ({ node: nodeOf(n), offset: n % 50 })],
    ['key.list', 'in the past', (n) => ({ sort: 'size', atMs: before(n) })],
    ['key.history', '', (n) => ({ key: `user:${n}` })],
    ['losses.list', '', (n) => ({ offset: n })],
    ['lab.alive', '', () => ({})],
    ['node.detail', '', (n) => ({ node: nodeOf(n) })],
    ['fault.measured', '', (n) => ({ sinceMs: n })],
    ['events.page', '', (n) => ({ beforeSeq: seq - n, limit: 1000 })],
    ['record.info', '', () => ({})],
    ['record.tape', '', (n) => ({ events: 5000 - (n % 1000) })],
    ['record.moment', '', (n) => ({ atMs: before(n), events: 5000 })],
    ['record.batches', '', (n) => ({ afterMs: before(n) - 1000, toMs: atMs })],
    ['record.trace', '', (n) => ({ trace, effects: true, limit: 2000 - (n % 1000) })],
    ['record.lookup', '', (n) => ({ lookup: String(Number(lookup) + n) })],
    ['record.requests', '', (n) => ({ beforeSeq: seq - (n % 1000) })],
    ['record.history', '', (n) => ({ node: nodeOf(n), fromMs: n })],
    [WALKTHROUGH_COMMAND, '', (n) => ({ subject: { ...subject, n } })]
  ]
}

/** The lab's CPU use and the presenter's puts, while viewers repeat one command or, without one, only watch. */
async function measure(lab: ServedLab, one: Case | null) {
  const { sharing } = await lab.call('share.start', { host: '127.0.0.1', port: 0 })
  const open = () => TestViewer.open(sharing?.links[0] ?? '', { keepsFrames: false })
  const viewers = await Promise.all(Array.from({ length: VIEWERS }, open))
  const tally = { puts: [] as number[], failedPuts: 0, answered: 0, refused: 0 }
  let [count, isOver] = [0, false]
  const repeat = async (everyMs: number, act: () => Promise<void>): Promise<void> => {
    for (await sleep(Math.random() * everyMs); ; await sleep(everyMs)) {
      if (isOver) return
      await act()
    }
  }
  const send = async (viewer: TestViewer, [command, , request]: Case): Promise<void> => {
    const reply = await viewer.call(command, request(++count))
    if (!reply.ok && reply.error.code === 'invalid') throw new Error(reply.error.message)
    tally['retryAfterMs' in reply ? 'refused' : 'answered']++
  }
  const loops = Promise.all([
    ...(one === null ? [] : viewers.map((viewer) => repeat(REQUEST_EVERY_MS, () => send(viewer, one)))),
    repeat(PUT_EVERY_MS, async () => {
      const startMs = performance.now()
      await put(lab, ++count).catch(() => tally.failedPuts++)
      tally.puts.push(performance.now() - startMs)
    })
  ])
  const cpuMs = (): number => processorMs(lab.processId) ?? Number.NaN
  await Promise.race([loops, sleep(WARM_UP_MS)])
  Object.assign(tally, { puts: [], answered: 0, refused: 0 })
  const start = { atMs: performance.now(), cpuMs: cpuMs() }
  await Promise.race([loops, sleep(MEASURE_MS)])
  const cores = (cpuMs() - start.cpuMs) / (performance.now() - start.atMs)
  isOver = true
  await loops
  await lab.call('share.stop', {})
  return { cores, ...tally }
}
