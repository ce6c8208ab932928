/** Slow motion on virtual time: its commands, and when an automatic run ends. */
import { describe, expect, onTestFinished, test } from 'vitest'
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import { summaryCaption } from '../../../shared/summary/caption'
import { foldBatch } from '../../../shared/model/lab-state'
import type { LabSettings, LabState } from '../../../shared/model/types'
import { summariesAfter, NO_SUMMARIES } from '../../../shared/summary/fold'
import { nodeMsBetween } from '../../../shared/model/node-clock'
import { leaderOf } from '../../../shared/model/services/raft-members'
import { FLIGHT_MS, slowTimeAt } from '../../../shared/model/slow-motion'
import { WalkthroughReader } from '../../../shared/walkthrough/reader'
import { subjectsIn } from '../../../shared/walkthrough/subjects'
import { redact } from '../../gateway/share/redact'
import { Lab } from '../lab'
import { labClient } from '../lab-client'
import type { VirtualLab } from '../virtual-lab'
import { keysSettled, Listener, ok, refusal, send, settled, virtualLab } from './testing'

const VALUE = { encoding: 'utf8', data: 'top secret' } as const
const REAL_TIME = { rate: 1, paused: false }
const MINUTES_MS = 180_000

async function started(count = 6, sampleKeys = 20, settings: Partial<LabSettings> = {}) {
  const lab = virtualLab({ replicas: 3, ...settings })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count, sampleKeys, spaced: true })
  const ids = (await settled(lab, count)).nodes.map(({ id }) => id) as [string, string, string, ...string[]]
  await lab.time.pass(3000)
  const listener = new Listener(lab)
  return { lab, ids, listener, events: () => listener.batches.flatMap(({ events }) => events) }
}

async function until(lab: VirtualLab, done: () => boolean, limitMs = MINUTES_MS): Promise<void> {
  expect(await lab.time.until(done, limitMs)).toBe(true)
}

const untilRealTime = (lab: VirtualLab, limitMs?: number) =>
  until(lab, () => lab.model.clock.slow === undefined, limitMs)

async function flight(lab: VirtualLab, fits: (one: FlightView) => boolean): Promise<FlightView> {
  await until(lab, () => lab.model.flights.some(fits))
  return lab.model.flights.find(fits)!
}

/** Starts a command. Unlike `send`, it does not make virtual time advance until the command ends. */
const begin = (lab: VirtualLab, command: 'node.add' | 'key.put', request: object) =>
  Lab.prototype.handle.call(lab, command, request as never)

