import { expect, test } from 'vitest'
import { csvOf, meansOf, plotsOf, type Row } from './results'

const VARIED = [
  { name: 'settings.consistency', path: [], values: ['one', '<all>'] },
  { name: 'nodes', path: [], values: [8, 4] }
]
const row = (cells: Row['cells'], seed: number, keysLost: number, pointersMs: number | null): Row => ({
  cells,
  seed,
  failures: pointersMs === null ? ['step 1: no'] : [],
  figures: { keysLost, keysMoved: 0, pointersMs, copiesMs: null, calls: null }
})
const ROWS = [
  row(['one', 8], 1, 2000, 10.4),
  row(['one', 8], 2, 1000, null),
  row(['one', 4], 1, 5, 7),
  row(['<all>', 8], 1, 0, null)
]

test('the table has plain numbers and blanks, and keeps a failed run', () => {
  expect(csvOf(VARIED, ROWS).split('\r\n').slice(0, 3)).toEqual([
    'settings.consistency,nodes,seed,passed,keys_lost,keys_moved,pointers_ms,copies_ms,calls',
    'one,8,1,true,2000,0,10,,',
    'one,8,2,false,1000,0,,,'
  ])
})

test('a mean says how many runs it covers', () => {
  expect(meansOf(VARIED, ROWS)[1]).toMatch(/^one +8 +1 of 2 +1500.0 +0.0 +10.4 \(1 of 2\) +- +-$/)
})

test('a plot has a line for each value of the other fields, and a bar where seeds differ', () => {
  const plots = Object.fromEntries(plotsOf(VARIED, ROWS))
  expect(plots['calls.svg']).toBeNull()
  expect(plots['keys_lost.svg']).toMatch(/>nodes<[^]*>settings.consistency=one<[^]*>settings.consistency=&lt;all&gt;</)
  expect(plots['keys_lost.svg']?.match(/h6h-3V/g)).toHaveLength(1)
  expect(Object.values(plots).join()).not.toMatch(/NaN|Infinity|undefined|null/)
})
