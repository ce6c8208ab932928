import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { LabEvent } from '../../../shared/model/events'
import {
  BATCH_INTERVAL_MS,
  CALM_AFTER_MS,
  CALM_INTERVAL_MS,
  MAX_TRAFFIC_PER_BATCH,
  ROUTINE_INTERVAL_MS
} from '../../../shared/ring/limits'
import { Batcher } from './batcher'
import type { HostBatch } from '../protocol/batch'
import { REAL_TIME } from '../../util/timers'

const A = 'a'.repeat(40)
const traffic = (): LabEvent => ({ type: 'rpc', from: A, to: A, method: 'ping', startedMs: 0, tookMs: 0, ok: true })
const state = (): LabEvent => ({ type: 'peer-dead', node: A, peer: A, evidence: 'refused' })

let sent: HostBatch[]
let batcher: Batcher

beforeEach(() => {
  vi.useFakeTimers()
  sent = []
  batcher = new Batcher({
    timers: REAL_TIME,
    atMs: () => Date.now(),
    collect: () => ({ nodes: [], removed: [], tasks: [], losses: {}, starting: null }),
    send: (batch) => sent.push(batch)
  })
})
afterEach(() => vi.useRealTimers())

test('the first change is sent at once, the next ones in one batch, and nothing is sent while idle', () => {
  batcher.emit(state())
  vi.advanceTimersByTime(1)
  expect(sent).toHaveLength(1)
  batcher.emit(state())
  batcher.emit(state())
  vi.advanceTimersByTime(BATCH_INTERVAL_MS - 5)
  expect(sent).toHaveLength(1)
  vi.advanceTimersByTime(5)
  expect(sent.map((batch) => batch.events.length)).toEqual([1, 2])
  vi.advanceTimersByTime(10_000)
  expect(sent).toHaveLength(2)
})

test('routine maintenance waits to be batched, and goes out with any urgent event', () => {
  batcher.emit(state())
  vi.advanceTimersByTime(BATCH_INTERVAL_MS)
  sent = []
  batcher.emitTraffic(traffic())
  vi.advanceTimersByTime(ROUTINE_INTERVAL_MS - 1)
  batcher.emitTraffic(traffic())
  expect(sent).toHaveLength(0)
  vi.advanceTimersByTime(1)
  expect(sent.map((batch) => batch.events.length)).toEqual([2])
  batcher.emitTraffic(traffic())
  batcher.emitTraffic({ ...traffic(), ok: false } as LabEvent)
  vi.advanceTimersByTime(BATCH_INTERVAL_MS)
  expect(sent.map((batch) => batch.events.length)).toEqual([2, 2])
  vi.advanceTimersByTime(10_000)
  expect(sent).toHaveLength(2)
})

test('after a quiet period, maintenance is reported once a second', () => {
  batcher.emit(state())
  vi.advanceTimersByTime(CALM_AFTER_MS + 1)
  sent = []
  batcher.emitTraffic(traffic())
  vi.advanceTimersByTime(CALM_INTERVAL_MS - 1)
  expect(sent).toHaveLength(0)
  batcher.emit(state())
  vi.advanceTimersByTime(1)
  expect(sent.map((batch) => batch.events.length)).toEqual([2])
  batcher.emitTraffic(traffic())
  vi.advanceTimersByTime(ROUTINE_INTERVAL_MS)
  expect(sent).toHaveLength(2)
})

test('traffic events over the cap are dropped and counted, while other events and the RPC count are complete', () => {
  for (let i = 0; i < MAX_TRAFFIC_PER_BATCH + 100; i++) {
    batcher.countRpc()
    batcher.emitTraffic(traffic())
    if (i % 10 === 0) batcher.emit(state())
  }
  batcher.flush()
  const { events, droppedPulses, rpcs } = sent[0]!
  expect(events.filter((event) => event.type === 'rpc')).toHaveLength(MAX_TRAFFIC_PER_BATCH)
  expect(events.filter((event) => event.type === 'peer-dead')).toHaveLength((MAX_TRAFFIC_PER_BATCH + 100) / 10)
  expect({ droppedPulses, rpcs }).toEqual({ droppedPulses: 100, rpcs: MAX_TRAFFIC_PER_BATCH + 100 })
})

test('a burst of calls does not crowd out the events of records', () => {
  for (let i = 0; i < MAX_TRAFFIC_PER_BATCH + 100; i++) batcher.emitTraffic(traffic())
  batcher.emitTraffic({ type: 'record-dropped', node: 'a', keyId: 'b', key: 'apple', cause: 'handed-off' })
  batcher.flush()
  expect(sent[0]!.events.at(-1)).toMatchObject({ key: 'apple' })
})

test('after a batch overflows, fewer traffic events are sent until the traffic drops', () => {
  for (const count of [3, 3, 1, 1].map((times) => times * MAX_TRAFFIC_PER_BATCH)) {
    for (let i = 0; i < count; i++) batcher.emitTraffic(traffic())
    batcher.flush()
  }
  expect(sent.map(({ events }) => events.length / MAX_TRAFFIC_PER_BATCH)).toEqual([1, 1 / 4, 1 / 4, 1])
})

test('a receiver that stops acknowledging is waited for, and then gets everything in one batch', () => {
  for (let i = 0; i < 20; i++) {
    batcher.emit(state())
    vi.advanceTimersByTime(BATCH_INTERVAL_MS)
  }
  const ahead = sent.length
  expect(ahead).toBeLessThan(10)
  batcher.taken()
  vi.advanceTimersByTime(BATCH_INTERVAL_MS)
  expect(sent).toHaveLength(ahead + 1)
  expect(sent.reduce((sum, batch) => sum + batch.events.length, 0)).toBe(20)
})

test('flush sends a batch only if something is pending', () => {
  batcher.flush()
  batcher.changed()
  batcher.flush()
  batcher.flush()
  vi.advanceTimersByTime(1000)
  expect(sent).toHaveLength(1)
})
