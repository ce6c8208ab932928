import { describe, expect, it } from 'vitest'
import { cellsOf, gridOf, measuredWords, sideOf, spotAt } from './matrix-figure'

const IDS = ['a', 'b', 'c'].map((digit) => digit.repeat(40))
const [A = '', B = '', C = ''] = IDS

describe('the matrix', () => {
  it('fits its space, and scrolls where cells would be too small to read', () => {
    expect(sideOf(gridOf(IDS, 200))).toBe(40 + 3 * 24)
    const many = gridOf(
      Array.from({ length: 256 }, (_, i) => String(i)),
      300
    )
    expect(many.cell).toBe(9)
    expect(sideOf(many)).toBeGreaterThan(300)
  })

  it('knows cells, rows, columns and the corner', () => {
    const grid = gridOf(IDS, 200)
    expect(spotAt(grid, 41, 65)).toEqual({ from: B, to: A })
    expect(spotAt(grid, 10, 65)).toEqual({ from: B, to: null })
    expect(spotAt(grid, 90, 10)).toEqual({ from: null, to: C })
    expect(spotAt(grid, 5, 5)).toEqual({ from: null, to: null })
    expect(spotAt(grid, 400, 65)).toBeNull()
  })

  it('shows active faults in preference to measurements, per direction', () => {
    const cells = cellsOf(
      gridOf(IDS, 200),
      [
        { kind: 'cut', from: A, to: B },
        { kind: 'pause', nodes: C }
      ],
      new Map([
        [`${A} ${B}`, { from: A, to: B, roundTripMs: 1, loss: 0, calls: 9, atMs: 0 }],
        [`${B} ${A}`, { from: B, to: A, roundTripMs: 10, loss: 0, calls: 9, atMs: 0 }],
        [`${B} ${C}`, { from: B, to: C, roundTripMs: null, loss: 1, calls: 9, atMs: 0 }]
      ])
    )
    const at = (row: number, column: number) => cells.find((one) => one.row === row && one.column === column)
    expect(at(0, 1)).toMatchObject({ letter: '×', tone: 'bad' })
    expect(at(1, 0)).toMatchObject({ letter: '', tone: 'measured', heat: 0.5 })
    expect(at(1, 2)).toMatchObject({ tone: 'lost' })
    expect(at(2, 2)).toMatchObject({ letter: '!', tone: 'bad' })
    expect(at(0, 2)).toBeUndefined()
  })
})

it('gives the share and the count of lost calls for the same calls', () => {
  const link = { from: 'a', to: 'b', roundTripMs: null, atMs: 0 }
  expect(measuredWords({ ...link, loss: 0.95, calls: 72 })).toBe('no answer, 19 of the last 20 calls lost (95 %)')
  expect(measuredWords({ ...link, loss: 0.25, calls: 4 })).toBe('no answer, 1 of 4 calls lost (25 %)')
})
