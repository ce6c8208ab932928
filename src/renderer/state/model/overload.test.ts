import { expect, it } from 'vitest'
import type { LagView } from '../../../shared/model/types'
import { overloadMs } from './overload'

/** One sample a second. */
const lags = (...maxMs: number[]): LagView[] =>
  maxMs.map((ms, i) => ({ atMs: i * 1000, maxMs: ms, p50Ms: 0, p99Ms: ms }))

it('reports sustained lag until it has ended', () => {
  const five = [900, 400, 300, 300, 300]
  expect(overloadMs([], 0)).toBeNull()
  expect(overloadMs(lags(...five.slice(1)), 4000)).toBeNull()
  expect(overloadMs(lags(...five), 5000)).toBe(900)
  expect(overloadMs(lags(...five, 10, 10, 300, 10), 9000)).toBe(300)
  expect(overloadMs(lags(...five, 10, 10, 10, 10, 10), 10_000)).toBeNull()
  expect(overloadMs(lags(...five), 60_000)).toBeNull()
})

it('does not flap from second to second', () => {
  expect(overloadMs(lags(900, 10, 900, 10, 900, 10, 900, 10), 8000)).toBeNull()
})
