import { expect, test } from 'vitest'
import type { LabState, NodeView } from '../../shared/model/types'
import { type RpcColumns, RpcLog } from '../../shared/recording/rpc-columns'
import type { Batch } from '../../shared/model/schemas/stream'
import { pack, unpack } from './compression'
import { Recording } from './recording'

const EMPTY = { seq: 0, atMs: 0, nodes: [], transfers: [], tasks: [], keys: 0, density: [] } as unknown as LabState

/** Batch `n`: one node changes, and two calls end, only one of them with an event. */
function batch(n: number, log: RpcLog): { batch: Batch; calls: RpcColumns | undefined } {
  const call = (method: string) =>
    ({
      type: 'rpc',
      from: 'a',
      to: 'b',
      method,
      startedMs: n * 100 - 1,
      tookMs: 1,
      ok: n % 2 === 0,
      error: 'timeout'
    }) as const
  const traced = { rpc: 2 * n, trace: n, parent: 0, kind: 'request' } as const
  log.add({ ...call('route'), ...traced }, n * 100)
  log.add({ ...call('read'), ...traced, rpc: 2 * n + 1 }, n * 100)
  const { error: _, ...answered } = call('route')
  const event = { ...(n % 2 === 0 ? answered : call('route')), ...traced, seq: 2 * n, atMs: n * 100 }
  const user = {
    type: 'user' as const,
    action: 'key.put',
    text: `act ${n}`,
    nodes: [],
    seq: 2 * n - 1,
    atMs: n * 100
  } satisfies Batch['events'][number]
  return {
    batch: {
      kind: 'batch',
      firstSeq: 2 * n - 1,
      lastSeq: 2 * n,
      atMs: n * 100,
      nodes: [{ id: `${n % 3}`, keys: n } as NodeView],
      removedNodes: [],
      transfers: [],
      tasks: [],
      events: [user, event],
      droppedPulses: 0,
      rpcs: 2,
      keys: n
    },
    calls: log.take()
  }
}

function filled(count: number, options: ConstructorParameters<typeof Recording>[1]): Recording {
  const recording = new Recording(EMPTY, options)
  for (const { batch: one, calls } of batchesOf(count)) recording.append(one, calls === undefined ? [] : [calls])
  return recording
}

/** The first `count` batches. */
function batchesOf(count: number): ReturnType<typeof batch>[] {
  const log = new RpcLog()
  return Array.from({ length: count }, (_, i) => batch(i + 1, log))
}

test.each([1, 7, 50, 99, 100])(
  'batch %i is found by its time and by its event numbers, in a recording of many blocks',
  async (n) => {
    const recording = filled(100, { blockMs: 700 })
    await recording.settled()
    for (const moment of [
      recording.at(n * 100),
      recording.at(n * 100 + 99),
      recording.atSeq(2 * n),
      recording.atSeq(2 * n - 1)
    ]) {
      expect(moment.detail).toBe('whole')
      expect(moment.state).toMatchObject({ keys: n, seq: 2 * n, atMs: n * 100 })
      expect(moment.state.nodes.find(({ id }) => id === `${n % 3}`)?.keys).toBe(n)
    }
  }
)

test('before its first batch the recording shows its initial state', () => {
  expect(filled(3, {}).at(50).state.keys).toBe(0)
  expect(new Recording(EMPTY).at(0).state).toBe(EMPTY)
})

test('batches are restored as they were appended, including their RPC events', async () => {
  const recording = filled(40, { blockMs: 700 })
  await recording.settled()
  expect(recording.batches(1200, 2900, 100)).toEqual(
    batchesOf(29)
      .slice(12)
      .map((one) => one.batch)
  )
  expect(recording.batches(1200, 2900, 3)).toHaveLength(3)
})

test('the log is paged backwards over blocks', async () => {
  const recording = filled(40, { blockMs: 700 })
  await recording.settled()
  const { events, oldestSeq } = recording.page(31, 20)
  expect(events.map(({ seq }) => seq)).toEqual(Array.from({ length: 20 }, (_, i) => 11 + i))
  expect(oldestSeq).toBe(1)
  expect(recording.page(Infinity, 1000).events).toHaveLength(80)
})

