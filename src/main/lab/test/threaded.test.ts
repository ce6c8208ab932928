/** The lab over a host in a thread of its own, from a bundle like the one that ships. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { buildCli } from '../../cli/test/built-cli'
import { threadedHost, WorkerHost } from '../../cluster/thread/worker-host'
import { checkOpenFiles } from '../../host/data/open-files'
import { labStart, labTime } from '../../host/time/lab-time'
import { createLab } from '../create-lab'
import { DEFAULT_SETTINGS } from '../settings/settings-store'
import { Lab } from '../lab'
import { keysSettled, Listener, ok, PROTO_DIR, refusal, settled } from './testing'
import { REAL_TIME } from '../../util/timers'

const WITHIN = { interval: 20 }
let outDir: string
let hostEntry: string
let lab: Lab | undefined

beforeAll(async () => {
  outDir = await buildCli()
  hostEntry = join(outDir, 'host.cjs')
})
afterEach(() => lab?.close())
afterAll(() => rm(outDir, { recursive: true, force: true }))

test('a live ring on two threads goes from several copies of each record to one and back, and loses nothing', async () => {
  const settings = { stabilizeIntervalMs: 200 }
  lab = createLab({ connect: threadedHost(hostEntry), protoDir: PROTO_DIR, threads: 2, settings })
  await ok(lab, 'lab.start', { count: 5, sampleKeys: 40 })
  await settled(lab, 5)
  const held = () => [...(lab as Lab).model.nodes.values()].map(({ keys, copies = 0 }) => keys + copies)
  for (const replicas of [1, 3, 1, 2]) {
    await ok(lab, 'settings.set', { replicas })
    await vi.waitFor(() => expect(held().reduce((sum, one) => sum + one, 0)).toBe(replicas * 40), WITHIN)
    expect(lab.model.settings.replicas).toBe(replicas)
    await keysSettled(lab, 40)
  }
  const [victim = ''] = [...lab.model.nodes.keys()]
  expect((await ok(lab, 'node.crash', { node: victim })).keysLost).toBe(0)
})

test('a threaded lab runs commands as an inline one does, and its update stream has no gaps', async () => {
  lab = createLab({ connect: threadedHost(hostEntry), protoDir: PROTO_DIR })
  const listener = new Listener(lab)
  const { nodes } = await ok(lab, 'lab.start', { count: 5, sampleKeys: 40 })
  await settled(lab, 5)
  await keysSettled(lab, 40)
  const { node, keysLost } = await ok(lab, 'node.crash', { node: nodes[2]! })
  expect(node.state).toBe('crashed')
  // The answer comes after its effects.
  expect(lab.model.nodes.get(nodes[2]!)?.state).toBe('crashed')
  await keysSettled(lab, 40 - keysLost)
  await settled(lab, 4)
  expect(await refusal(lab, 'node.hang', { node: nodes[2]! })).toMatchObject({ code: 'conflict' })
  const detail = await ok(lab, 'node.detail', { node: nodes[0]! })
  expect(detail.recentRpcs.length).toBeGreaterThan(0)
  // Lab time is the same on both sides of the thread.
  for (const { atMs } of detail.recentRpcs) expect(Math.abs(atMs - lab.model.atMs())).toBeLessThan(60_000)
  const times = listener.batches.flatMap((batch) => batch.events.map((event) => event.atMs))
  expect(Math.min(...times)).toBeGreaterThanOrEqual(0)
  expect(Math.max(...times)).toBeLessThanOrEqual(lab.model.atMs())
  expect(listener.gaps()).toEqual([])
})

test('reading the open file limit does not look up the addresses of sockets in worker threads', async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no such limit')
  lab = createLab({ connect: threadedHost(hostEntry), protoDir: PROTO_DIR, threads: 2 })
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 0 })
  await settled(lab, 4)
  const getReport = vi.spyOn(process.report, 'getReport')
  onTestFinished(() => getReport.mockRestore())
  checkOpenFiles(49, false)
  const { workers } = getReport.mock.results[0]!.value as {
    workers: { libuv: { localEndpoint?: { host: string } | null }[] }[]
  }
  const hosts = workers.flatMap(({ libuv }) => libuv.flatMap(({ localEndpoint }) => localEndpoint?.host ?? []))
  // A lookup would turn the address into `localhost`.
  expect(new Set(hosts)).toEqual(new Set(['127.0.0.1']))
})

test('when a host exits, its nodes count as crashed and their keys as lost, and the lab keeps working', async () => {
  const hosts: WorkerHost[] = []
  const start = labStart()
  const connect = (settings: typeof DEFAULT_SETTINGS): WorkerHost => {
    const host = new WorkerHost(hostEntry, { settings, ...start, protoDir: PROTO_DIR })
    hosts.push(host)
    return host
  }
  lab = new Lab({
    timers: REAL_TIME,
    random: { next: Math.random },
    settings: DEFAULT_SETTINGS,
    startedAt: start.startedAt,
    version: 'test',
    atMs: labTime(start),
    connect
  })
  const { nodes } = await ok(lab, 'lab.start', { count: 3, sampleKeys: 10 })
  await settled(lab, 3)
  await keysSettled(lab, 10)
  // Node.js may crash if a thread is terminated while requests arrive (nodejs/node#38418), so stop the maintenance.
  await ok(lab, 'clock.set', { paused: true })
  await ok(lab, 'clock.step', {})
  const { lookup: before } = await ok(lab, 'key.lookup', { key: 'a' })
  const knownMs = Math.floor(lab.model.atMs())
  await hosts[0]!.kill()
  await vi.waitFor(() => expect(lab!.model.state().health.live).toBe(0), { interval: 5 })
  const state = lab.model.state()
  expect(state.nodes.map((node) => node.state)).toEqual(['crashed', 'crashed', 'crashed'])
  expect(state.nodes[0]!.reason).toMatch(/^host ended: /)
  expect(state).toMatchObject({ keys: 0, health: { level: 'none', lostKeys: 10 } })
  expect((await ok(lab, 'events.page', {})).events.filter((event) => event.type === 'error')).toHaveLength(1)

  // The key history was lost with the host, and the error says so.
  expect((await refusal(lab, 'key.list', { atMs: knownMs })).message).toMatch(
    new RegExp(`^keys are unknown at this time: ${knownMs} ms \\(known from \\d+ ms on; host ended: .+\\)$`)
  )
  expect((await ok(lab, 'key.history', { key: 'sample:0001' })).reason).toMatch(/^host ended: /)

  // The next command starts a new host, which knows the dead nodes.
  await ok(lab, 'node.restart', { node: nodes[0]! })
  await ok(lab, 'clock.set', { paused: false })
  await settled(lab, 1)
  expect(hosts).toHaveLength(2)
  // Links name lookups by number, so numbers are unique within a run.
  expect((await ok(lab, 'key.lookup', { key: 'a' })).lookup).not.toBe(before)
  expect(lab.model.nodes.size).toBe(3)
  await ok(lab, 'node.forget', { node: nodes[1]! })
  expect(lab.model.nodes.size).toBe(2)
})

test('closing stops the thread, and requests in flight fail with that reason', async () => {
  lab = createLab({ connect: threadedHost(hostEntry), protoDir: PROTO_DIR })
  await ok(lab, 'lab.start', { count: 8, sampleKeys: 0 })
  const { task } = await ok(lab, 'key.generate', { count: 100_000 })
  await lab.close()
  expect(lab.model.tasks.find((one) => one.task === task.task)?.state).not.toBe('running')
  expect(await refusal(lab, 'node.add', {})).toMatchObject({ code: 'cancelled' })
})
