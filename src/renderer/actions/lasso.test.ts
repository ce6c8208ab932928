import { afterEach, describe, expect, it } from 'vitest'
import { armLasso, beginLasso, encloses, endLasso, extendLasso, isLassoArmed } from './lasso'

const SQUARE = [
  { x: 0, y: 0 },
  { x: 10, y: 0 },
  { x: 10, y: 10 },
  { x: 0, y: 10 }
]

describe('the lasso', () => {
  afterEach(() => void endLasso())

  it('finds the points it encloses, excluding concavities', () => {
    expect(encloses(SQUARE, { x: 5, y: 5 })).toBe(true)
    expect(encloses(SQUARE, { x: 15, y: 5 })).toBe(false)
    expect(encloses(SQUARE, { x: -1, y: 5 })).toBe(false)
    const bay = [...SQUARE.slice(0, 3), { x: 5, y: 2 }, ...SQUARE.slice(3)]
    expect(encloses(bay, { x: 5, y: 8 })).toBe(false)
    expect(encloses(bay, { x: 1, y: 7 })).toBe(true)
  })

  it('disarms when it ends, and returns nothing for a click', () => {
    armLasso(true)
    beginLasso({ x: 0, y: 0 })
    expect(extendLasso({ x: 1, y: 1 })).toBe(true)
    expect(endLasso()).toBeNull()
    expect(isLassoArmed()).toBe(false)
    expect(extendLasso({ x: 9, y: 9 })).toBe(false)
    beginLasso({ x: 0, y: 0 })
    for (const point of SQUARE.slice(1)) extendLasso(point)
    expect(endLasso()).toEqual(SQUARE)
  })
})
