import { expect, test } from 'vitest'
import type { LoadView } from '../../shared/model/types'
import { timelineOf, TimelineWriter } from './timeline'

const load = (requests: number, lagMs: number | null = null): LoadView => ({
  requests,
  bytes: requests * 100,
  lag: lagMs === null ? null : { atMs: lagMs, p50Ms: 1, p99Ms: 2, maxMs: 3 }
})
const batch = (atMs: number, rpcs: number, after?: LoadView) =>
  ({
    atMs,
    rpcs,
    droppedPulses: 1,
    events: [
      { type: 'user', seq: atMs, atMs },
      { type: 'rpc', seq: atMs + 1, atMs }
    ],
    ...(after === undefined ? {} : { load: after })
  }) as never

test('the timeline counts each second, whichever blocks its batches are in', () => {
  const batches = [batch(400, 2, load(5)), batch(900, 1), batch(1100, 4, load(8, 1000)), batch(1200, 1, load(9, 1000))]
  const whole = timelineOf(load(3), batches)
  expect(whole.seconds).toEqual([
    { atMs: 0, rpcs: 3, requests: 2, bytes: 200, dropped: 2 },
    { atMs: 1000, rpcs: 5, requests: 4, bytes: 400, dropped: 2 }
  ])
  expect(whole.events.map(({ type, atMs }) => `${type} ${atMs}`)).toEqual([
    'user 400',
    'user 900',
    'user 1100',
    'user 1200'
  ])
  expect(whole.lags.map(({ atMs }) => atMs)).toEqual([1000])
  const joined = new TimelineWriter(load(0))
  joined.join(timelineOf(load(3), batches.slice(0, 3)))
  joined.join(timelineOf(load(8, 1000), batches.slice(3)))
  expect(joined.read()).toEqual(whole)
})

test('a host whose counters restart does not reduce the totals', () => {
  expect(timelineOf(load(100), [batch(10, 0, load(2)), batch(20, 0, load(5))]).seconds[0]?.requests).toBe(3)
})
