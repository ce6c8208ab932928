/** The five views also agree on a past that the window's log no longer has, or never had. The caps are small here. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { InlineHost } from '../../src/main/host/inline-host'
import { createLab } from '../../src/main/lab/create-lab'
import type { Lab } from '../../src/main/lab/lab'
import { ok, PROTO_DIR, settled } from '../../src/main/lab/test/testing'
import { goTo, whenShown } from '../../src/renderer/actions/rewind'
import { MoveBoard } from '../../src/renderer/features/ring/motion/move-board'
import { EMPTY_MODEL, extended } from '../../src/renderer/features/timeline/timeline-model'
import { applyUpdate, EMPTY_LAB, type LabView } from '../../src/renderer/state/model/lab-view'
import { ringLookups } from '../../src/renderer/state/model/statistics'
import { shownScene, windowStore } from '../../src/renderer/state/window/lab'
import { foldBatch } from '../../src/shared/model/lab-state'
import type { Batch } from '../../src/shared/model/schemas/stream'
import { summariesAfter, summariesOfTail } from '../../src/shared/summary/fold'
import { asJson, openWindow, shown, startedLab, storedViews } from './views'

const CAPS = vi.hoisted(() => ({
  MAX_LOGGED_EVENTS: 50,
  MAX_MARKS: 40,
  MAX_LISTED_REQUESTS: 10,
  MAX_RECORDED_REQUESTS: 20
}))
vi.mock(import('../../src/shared/ring/limits'), async (original) => ({ ...(await original()), ...(CAPS as object) }))
// Pages of events would hide what the timeline lacks. In a real run, they too reach back only so far.
vi.mock(import('../../src/renderer/state/queries/backfill'), () => ({ readBack: async () => undefined }))

const VALUE = { encoding: 'utf8', data: 'x' } as const

/** Follows a lab like a window that is open all along. */
function watch(lab: Lab): () => LabView {
  let view = EMPTY_LAB
  lab.subscribe((update) => (view = applyUpdate(view, asJson(update), 0).view))
  return () => view
}

/** Calls `check` on the window after a reload, on the files of the run, and on each of them rewound to `atMs`. */
async function inEachView(lab: Lab, atMs: number, check: (view: LabView, name: string) => void): Promise<void> {
  for (const [name, open] of [['after a reload', () => openWindow(lab)] as const, ...(await storedViews(lab))]) {
    await open()
    await vi.waitFor(() => expect(shown().timelineReads).toBe(1))
    await vi.waitFor(() => check(shown(), name))
    goTo(atMs)
    await whenShown()
    expect(windowStore.get().rewound?.atMs).toBe(atMs)
    check(shown(), `${name}, rewound`)
  }
}

test('the strip keeps a partition, and Traces a request, after other events and samples have passed every cap', async () => {
  const lab = await startedLab(6)
  const live = watch(lab)
  const ids = lab.model.live().map(({ id }) => id)
  await lab.time.pass(1000)
  const fromMs = lab.model.atMs()
  await ok(lab, 'key.put', { key: 'mine', value: VALUE })
  await ok(lab, 'fault.preset', { preset: 'split-brain', nodes: ids.slice(0, 2) })
  await lab.time.pass(30_000)
  await ok(lab, 'fault.clear', {})
  await settled(lab, 6)
  for (let i = 0; i < 60; i++) await ok(lab, 'key.lookup', { key: `k${i}`, isSample: true })
  await lab.time.pass(1000)
  const atMs = lab.model.atMs()
  await lab.time.pass(1000)
  const stripOf = ({ marks }: LabView) => {
    const { user, health, faults } = extended(
      EMPTY_MODEL,
      marks.filter((mark) => mark.atMs >= fromMs)
    )
    return { user, health, faults }
  }
  const strip = stripOf(live())
  expect(live().events.some(({ type }) => type === 'fault')).toBe(false)
  expect(strip.health.map(({ level }) => level)).toContain('partitioned')
  expect(strip.faults).not.toEqual([])
  expect(strip.user[0]?.text).toContain('mine')
  expect(strip.user.filter(({ isSample }) => isSample)).toHaveLength(CAPS.MAX_MARKS)
  expect(live().lookups.map(({ op }) => op)).toEqual(['put', ...Array(CAPS.MAX_LISTED_REQUESTS).fill('lookup')])
  await inEachView(lab, atMs, (view, name) => {
    expect(stripOf(view), name).toEqual(strip)
    expect(view.lookups, name).toEqual(live().lookups)
    expect(view.events, name).toEqual(live().events)
  })
})

