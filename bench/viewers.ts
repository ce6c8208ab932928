/** What a class of viewers costs a shared lab, against the same lab doing the same joins without them. */
import { setTimeout as sleep } from 'node:timers/promises'
import { bodyOf, TestViewer } from '../src/main/gateway/share/test/test-viewer'
import type { ViewerReply } from '../src/shared/api/viewer'
import { WALKTHROUGH_COMMAND, type WalkthroughAnswer } from '../src/shared/walkthrough/for-viewers'
import { subjectsIn } from '../src/shared/walkthrough/subjects'
import type { Subject } from '../src/shared/walkthrough/types'
import type { Report } from './figures'
import { processorMs, residentMb } from './processor'
import { ServedLab } from './served-lab'

const NODES = 64
const VIEWERS = 300
const JOIN_EVERY_MS = 5000
/** As in the window. */
const POLL_MS = 400
const LOG_EVENTS = 1000

interface Run {
  cores: number
  peakMb: number
  kilobytesPerSecond: number
  /** Walkthroughs that viewers read to the end, and requests that were refused. */
  completed: number
  refused: number
}

export async function viewerFigures(report: Report, joins: number): Promise<void> {
  const [alone, shared] = [await run(0, joins), await run(VIEWERS, joins)]
  const add = (name: string, value: number, unit: string, note: string): void =>
    report.add({ name: `${name}/${VIEWERS}`, value, unit, note })
  add('viewers_cores', shared.cores - alone.cores, 'cores', `more than ${alone.cores.toFixed(2)} without viewers`)
  add('viewers_mb', shared.peakMb - alone.peakMb, 'MB', `more than ${alone.peakMb.toFixed(0)} without viewers`)
  const note = `${shared.completed} of ${VIEWERS * joins} walkthroughs complete, ${shared.refused} requests refused`
  add('viewer_kb_per_s', shared.kilobytesPerSecond, 'kB/s', note)
}

async function run(count: number, joins: number): Promise<Run> {
  const lab = await ServedLab.start({ nodes: NODES, sampleKeys: 200 })
  const viewers: TestViewer[] = []
  try {
    const { sharing } = await lab.call('share.start', { host: '127.0.0.1', port: 0 })
    const tally = { completed: 0, refused: 0 }
    for (let i = 0; i < count; i++) viewers.push(await TestViewer.open(sharing?.links[0] ?? '', { keepsFrames: false }))
    await Promise.all(viewers.map((viewer) => viewer.send('record.tape', { events: LOG_EVENTS })))
    while ((await lab.call('lab.state', {})).health.behind.length > 0) await sleep(POLL_MS)
    const bytes = (): number => viewers.reduce((sum, viewer) => sum + viewer.bytes, 0)
    const start = { atMs: performance.now(), cpuMs: processorMs(lab.processId) ?? Number.NaN, bytes: bytes() }
    let peakMb = 0
    const sampler = setInterval(() => (peakMb = Math.max(peakMb, residentMb(lab.processId) ?? Number.NaN)), 100)
    const following: Promise<void>[] = []
    for (let join = 0; join < joins; join++) {
      const due = sleep(JOIN_EVERY_MS)
      const { node } = await lab.call('node.add', {})
      const { events } = await lab.call('record.tape', { events: LOG_EVENTS })
      const subject = subjectsIn(events).find((one) => one.kind === 'join' && one.node === node.id) as Subject
      const decoded = new Map<string, ViewerReply<WalkthroughAnswer>>()
      following.push(...viewers.map((viewer) => follow(viewer, subject, node.id, decoded, tally)))
      await due
    }
    const tookMs = performance.now() - start.atMs
    const cores = ((processorMs(lab.processId) ?? Number.NaN) - start.cpuMs) / tookMs
    const kilobytesPerSecond = (bytes() - start.bytes) / tookMs / count
    clearInterval(sampler)
    await Promise.all(following)
    return { cores, peakMb, kilobytesPerSecond, ...tally }
  } finally {
    for (const { socket } of viewers) socket.terminate()
    await lab.stop()
  }
}

/** Reads a walkthrough until it is complete, as the window does, and then inspects the new node. */
async function follow(
  viewer: TestViewer,
  subject: Subject,
  node: string,
  decoded: Map<string, ViewerReply<WalkthroughAnswer>>,
  tally: Pick<Run, 'completed' | 'refused'>
): Promise<void> {
  await sleep(Math.random() * POLL_MS)
  for (let known: string | undefined; ; await sleep(POLL_MS)) {
    const frame = await viewer.send(WALKTHROUGH_COMMAND, { subject, known })
    // This process shares the cores with the lab, so it decodes each distinct reply once.
    const name = `${frame.length} ${frame.toString('hex', 4, 68)}`
    const reply = decoded.get(name) ?? (bodyOf(frame) as ViewerReply<WalkthroughAnswer>)
    decoded.set(name, reply)
    if (!reply.ok) {
      if (reply.retryAfterMs === undefined) throw new Error(reply.error.message)
      tally.refused++
      continue
    }
    known = reply.value.version
    if (reply.value.walkthrough?.isComplete === true) break
  }
  tally.completed++
  if (!(await viewer.call('node.detail', { node })).ok) tally.refused++
}
