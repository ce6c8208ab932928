/** Every duration about the ring is on the nodes' clock, so it does not depend on how the ring was watched. */
import { expect, onTestFinished, test } from 'vitest'
import { ok, send, virtualLab, waitFor } from '../../src/main/lab/test/testing'
import { columnOf, lossWarning } from '../../src/renderer/features/fork/fork-figures'
import { EMPTY_MODEL, extended } from '../../src/renderer/features/timeline/timeline-model'
import { applyUpdate, EMPTY_LAB } from '../../src/renderer/state/model/lab-view'
import { drawnTrace, requestRows } from '../../src/renderer/state/model/trace-list'
import { eventOnNodeClock, nodeMsBetween } from '../../src/shared/model/node-clock'
import { FLIGHT_MS, MAX_MESSAGE_MS, MIN_MESSAGE_MS } from '../../src/shared/model/slow-motion'
import { BATCH_INTERVAL_MS } from '../../src/shared/ring/limits'

const IDS = [...'13579bdf'].map((digit) => digit.padEnd(40, '0'))
const TOLERANCE_MS = 2 * BATCH_INTERVAL_MS

/** A ring at rest, and the window's view of it. `pass` waits on the nodes' clock. */
async function watchedRing() {
  const lab = virtualLab({ replicas: 3 })
  onTestFinished(() => lab.close())
  const window = { view: EMPTY_LAB }
  lab.subscribe((update) => void (window.view = applyUpdate(window.view, update, 0).view))
  await ok(lab, 'lab.start', { count: IDS.length, ids: IDS, sampleKeys: 60 })
  await lab.time.pass(5000)
  const pass = (ms: number) => lab.time.run(new Promise<void>((resolve) => lab.model.nodeTime.deadline(ms, resolve)))
  return { lab, window, pass }
}

/** Plays a get, a crash and a load, each interrupted by a pause, and returns the durations that a user can read. */
async function durationsAt(messageMs: number, pauseMs: number): Promise<Record<string, unknown>> {
  const { lab, window, pass } = await watchedRing()
  const interrupt = async (): Promise<void> => {
    await pass(70)
    await ok(lab, 'clock.slow', { paused: true })
    await lab.time.pass(pauseMs)
    await ok(lab, 'clock.slow', { paused: false })
  }
  const { atMs } = lab.model.state()
  await ok(lab, 'clock.slow', { messageMs })
  await Promise.all([ok(lab, 'key.get', { key: 'user:0001', from: IDS[0]! }), interrupt()])
  await pass(200)
  const { view } = window
  const request = view.lookups.at(-1)!
  const [listed] = requestRows(view.lookups, { kind: 'request', method: '', node: '' })
  const { rows } = drawnTrace(view, (await ok(lab, 'record.trace', { trace: request.trace! })).rpcs, request)
  const { recentRpcs } = await ok(lab, 'node.detail', { node: IDS[0]! })
  const read = recentRpcs.find(({ method }) => method === 'read')!
  const logged = view.traffic.findLast((event) => event.type === 'rpc' && event.method === 'read')!
  const { text } = await ok(lab, 'record.export', { format: 'html', fromMs: atMs })
  expect(listed!.tookMs).toBeCloseTo(request.tookMs, -1)
  for (const { startedMs, tookMs } of rows)
    expect(startedMs + tookMs).toBeLessThan(rows[0]!.startedMs + request.tookMs + 5)

  await ok(lab, 'node.crash', { node: IDS[3]! })
  const crashedAtMs = lab.model.nodes.get(IDS[3]!)!.sinceMs
  await interrupt()
  await pass(2000)
  const healing = extended(EMPTY_MODEL, window.view.events).health.findLast(({ level }) => level === 'healing')!
  const healedMs = healing.toMs! - healing.fromMs - (healing.toLagMs! - healing.fromLagMs!)
  const fork = await ok(lab, 'fork.run', { atMs, forMs: 2500, seed: 1 })
  const [real, same] = [fork.real, fork.same].map((run) => columnOf(run, Infinity))
  const waitedMs = nodeMsBetween(window.view, atMs, crashedAtMs)
  expect(Math.abs(real!.pointersMs! - waitedMs - healedMs)).toBeLessThan(TOLERANCE_MS)
  expect(same!.keysMoved).toBe(real!.keysMoved)
  expect(same!.copiesMs! - waitedMs).toBeGreaterThan(2 * FLIGHT_MS)

  await ok(lab, 'load.start', { forMs: 100, ratePerSecond: 1, from: [IDS[0]!] })
  await interrupt()
  await waitFor(lab, () => expect(window.view.workload?.state).toBe('done'))
  await ok(lab, 'clock.set', { paused: false })
  await lab.time.pass(3000)
  const links = (await ok(lab, 'fault.measured', {})).cells.map(({ roundTripMs }) => roundTripMs ?? 0)
  expect(links.length).toBeGreaterThan(0)
  expect(Math.max(...links)).toBeLessThan(5)

  return {
    request: request.tookMs,
    listed: listed!.tookMs,
    ...Object.fromEntries(rows.map(({ tookMs }, i) => [`call ${i}`, tookMs])),
    ...Object.fromEntries(rows.map(({ thereMs }, i) => [`arrival ${i}`, thereMs])),
    ...Object.fromEntries(rows.map(({ startedMs }, i) => [`start ${i}`, startedMs - rows[0]!.startedMs])),
    recentCall: nodeMsBetween(view, read.atMs, read.atMs + read.tookMs),
    logged: (eventOnNodeClock(view, logged) as { tookMs: number }).tookMs,
    reportedRequest: Number(/calls? in ([\d.]+) ms/.exec(text)?.[1]),
    reportedMedian: Number(/<td>read<\/td>(?:<td[^>]*>[^<]*<\/td>){2}<td[^>]*>([\d.]+)/.exec(text)?.[1]),
    healedMs,
    replayedCrash: fork.again[0]?.afterMs,
    realPointers: real!.pointersMs,
    realCopies: real!.copiesMs,
    samePointers: same!.pointersMs,
    sameCopies: same!.copiesMs,
    loadLatency: window.view.workload?.p50Ms
  }
}