test('every call is recorded, whether or not a traffic event reported it', async () => {
  const recording = filled(40, { blockMs: 700 })
  await recording.settled()
  const calls = recording.calls(1000, 2000, 1000)
  expect(calls.reduce((sum, { rows }) => sum + rows.length, 0)).toBe(20)
  expect(recording.calls(0, 4000, 5).flatMap(({ rows }) => rows)).toHaveLength(5)
})

test('over budget, a recording drops calls, then moments, then its oldest span, but never events in between', async () => {
  const recording = filled(400, { blockMs: 700, budgetBytes: 12_000 })
  await recording.settled()
  const { stretches, bytes, fromMs } = recording.info
  expect(bytes).toBeLessThan(20_000)
  expect(stretches.at(-1)?.detail).toBe('whole')
  expect(stretches.some(({ detail }) => detail !== 'whole')).toBe(true)
  expect(recording.at(40_000).state.keys).toBe(400)
  // A coarse span retains its checkpoint and all of its events.
  const coarse = recording.at(fromMs)
  expect(coarse.state.atMs).toBe(fromMs)
  const { events } = recording.page(Infinity, 10_000)
  const retained = events.filter((event) => event.type === 'user').map(({ seq }) => seq)
  expect(retained).toEqual(Array.from({ length: retained.length }, (_, i) => 2 * (400 - retained.length + i) + 1))
})

test('a flipped bit is detected when the block is read', async () => {
  const packed = await pack(Buffer.from('x'.repeat(5000)))
  expect(unpack(packed).length).toBe(5000)
  packed[20] = (packed[20] as number) ^ 1
  expect(() => unpack(packed)).toThrow(/data|check|distance|code|length/)
})

test('calls of a new host, whose numbering restarts, start a new block', () => {
  const recording = filled(3, {})
  const { batch: one, calls } = batch(4, new RpcLog())
  recording.append(one, calls === undefined ? [] : [calls])
  expect(
    recording.batches(0, 400, 10).map(({ events }) => events.map((event) => event.type === 'rpc' && event.rpc))
  ).toEqual([
    [false, 2],
    [false, 4],
    [false, 6],
    [false, 8]
  ])
})

/** An empty recording, and a function that appends copies of an event and returns the number of the last. */
function growing() {
  const recording = new Recording(EMPTY)
  let seq = 0
  const add = (event: object, count: number): number => {
    const events = Array.from({ length: count }, () => ({ ...event, seq: ++seq, atMs: seq }))
    const { batch: base } = batch(1, new RpcLog())
    recording.append({ ...base, firstSeq: seq - count + 1, lastSeq: seq, atMs: seq, events } as Batch, [])
    return seq
  }
  return { recording, add }
}

test('the marks of a long run leave room in an excerpt for its newest details', () => {
  const { recording, add } = growing()
  add({ type: 'fault' }, 1)
  for (const type of ['user', 'node-state', 'health-changed']) add({ type }, 2000)
  const last = add({ type: 'peer-dead' }, 5000)
  const events = recording.excerpt(last + 1, 5000)
  expect([events[0]?.type, events.at(-1)?.seq]).toEqual(['fault', last])
})

test('an excerpt of a past moment has the actions before that moment, however many followed', () => {
  const { recording, add } = growing()
  add({ type: 'user', action: 'key.put' }, 600)
  const moment = add({ type: 'peer-dead' }, 6000)
  const atMoment = recording.excerpt(moment + 1, 5000)
  expect(atMoment[0]?.type).toBe('user')
  add({ type: 'user', action: 'key.put' }, 1300)
  add({ type: 'peer-dead' }, 6000)
  expect(recording.excerpt(moment + 1, 5000)).toEqual(atMoment)
})

test('an excerpt that has the marks of an earlier ring also has the reset after them', () => {
  const { recording, add } = growing()
  add({ type: 'keys-lost' }, 1)
  add({ type: 'user', action: 'lab.reset' }, 1)
  add({ type: 'user', action: 'key.put' }, 3000)
  const last = add({ type: 'peer-dead' }, 5000)
  expect(recording.excerpt(last + 1, 5000).slice(0, 2)).toMatchObject([{ type: 'keys-lost' }, { action: 'lab.reset' }])
})