test('a gap in the stream is no outage, and an idle second stays zero', async () => {
  const lab = await startedLab(4)
  const live = watch(lab)
  const window = openWindow(lab)
  await vi.waitFor(() => expect(shown().timelineReads).toBe(1))
  await lab.time.pass(2000)
  const fromMs = lab.model.atMs()
  await ok(lab, 'load.start', { forMs: 6000, ratePerSecond: 50 })
  await lab.time.pass(1500)
  await window.skip(() => lab.time.pass(3000))
  await vi.waitFor(() => expect(shown().timelineReads).toBe(2))
  await lab.time.pass(3000)
  await ok(lab, 'clock.set', { paused: true })
  await lab.time.pass(5000)
  await ok(lab, 'key.put', { key: 'last', value: VALUE })
  await lab.time.pass(100)
  const secondsOf = ({ seconds }: LabView) => seconds.filter(({ atMs }) => atMs >= fromMs)
  const seconds = secondsOf(live())
  expect(seconds.at(-1)).toMatchObject({ requests: 0, rpcs: 0 })
  expect(secondsOf(shown())).toEqual(seconds)
  const duringLoad = shown().rates.filter(({ atMs }) => atMs > fromMs + 1000 && atMs < fromMs + 5000)
  expect(duringLoad.map(({ rpcs }) => rpcs > 0)).toEqual(Array(16).fill(true))
  openWindow(lab)
  await vi.waitFor(() => expect(secondsOf(shown())).toEqual(seconds))
})

test('a ring keeps its requests when its first nodes are gone, and a reset empties them', async () => {
  const lab = await startedLab(2)
  const keysOf = (view: LabView) => ringLookups(view.lookups, view.ring).map(({ key }) => key)
  await ok(lab, 'key.put', { key: 'earlier', value: VALUE })
  const before = lab.model.state()
  await lab.time.pass(1000)
  await ok(lab, 'lab.reset', { confirm: true })
  const { nodes } = await ok(lab, 'lab.start', { count: 2 })
  await ok(lab, 'key.put', { key: 'mine', value: VALUE })
  await lab.time.pass(1000)
  await ok(lab, 'node.add', {})
  for (const node of nodes) await ok(lab, 'node.leave', { node })
  await lab.time.pass(5000)
  const atMs = lab.model.atMs()
  await lab.time.pass(1000)
  await inEachView(lab, atMs, (view, name) => expect(keysOf(view), name).toEqual(['mine']))
  const { batches } = await ok(lab, 'record.batches', { afterMs: before.atMs, toMs: atMs })
  expect(batches.reduce(foldBatch, before).ring, 'played back').toEqual(lab.model.state().ring)
})

test('a window that connects at any point of a reopening has no caption of a join', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'torus-views-'))
  const open = () =>
    createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, dataDir, replicas: 3 })
  let lab = open()
  onTestFinished(async () => {
    await lab.close()
    rmSync(dataDir, { recursive: true })
  })
  await ok(lab, 'lab.start', { count: 8, sampleKeys: 40 })
  await settled(lab, 8)
  await lab.close()
  lab = open()
  const live = watch(lab)
  const stream: { batch: Batch; ring: LabView['ring'] }[] = []
  lab.subscribe((batch) => batch.kind === 'batch' && stream.push({ batch: asJson(batch), ring: live().ring }))
  await ok(lab, 'lab.reopen', {})
  await settled(lab, 8)
  const reopenedSeq = live().seq
  const { node } = await ok(lab, 'node.add', {})
  await settled(lab, 9)
  const events = stream.flatMap(({ batch }) => batch.events)
  expect(events.filter((one) => one.type === 'node-state' && one.after === 'joining').length).toBeGreaterThan(1)
  const joinsOf = ({ all }: ReturnType<typeof summariesAfter>) =>
    all.flatMap((one) => (one.kind === 'join' ? one.newcomers.map((newcomer) => newcomer.node) : []))
  for (const { batch, ring } of stream.filter((one) => one.batch.lastSeq <= reopenedSeq)) {
    // The window folds what it gets first, which may be a single event, or the whole tail of the log.
    for (const first of batch.events) {
      const later = events.filter(({ seq }) => seq > first.seq)
      if (ring.reopening !== undefined)
        expect(joinsOf(summariesAfter(summariesOfTail([first], ring, []), later))).toEqual([node.id])
      if (first.type === 'node-state')
        expect(joinsOf(summariesOfTail([first, ...later], live().ring, live().marks))).toEqual([node.id])
    }
  }
})

test('a jump to another past moment replays no transfer, and playback does', async () => {
  const lab = await startedLab(3)
  await lab.time.pass(1000)
  const beforeMs = lab.model.atMs()
  await lab.time.pass(1000)
  await ok(lab, 'node.add', {})
  await lab.time.pass(10_000)
  const afterMs = lab.model.atMs()
  await lab.time.pass(1000)
  openWindow(lab)
  const board = new MoveBoard()
  const draw = (transfers = shown().transfers) => board.take(transfers, 0, shownScene(windowStore.get()))
  for (const atMs of [beforeMs, afterMs, beforeMs]) {
    goTo(atMs)
    await whenShown()
    draw()
    expect(board.shown()).toEqual([])
  }
  windowStore.update((state) => ({ ...state, rewound: { ...state.rewound!, atMs: afterMs } }))
  draw(lab.model.state().transfers)
  expect(board.shown()).not.toEqual([])
})
