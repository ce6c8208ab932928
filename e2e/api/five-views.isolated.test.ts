/**
 * A panel shows the same rows and figures for a moment, however the user reached it: live, after a reload, rewound, in
 * a saved run or in an exported file. The window's own store and actions read each view. `FUZZ_SEED` runs more seeds.
 */
import { expect, onTestFinished, test, vi } from 'vitest'
import { inMemorySettings, withReplicas } from '../../src/main/lab/settings/settings-store'
import { ok, settled } from '../../src/main/lab/test/testing'
import { VirtualLab } from '../../src/main/lab/virtual-lab'
import { SimRandom } from '../../src/main/sim/random'
import { openSnapshotText, returnToLive } from '../../src/renderer/actions/file'
import { goTo, whenShown } from '../../src/renderer/actions/rewind'
import { showSince } from '../../src/renderer/features/recordings/recording-actions'
import { cardInputs, cardsOf } from '../../src/renderer/features/statistics/use-cards'
import { readTrace } from '../../src/renderer/features/traces/read-trace'
import { applyUpdate, EMPTY_LAB, type LabView } from '../../src/renderer/state/model/lab-view'
import { callsOf, drawnTrace, requestRows } from '../../src/renderer/state/model/trace-list'
import { hasCallRates, windowStore } from '../../src/renderer/state/window/lab'
import { steadyDelay } from '../../src/shared/model/fault'

import { asJson, openWindow, shown, startedLab, storedViews } from './views'

const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 1)
const SEEDS = Array.from({ length: process.env['FUZZ_SEED'] === undefined ? 2 : 20 }, (_, i) => FIRST_SEED + i)
const ALL = { kind: '', method: '', node: '' }
const VALUE = { encoding: 'utf8', data: 'x' } as const

/** What the panels read from a view. */
function panelsOf(view: LabView) {
  const { nodes, health, faults, keys, transfers, workload, events } = view
  const { cards, sample } = cardsOf(cardInputs(view), false)
  return asJson({
    status: { health, keys, faults, transfers, workload },
    nodes,
    log: events,
    traces: requestRows(view.lookups, ALL),
    statistics: [sample, ...cards.map(({ title, note, rows }) => ({ title, note, rows }))]
  })
}

/** The durations in the waterfall of each request of a view, with the calls that the window fetches. */
async function waterfallsOf(view: LabView): Promise<string[][]> {
  const waterfalls: string[][] = []
  for (const request of view.lookups) {
    const calls = await readTrace(request.trace!, request.atMs, request)
    const { rows } = drawnTrace(view, typeof calls === 'string' ? [] : calls, request)
    waterfalls.push(rows.map(({ method, tookMs }) => `${method} ${tookMs.toFixed(1)}`))
  }
  return waterfalls
}

/** Plays every kind of action in a random order, with requests in between. Resolves to a moment after each. */
async function play(lab: VirtualLab, random: SimRandom): Promise<number[]> {
  const running = (): string[] => lab.model.live().map(({ id }) => id)
  const request = async (): Promise<void> => {
    const key = `key ${random.int(5)}`
    const command = random.pick(['key.put', 'key.get', 'key.lookup', 'key.delete'] as const)
    await (command === 'key.put' ? ok(lab, command, { key, value: VALUE }) : ok(lab, command, { key }))
  }
  const inSlowMotion = async (paused: boolean): Promise<void> => {
    await ok(lab, 'clock.slow', { paused })
    const reply = request()
    await lab.time.pass(1500)
    await ok(lab, 'clock.slow', { paused: false })
    await reply
    await ok(lab, 'clock.set', { paused: false })
  }
  const actions: (() => Promise<unknown>)[] = [
    () => ok(lab, 'node.add', {}),
    () => ok(lab, 'node.crash', { node: random.pick(running()) }),
    () => inSlowMotion(true),
    () => inSlowMotion(false),
    () => ok(lab, 'fault.set', { faults: [steadyDelay(running()[0]!, null, 5)] }),
    () => ok(lab, 'load.start', { forMs: 2000, ratePerSecond: 400 }),
    () => lab.time.pass(60_000)
  ]
  const moments: number[] = []
  while (actions.length > 0) {
    await actions.splice(random.int(actions.length), 1)[0]!()
    for (let i = 0; i < 3; i++) await request()
    await lab.time.pass(3000)
    moments.push(lab.model.atMs())
  }
  return moments
}