describe('the slow clock', () => {
  test('a message takes the set time, and the state, the batches and the recording show it in flight', async () => {
    const { lab, ids, listener } = await started()
    expect(await ok(lab, 'clock.slow', {})).toMatchObject({ paused: false, slow: { messageMs: 800, automatic: false } })
    const ping = ok(lab, 'fault.ping', { from: ids[0], to: ids[2] })
    const request = await flight(lab, ({ method, to }) => method === 'ping' && to === ids[2])
    const state = lab.model.state()
    expect(slowTimeAt(state.clock.slow!, state.atMs) - request.sentMs).toBeLessThan(FLIGHT_MS / 10)
    const folded = listener.batches.reduce(foldBatch, (listener.updates[0] as { state: LabState }).state)
    expect([folded.flights, folded.stabilizeAt]).toEqual([state.flights, state.stabilizeAt])
    expect((await ping).tookMs).toBeCloseTo(2 * FLIGHT_MS, 0)
    expect((lab.model.atMs() - state.atMs) / 1000).toBeCloseTo(1.6, 0)
    expect((await ok(lab, 'record.moment', { atMs: state.atMs })).state.flights).toContainEqual(request)
  })

  test('a node stabilizes when the state says that it will', async () => {
    const { lab } = await started()
    await ok(lab, 'clock.slow', {})
    const [node, dueMs] = Object.entries(lab.model.state().stabilizeAt!).sort((a, b) => b[1] - a[1])[0]!
    const round = await flight(lab, ({ from, isPeriodic, isAnswer }) => from === node && isPeriodic && !isAnswer)
    expect(round.sentMs).toBeCloseTo(dueMs, -1)
  })

  test('a pause of minutes freezes a join and a put, which then finish in real time', async () => {
    const { lab, events } = await started(6, 20, { rpcTimeoutMs: 50 })
    await ok(lab, 'clock.slow', { messageMs: 2000 })
    const replies = [begin(lab, 'node.add', { mostKeys: true }), begin(lab, 'key.put', { key: 'a', value: VALUE })]
    await lab.time.pass(9000)
    await ok(lab, 'clock.slow', { paused: true })
    const before = lab.model.state()
    await lab.time.pass(MINUTES_MS)
    const after = await ok(lab, 'lab.state', {})
    expect(after.flights).toEqual(before.flights)
    expect(after.flights).not.toEqual([])
    expect(JSON.stringify(await ok(lab, 'snapshot.export', {}))).not.toMatch(/flights|messageMs|paused\\":\s*true/)
    await ok(lab, 'clock.set', REAL_TIME)
    expect(await lab.time.run(Promise.all(replies))).toMatchObject([{ ok: true }, { ok: true }])
    expect((await settled(lab, 7)).flights).toBeUndefined()
    expect(events().filter(({ type }) => ['peer-dead', 'error', 'clock-changed'].includes(type))).toEqual([])
  })

  test('a key expires on the slow clock, and never before its TTL has passed in real time', async () => {
    const { lab } = await started(3, 0)
    const value = async (key: string) => (await ok(lab, 'key.get', { key })).value
    await ok(lab, 'clock.slow', { paused: true })
    await lab.time.pass(MINUTES_MS)
    await ok(lab, 'clock.slow', { paused: false, messageMs: 400 })
    await ok(lab, 'key.put', { key: 'short', value: VALUE, ttlSeconds: 2 })
    await lab.time.pass(2000)
    expect(await value('short')).not.toBeNull()
    await lab.time.pass(16_000)
    expect(await value('short')).toBeNull()
    await ok(lab, 'clock.slow', { paused: true })
    // Another request is in progress, so the wall clock cannot catch up before the second put.
    const first = begin(lab, 'key.put', { key: 'other', value: VALUE })
    await lab.time.pass(MINUTES_MS)
    const second = begin(lab, 'key.put', { key: 'long', value: VALUE, ttlSeconds: 5 })
    await ok(lab, 'clock.set', REAL_TIME)
    await lab.time.run(Promise.all([first, second]))
    expect(await value('long')).not.toBeNull()
    await lab.time.pass(5100)
    expect(await value('long')).toBeNull()
  })

  test('the TTL of a put that is sent during a pause begins when the ring resumes', async () => {
    const { lab } = await started(3, 0)
    await ok(lab, 'clock.slow', { paused: true, automatic: true, messageMs: 200 })
    const put = begin(lab, 'key.put', { key: 'a', value: VALUE, ttlSeconds: 20 })
    await lab.time.pass(25_000)
    await ok(lab, 'clock.slow', { paused: false })
    await lab.time.run(put)
    await lab.time.pass(17_000)
    expect((await ok(lab, 'key.get', { key: 'a' })).value).not.toBeNull()
    await lab.time.pass(3000)
    expect((await ok(lab, 'key.get', { key: 'a' })).value).toBeNull()
  })

  test('the durations in the health summary and in a caption do not include a pause', async () => {
    const { lab, ids, events } = await started()
    const pause = async () => {
      await ok(lab, 'clock.slow', { paused: true })
      await lab.time.pass(MINUTES_MS)
      await ok(lab, 'clock.slow', { paused: false })
    }
    await ok(lab, 'clock.slow', { automatic: true })
    void begin(lab, 'node.add', { mostKeys: true })
    await lab.time.pass(3000)
    await pause()
    await lab.time.pass(500)
    expect(lab.model.health.sentence).toMatch(/joining 0\.\d s/)
    await untilRealTime(lab)
    await ok(lab, 'clock.slow', { automatic: true })
    await ok(lab, 'node.hang', { node: ids[1] })
    await pause()
    await untilRealTime(lab)
    const { why } = summaryCaption(summariesAfter(NO_SUMMARIES, events()).all.at(-1)!)
    expect(why).toMatch(/gave up on it after \d\.\d s/)
  })

  test('the age of a crash is on the clock of the status, live and in the recording', async () => {
    const { lab, ids, listener } = await started()
    await ok(lab, 'clock.slow', { automatic: true, paced: true })
    await ok(lab, 'node.crash', { node: ids[1] })
    const [{ sinceMs }, nodeMs] = [lab.model.nodes.get(ids[1])!, lab.model.nodeTime.now()]
    for (const ms of [3000, 5000, 30_000]) {
      await lab.time.pass(ms)
      const state = lab.model.state()
      // The model hears of each stop of the clock a little after the host has made it.
      expect(Math.abs(nodeMsBetween(state, sinceMs, state.atMs) - (lab.model.nodeTime.now() - nodeMs))).toBeLessThan(
        200
      )
      expect(nodeMsBetween(state, sinceMs, state.atMs)).toBeLessThan(state.atMs - sinceMs - 2000)
      const folded = listener.batches.reduce(foldBatch, (listener.updates[0] as { state: LabState }).state)
      expect(folded.clockLag).toEqual(state.clockLag)
    }
  })

  test('a timed fault lasts for its time on the nodes’ clock', async () => {
    const { lab, ids } = await started()
    await ok(lab, 'clock.slow', { paused: true })
    await ok(lab, 'fault.set', { faults: [{ kind: 'cut', from: ids[0], to: ids[1] }], forMs: 1000 })
    await lab.time.pass(10_000)
    await ok(lab, 'clock.set', REAL_TIME)
    expect(lab.model.faults[0]!.endsAtMs! - lab.model.atMs()).toBeCloseTo(1000, -2)
    await lab.time.pass(1050)
    expect(lab.model.faults).toEqual([])
  })

  test('viewers see flights without their contents', async () => {
    const { lab } = await started()
    await ok(lab, 'clock.slow', {})
    void begin(lab, 'key.put', { key: 'a', value: VALUE })
    const copy = await flight(lab, ({ method, isAnswer }) => method === 'replicate' && !isAnswer)
    expect([copy.keys, JSON.stringify(copy).includes(VALUE.data)]).toEqual([1, true])
    expect(redact(copy, { showsValues: false, isProgram: false })).toEqual({ ...copy, fields: {} })
  })

  test('slow motion is left out of a recorded scenario, and a reset ends it', async () => {
    const { lab } = await started()
    await ok(lab, 'scenario.record', { on: true })
    await ok(lab, 'clock.slow', { paused: true })
    await ok(lab, 'clock.set', REAL_TIME)
    expect((await ok(lab, 'scenario.record', { on: false })).text).not.toContain('clock')
    await ok(lab, 'clock.slow', { paused: true })
    const added = begin(lab, 'node.add', { mostKeys: false })
    await lab.time.pass(100)
    await ok(lab, 'lab.reset', { confirm: true })
    await lab.time.run(added)
    await ok(lab, 'lab.start', { count: 3, sampleKeys: 5 })
    expect(lab.model.clock).toEqual(REAL_TIME)
  })

  test('slow motion is refused once the ring has 65 nodes', async () => {
    const lab = virtualLab()
    onTestFinished(() => lab.close())
    await ok(lab, 'lab.start', { count: 64 })
    await ok(lab, 'clock.slow', { paused: true })
    await ok(lab, 'node.add', {})
    expect((await refusal(lab, 'clock.slow', {})).message).toBe('too many nodes for slow motion: 65 (limit 64)')
  })

  test('the walkthrough of a join covers all of it, however long the user paused', async () => {
    const { lab, events } = await started()
    await ok(lab, 'clock.slow', { automatic: true })
    void begin(lab, 'node.add', { mostKeys: true })
    await lab.time.pass(4000)
    await ok(lab, 'clock.slow', { paused: true })
    await lab.time.pass(MINUTES_MS)
    await ok(lab, 'clock.slow', { paused: false })
    await untilRealTime(lab)
    await lab.time.pass(5000)
    const running = events().find((event) => event.type === 'node-state' && event.after === 'running')!
    const reader = new WalkthroughReader((command, request) => ok(lab, command, request), subjectsIn(events())[0]!)
    expect((await reader.read()).steps.at(-1)!.atMs).toBeGreaterThanOrEqual(running.atMs - 1000)
  })
})

describe('interfering', () => {
  test('a message can be dropped or delivered once', async () => {
    const { lab, ids } = await started()
    await ok(lab, 'clock.slow', { paused: true })
    for (const [decision, error] of [
      ['deliver', null],
      ['drop', 'timeout']
    ] as const) {
      const ping = ok(lab, 'fault.ping', { from: ids[0], to: ids[2] })
      const request = await flight(lab, ({ method }) => method === 'ping')
      await ok(lab, 'clock.decide', { flight: request.flight, decision })
      expect((await refusal(lab, 'clock.decide', { flight: request.flight, decision })).code).toBe('not-found')
      await ok(lab, 'clock.slow', { paused: false })
      const { tookMs, error: got } = await ping
      expect([got, tookMs < 1.5 * FLIGHT_MS]).toEqual([error, error === null])
      await ok(lab, 'clock.slow', { paused: true })
    }
  })

  test('clock.next advances a join one change at a time, and returns soon on an idle ring', async () => {
    const { lab, events } = await started()
    expect((await refusal(lab, 'clock.next', {})).code).toBe('conflict')
    await ok(lab, 'clock.slow', { paused: true, automatic: true })
    const startMs = lab.model.atMs()
    expect(await ok(lab, 'clock.next', {})).toEqual({ changed: false })
    expect(lab.model.atMs() - startMs).toBeLessThan(1500)
    void begin(lab, 'node.add', { mostKeys: true })
    const predecessors = () => events().filter(({ type }) => type === 'predecessor-changed').length
    for (const expected of [1, 2]) {
      expect(await ok(lab, 'clock.next', {})).toEqual({ changed: true })
      expect([predecessors(), lab.model.clock.paused, lab.model.clock.slow?.speed]).toEqual([expected, true, 0])
    }
  })

  test('a breakpoint pauses slow motion', async () => {
    const { lab } = await started()
    await ok(lab, 'break.set', { when: { message: 'notify' }, hold: false })
    await ok(lab, 'clock.slow', { automatic: true })
    const added = begin(lab, 'node.add', { mostKeys: true })
    await until(lab, () => lab.model.clock.paused)
    await lab.time.pass(60_000)
    expect(lab.model.flights.map(({ method }) => method)).toContain('notify')
    await ok(lab, 'clock.slow', { paused: false })
    expect((await lab.time.run(added)).ok).toBe(true)
  })
})

describe('automatic slow motion', () => {
  test('by default, a join on the default ring plays out within 20 s, and its result stays on show', async () => {
    const { lab, listener } = await started(16, 200)
    await ok(lab, 'clock.slow', { automatic: true })
    const startMs = lab.model.atMs()
    const { node } = await ok(lab, 'node.add', { mostKeys: true })
    expect(lab.model.atMs() - startMs).toBeLessThan(20_000)
    const seen = listener.batches.flatMap(({ flights }) => flights?.added ?? [])
    const requests = seen.filter(({ from, to, isAnswer }) => !isAnswer && (from === node.id || to === node.id))
    const first = (fits: (one: FlightView) => boolean) => requests.find(fits)!.sentMs
    const times = [
      first(({ method }) => method === 'route'),
      first(({ method }) => method === 'notify'),
      first(({ method, from }) => method === 'neighbours' && from === node.predecessor),
      first(({ keys }) => keys > 0)
    ]
    expect(times).toEqual([...times].sort((a, b) => a - b))
    await lab.time.pass(900)
    expect(lab.model.clock.slow).toBeDefined()
    await untilRealTime(lab, 2500)
  })

  test.each([1, 5, 10, 18])('a crash of the successor %i s into a join loses no key', async (seconds) => {
    const { lab, ids } = await started(16, 200)
    await ok(lab, 'clock.slow', { automatic: true })
    const added = begin(lab, 'node.add', { mostKeys: true })
    await lab.time.pass(seconds * 1000)
    const joiner = [...lab.model.nodes.keys()].find((id) => !ids.includes(id))!
    await ok(lab, 'node.crash', { node: ids.find((id) => id > joiner) ?? ids[0] })
    await untilRealTime(lab, 60_000)
    expect((await added).ok).toBe(true)
    expect((await settled(lab, 16)).health).toMatchObject({ level: 'ideal', lostKeys: 0 })
    await keysSettled(lab, 200)
  })

  test('by default, it waits for a hung node to be noticed, and that wait passes faster', async () => {
    const { lab, ids, listener } = await started()
    await ok(lab, 'clock.slow', { automatic: true })
    await ok(lab, 'node.hang', { node: ids[1] })
    await untilRealTime(lab)
    expect(lab.model.nodes.get(ids[2])).toMatchObject({ predecessor: ids[0], servedFrom: ids[0] })
    expect(listener.batches.map(({ clock }) => clock?.slow?.speed)).toContain(FLIGHT_MS / 200)
  })

  test('it waits for each side of a partition to close its ring', async () => {
    const { lab, ids } = await started()
    await ok(lab, 'clock.slow', { automatic: true })
    await ok(lab, 'fault.preset', { preset: 'split-brain', nodes: ids.slice(0, 3) })
    await untilRealTime(lab)
    expect([ids[2], ids[5]!].map((id) => lab.model.nodes.get(id)?.successors[0])).toEqual([ids[0], ids[3]])
  })

  test('it waits for a Raft election', async () => {
    const { lab, ids } = await started()
    await ok(lab, 'node.order', { node: ids[0], order: { raft: { do: 'form', nodes: ids.slice(1, 3) } } })
    await lab.time.pass(1000)
    await ok(lab, 'clock.slow', { automatic: true })
    await ok(lab, 'node.crash', { node: ids[0] })
    await untilRealTime(lab)
    expect(leaderOf(lab.model.state().nodes)).not.toBeNull()
  })

  test('it gives up on a ring that cannot settle', async () => {
    const { lab, ids } = await started()
    await ok(lab, 'fault.set', { faults: [{ kind: 'hold', from: null, to: null, freeze: true }] })
    await ok(lab, 'clock.slow', { automatic: true })
    await ok(lab, 'node.crash', { node: ids[1] })
    await lab.time.pass(5000)
    expect(lab.model.clock.slow).toBeDefined()
    await untilRealTime(lab, 60_000)
  })

  test('it ends after 2 s without an action, but not while paused or during a request of the window', async () => {
    const { lab } = await started()
    await ok(lab, 'clock.slow', { automatic: true, paused: true })
    await lab.time.pass(10_000)
    await ok(lab, 'clock.slow', { paused: false })
    await ok(lab, 'key.put', { key: 'a', value: VALUE })
    expect(lab.model.clock.slow).toBeDefined()
    await untilRealTime(lab, 1500)
    await ok(lab, 'clock.slow', { automatic: true })
    await lab.time.pass(1900)
    expect(lab.model.clock.slow).toBeDefined()
    await untilRealTime(lab, 300)
  })

  test.each([
    ['key.get', { key: 'a' }, 'program'],
    ['node.add', {}, 'program'],
    ['key.generate', { count: 1 }, 'window'],
    ['load.start', { keys: 1 }, 'window'],
    ['node.addMany', { count: 2 }, 'window']
  ] as const)(
    '%s %j from a %s ends it, even while paused; reading the state does not',
    async (command, request, by) => {
      const { lab } = await started(3, 0)
      await ok(lab, 'clock.slow', { automatic: true, paused: true })
      await labClient(lab).call('lab.state', {})
      expect(lab.model.clock.slow).toBeDefined()
      const reply = await (by === 'program' ? labClient(lab).call(command, request) : send(lab, command, request))
      expect([reply.ok, lab.model.clock]).toEqual([true, REAL_TIME])
      if (command === 'load.start') await ok(lab, 'load.stop', {})
    }
  )
})