test('the same actions show the same durations at the slowest speed, at the fastest, and with a long pause', async () => {
  const fastest = await durationsAt(MIN_MESSAGE_MS, 0)
  for (const ms of Object.values(fastest)) expect(ms, JSON.stringify(fastest)).toSatisfy(Number.isFinite)
  const near = (ms: unknown) => expect.toSatisfy((other: number) => Math.abs(other - Number(ms)) <= TOLERANCE_MS)
  const expected = Object.fromEntries(Object.entries(fastest).map(([name, ms]) => [name, near(ms)]))
  expect(await durationsAt(MAX_MESSAGE_MS, 0), JSON.stringify(fastest)).toEqual(expected)
  expect(await durationsAt(MIN_MESSAGE_MS, 120_000), JSON.stringify(fastest)).toEqual(expected)
})

test('a request that fails does not count a pause either', async () => {
  const { lab, window, pass } = await watchedRing()
  await ok(lab, 'node.bulk', { act: 'cut', nodes: [IDS[4]!], confirm: true })
  await ok(lab, 'clock.slow', { messageMs: MIN_MESSAGE_MS })
  const reply = send(lab, 'key.get', { key: 'user:0001', from: IDS[4]! })
  await pass(70)
  await ok(lab, 'clock.slow', { paused: true })
  await lab.time.pass(120_000)
  await ok(lab, 'clock.slow', { paused: false })
  expect(await reply).toMatchObject({ ok: false })
  await waitFor(lab, () => expect(window.view.lookups.at(-1)).toMatchObject({ ok: false }))
  expect(window.view.lookups.at(-1)!.tookMs).toBeLessThan(15_000)
})

test('a replay of three crashes in slow motion loses as many keys as the real run, and more with two copies', async () => {
  const { lab } = await watchedRing()
  const { atMs } = lab.model.state()
  for (const node of IDS.slice(2, 5)) {
    await ok(lab, 'clock.slow', { automatic: true, paced: true })
    await lab.time.run(lab.handle('node.crash', { node, confirm: false }, 'window'))
    await lab.time.pass(2000)
  }
  await waitFor(lab, () => expect(lab.model.clock.slow).toBeUndefined())
  const fork = await ok(lab, 'fork.run', { atMs, forMs: 5000, seed: 1, settings: { replicas: 2 } })
  const [real, same, changed] = [fork.real, fork.same, fork.changed].map((run) => columnOf(run, Infinity).keysLost)
  expect(lab.model.health.lostKeys).toBeGreaterThan(0)
  expect([real, same]).toEqual([lab.model.health.lostKeys, lab.model.health.lostKeys])
  expect(changed).toBeGreaterThan(same!)
  expect(lossWarning(fork)).toBeNull()
})

test('a call keeps its duration after many more actions in slow motion, and after a reset', async () => {
  const { lab, window } = await watchedRing()
  const calls: { startedMs: number; tookMs: number }[] = []
  for (const node of IDS.slice(0, 5)) {
    await ok(lab, 'clock.slow', { automatic: true, paced: true })
    await lab.time.run(lab.handle('node.crash', { node, confirm: false }, 'window'))
    await waitFor(lab, () => expect(lab.model.clock.slow).toBeUndefined())
    calls.push(
      ...window.view.traffic.flatMap((one) =>
        one.type === 'rpc' && one.method === 'accept' && one.tookMs > FLIGHT_MS ? one : []
      )
    )
  }
  await ok(lab, 'lab.reset', { confirm: true })
  const errorsMs = calls.map(({ startedMs, tookMs }) =>
    Math.abs(nodeMsBetween(window.view, startedMs, startedMs + tookMs) - 2 * FLIGHT_MS)
  )
  expect(errorsMs.length).toBeGreaterThan(5)
  expect(Math.max(...errorsMs)).toBeLessThan(5)
})
