import { expect, test } from 'vitest'
import { faultIn, ownBlocks } from './source-lines'

const SOURCE = `${'pass\n'.repeat(50)}# Plumbing\n`
const frames = (...lines: number[]): string =>
  lines.map((line) => `  File "node.py", line ${line}, in f\n    f()\n`).join('')

test('an exception marks the innermost own line of the last traceback', () => {
  const stderr = `log\n${frames(7)}KeyError: 1\n\nDuring handling:\n\n${frames(60, 12, 30, 55)}  File "/lib/json.py", line 4\nTypeError: no\n`
  expect(faultIn(stderr, SOURCE)).toEqual({ line: 30, text: 'TypeError: no' })
})

test('marks the starter’s support code if no frame is in the user’s code, and nothing without a traceback', () => {
  expect(faultIn(frames(60, 55), SOURCE)).toEqual({ line: 55, text: 'The node was stopped here.' })
  expect(faultIn('no handler for notify\n', SOURCE)).toBeNull()
})

test('lines that ran form blocks, in the order in which they were entered', () => {
  expect(ownBlocks([60, 40, 10, 12, 41, 9, 55], SOURCE)).toEqual([
    [40, 41],
    [9, 12]
  ])
})
