/** Viewers reach nothing from before the ring that was running when the sharing began. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, onTestFinished, vi } from 'vitest'
import { shareableLab } from '../../src/main/gateway/share/shareable-lab'
import { rendererFolder } from '../../src/main/gateway/share/test/share-testing'
import { TestViewer } from '../../src/main/gateway/share/test/test-viewer'
import type { Lab } from '../../src/main/lab/lab'
import { inlineLab, Listener, ok, settled } from '../../src/main/lab/test/testing'
import type { Responses } from '../../src/shared/api/contract'
import { VIEWER_COMMANDS, type ViewerReply } from '../../src/shared/api/viewer'
import type { LookupView } from '../../src/shared/model/types'
import { WALKTHROUGH_COMMAND } from '../../src/shared/walkthrough/for-viewers'
import { subjectsIn } from '../../src/shared/walkthrough/subjects'

const HIDDEN = 'resit:ada'
const SHOWN = 'shown:ben'
/** The same in every ring, so that a node's history could reach back. */
const IDS = ['2', '8', 'e'].map((digit) => digit.repeat(40))

async function start(lab: Lab): Promise<void> {
  await ok(lab, 'lab.start', { count: IDS.length, ids: IDS, sampleKeys: 0 })
  await settled(lab, IDS.length)
}

const put = (lab: Lab, key: string) => ok(lab, 'key.put', { key, value: { encoding: 'utf8', data: key } })

/** A request of each kind about a put. */
function requestsAbout({ lookup, trace, atMs }: LookupView, seq: number): [string, object][] {
  return [
    ['lab.alive', {}],
    ['node.detail', { node: IDS[0] }],
    ['losses.list', {}],
    ['fault.measured', {}],
    ['key.list', { atMs }],
    ['key.history', { key: SHOWN, atMs }],
    ['events.page', { beforeSeq: seq + 1 }],
    ['record.info', {}],
    ['record.tape', { events: 5000 }],
    ['record.tape', { marks: 2000 }],
    ['record.moment', { atMs }],
    ['record.moment', { seq, events: 5000 }],
    ['record.batches', { afterMs: 0, toMs: atMs + 1000 }],
    ['record.trace', { trace }],
    ['record.trace', { seq }],
    ['record.requests', { beforeSeq: seq + 1 }],
    ['record.lookup', { lookup }],
    ['record.history', { node: IDS[0] }]
  ]
}

/** Repeats a request while it is over a limit, as on a busy machine. That refusal would hide a leak. */
async function callPatiently<T>(viewer: TestViewer, command: string, request: object): Promise<ViewerReply<T>> {
  for (;;) {
    const reply = await viewer.call<T>(command, request)
    if (reply.ok || reply.retryAfterMs === undefined) return reply
    await sleep(reply.retryAfterMs)
  }
}

async function valueOf<T>(viewer: TestViewer, command: string, request: object): Promise<T> {
  const reply = await callPatiently<T>(viewer, command, request)
  if (!reply.ok) throw new Error(`${command} failed: ${reply.error.message}`)
  return reply.value
}

const REPLACEMENTS: Record<string, (lab: Lab, snapshot: string) => Promise<unknown>> = {
  reset: (lab) => ok(lab, 'lab.reset', { confirm: true }).then(() => start(lab)),
  restore: (lab, text) => ok(lab, 'snapshot.restore', { text, confirm: true })
}

it.each(Object.keys(REPLACEMENTS))('viewers see the past only since the last %s before the sharing', async (name) => {
  const lab = inlineLab()
  const sharing = shareableLab(lab, { rendererDir: rendererFolder(), settingsFolder: undefined })
  onTestFinished(() => sharing.close())
  const presenter = new Listener(lab)
  const events = () => presenter.batches.flatMap((batch) => batch.events)
  const requestsAfterPut = async (key: string) => {
    const lookup = await put(lab, key)
    await lab.unsavedWork.sync()
    const seq = events().findLast(({ type }) => type === 'lookup')?.seq ?? 0
    return requestsAbout({ ...lookup, atMs: lab.model.state().atMs }, seq)
  }
  await start(lab)
  const snapshot = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  const earlier = await requestsAfterPut(HIDDEN)
  await ok(lab, 'load.start', { forMs: 200 })
  await vi.waitFor(() => expect(lab.model.workload?.state).toBe('done'))
  await REPLACEMENTS[name]!(lab, snapshot)
  const later = await requestsAfterPut(SHOWN)

  const started = await sharing.handle('share.start', { host: '127.0.0.1', port: 0, showsValues: true })
  const viewer = await TestViewer.open((started.ok && started.value.sharing?.links[0]) || '')
  expect(new Set(later.map(([command]) => command))).toEqual(VIEWER_COMMANDS)
  for (const [command, request] of later) await valueOf(viewer, command, request)
  for (const [command, request] of earlier) await callPatiently(viewer, command, request)
  for (const subject of subjectsIn(events())) await callPatiently(viewer, WALKTHROUGH_COMMAND, { subject })
  expect(await valueOf(viewer, 'key.history', { key: HIDDEN })).toMatchObject({ row: null, changes: [] })
  await vi.waitFor(() => expect(viewer.updates[0]).toMatchObject({ state: { workload: null } }))
  expect(viewer.transcript).toContain(SHOWN)
  expect(viewer.transcript).not.toContain(HIDDEN)

  const { fromMs, fromSeq } = await valueOf<Responses['record.info']>(viewer, 'record.info', {})
  for (const first of [{ atMs: fromMs }, { seq: fromSeq }]) await valueOf(viewer, 'record.moment', first)
  // The shared ring stays in reach when another one replaces it.
  await ok(lab, 'lab.reset', { confirm: true })
  expect(JSON.stringify(await valueOf(viewer, 'record.tape', { events: 4999 }))).toContain(SHOWN)
})