test.each(SEEDS)('the panels read the same in all five views, seed %i', async (seed) => {
  const random = new SimRandom(`${seed}/views`)
  const lab = new VirtualLab({ seed, settingsFile: withReplicas(inMemorySettings(), 3) })
  onTestFinished(() => lab.close())
  /** What a window that was open all along showed after each batch. */
  const seen: LabView[] = []
  lab.subscribe((update) => seen.push(applyUpdate(seen.at(-1) ?? EMPTY_LAB, asJson(update), 0).view))
  await ok(lab, 'lab.start', { count: 8, sampleKeys: 20 })
  await settled(lab, 8)
  const moments = await play(lab, random)
  // The views are taken within one second, because the statistics count whole seconds.
  await lab.time.pass(1100 - (lab.model.atMs() % 1000))
  await ok(lab, 'key.put', { key: 'last', value: VALUE })
  await lab.time.pass(100)
  const stored = await storedViews(lab)

  openWindow(lab)
  const live = seen.at(-1)!
  expect(live.lookups).toHaveLength(24)
  const waterfalls = await waterfallsOf(live)
  const expectLive = async (name: string): Promise<void> => {
    await vi.waitFor(() => {
      const then = seen.findLast(({ atMs }) => atMs <= shown().atMs)!
      expect(panelsOf(shown()), name).toEqual(panelsOf(then))
    })
    expect(hasCallRates(windowStore.get()), name).toBe(true)
    expect(await waterfallsOf(shown()), name).toEqual(waterfalls.slice(0, shown().lookups.length))
  }
  const expectLiveAndRewound = async (name: string): Promise<void> => {
    await expectLive(name)
    for (const atMs of [random.pick(moments), moments.at(-1)!]) {
      goTo(atMs)
      await whenShown()
      expect(windowStore.get().rewound?.atMs).toBe(atMs)
      await expectLive(`${name}, rewound to ${atMs}`)
    }
  }
  await expectLiveAndRewound('after a reload')

  for (const [name, open] of stored) {
    await open()
    await expectLiveAndRewound(name)
  }
})

test('a moment lists its requests after a thousand later ones, on a ring of one node', async () => {
  const lab = await startedLab(1)
  await ok(lab, 'key.put', { key: 'early', value: VALUE })
  // More events than a moment brings with it.
  for (let i = 0; i < 300; i++) await ok(lab, 'clock.set', { paused: i % 2 === 0 })
  const { atMs } = lab.model.state()
  await lab.time.pass(1000)
  for (let i = 0; i < 2600; i++) await ok(lab, 'key.lookup', { key: `k${i}` })
  openWindow(lab)
  await vi.waitFor(() => expect(requestRows(shown().lookups, ALL)).toHaveLength(1000))
  goTo(atMs)
  await whenShown()
  expect(requestRows(shown().lookups, ALL)).toMatchObject([{ method: 'put', key: 'early' }])
  const [request] = shown().lookups
  expect(await readTrace(request!.trace!, request!.atMs, request)).toMatch(/served this request itself/)
})

test('a request says that its calls are no longer recorded', async () => {
  const lab = await startedLab(4)
  const request = await ok(lab, 'key.put', { key: 'a', value: VALUE })
  openWindow(lab)
  expect(await readTrace(request.trace! + 1e6, request.atMs, request)).toMatch(/no longer recorded/)
})

test('a snapshot without a recording has the durations of its calls, and dashes for what it lacks', async () => {
  const lab = await startedLab(4)
  await ok(lab, 'clock.slow', {})
  const put = await ok(lab, 'key.put', { key: 'a', value: VALUE })
  await lab.time.pass(100)
  const text = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  openWindow(lab)
  await openSnapshotText('plain', text)
  const { calls } = drawnTrace(shown(), callsOf(shown().traffic, put.trace!), put)
  expect(calls.find(({ method }) => method === 'write')?.tookMs).toBeCloseTo(200, -1)
  const rows = cardsOf(cardInputs(shown()), false).cards.flatMap((card) => card.rows)
  const lacking = ['calls/s', 'bytes moved since the start', 'writes acknowledged']
  expect(rows).toEqual(expect.arrayContaining([...lacking.map((name) => [name, '–']), ['keys lost now', '0']]))
  expect(hasCallRates(windowStore.get())).toBe(false)
})

test('a time in the comparison of two files opens one of them, not the live ring', async () => {
  const lab = await startedLab(3)
  openWindow(lab)
  for (const name of ['first', 'second']) {
    await lab.time.pass(2000)
    await openSnapshotText(name, (await ok(lab, 'record.export', { format: 'snapshot' })).text)
  }
  const [first = '', second = ''] = windowStore.get().records.map(({ of }) => of)
  const showFrom = async (compared: [string, string]) => {
    await showSince(compared, 1000)
    await whenShown()
    const { snapshot, rewound } = windowStore.get()
    return [snapshot?.fileName, rewound?.atMs]
  }
  const expected = (name: string) => [name, expect.closeTo(1000, -1)]
  expect(await showFrom(['live', first])).toEqual(expected('first'))
  expect(await showFrom([first, second])).toEqual(expected('first'))
  returnToLive()
  expect(await showFrom([first, second])).toEqual(expected('second'))
})
