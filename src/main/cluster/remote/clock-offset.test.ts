import { expect, test } from 'vitest'
import { correctionOf, offsetOf } from './clock-offset'

test('the fastest probe gives the best estimate of the offset', () => {
  const slow = { sentMs: 0, theirMs: 5090, gotMs: 100 }
  const quick = { sentMs: 200, theirMs: 5203, gotMs: 204 }
  expect(offsetOf([slow, quick])).toEqual({ aheadMs: 5001, withinMs: 2 })
})

test('the clock correction ignores an offset, or a change of offset, within the measurement error', () => {
  expect(correctionOf({ aheadMs: 0.4, withinMs: 0.5 }, 0)).toBe(0)
  expect(correctionOf({ aheadMs: -5000, withinMs: 2 }, 0)).toBe(-5000)
  expect(correctionOf({ aheadMs: -5001, withinMs: 2 }, -5000)).toBe(-5000)
  expect(correctionOf({ aheadMs: 0.1, withinMs: 0.5 }, -5000)).toBe(0)
})
