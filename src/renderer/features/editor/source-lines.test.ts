import { expect, test } from 'vitest'
import { faultIn, faultOfStep, ownBlocks } from './source-lines'

const SOURCE = `${'pass\n'.repeat(50)}# Plumbing\nclass RpcError:\n${'    pass\n'.repeat(10)}async def late():\n    pass\n`
const frames = (...lines: number[]): string =>
  lines.map((line) => `  File "node.py", line ${line}, in f\n    f()\n`).join('')

test('an exception marks the innermost own line of the last traceback', () => {
  const stderr = `log\n${frames(7)}KeyError: 1\n\nDuring handling:\n\n${frames(60, 12, 30, 55)}  File "/lib/json.py", line 4\nTypeError: no\n`
  expect(faultIn(stderr, SOURCE)).toEqual({ line: 30, text: 'TypeError: no' })
})

test('marks nothing if all frames are in the plumbing, or there is no traceback', () => {
  expect(faultIn(frames(60, 55), SOURCE)).toBeNull()
  expect(faultIn('no handler for notify\n', SOURCE)).toBeNull()
})

test('marks a function that the student added among the plumbing', () => {
  expect(faultIn(frames(60, 64, 55), SOURCE)).toEqual({ line: 64, text: 'The node was stopped here.' })
})

test.each([
  ['an empty block', 52, 'IndentationError: expected an indented block after function definition on line 48', 48],
  ['an unfinished statement', 52, "SyntaxError: expected 'except' or 'finally' block", 50],
  ['an edit of the plumbing', 57, 'SyntaxError: invalid syntax', 57]
])('a syntax error that Python finds in the plumbing marks its cause: %s', (_, found, text, line) => {
  expect(faultIn(`  File "node.py", line ${found}\n    x\n    ^\n${text}\n`, SOURCE)).toEqual({ line, text })
})

test('a step that ended marks a call that was never awaited, but no traceback that the program logged', () => {
  const warning = (line: number): string =>
    `node.py:${line}: RuntimeWarning: coroutine 'call' was never awaited\n  call(peer, "put")\n`
  expect(faultOfStep({ stderr: frames(3) + warning(9), after: {} }, SOURCE)?.line).toBe(9)
  expect(faultOfStep({ stderr: frames(3) + warning(55), after: {} }, SOURCE)).toBeNull()
})

test('lines that ran form blocks, in the order in which they were entered', () => {
  expect(ownBlocks([60, 40, 10, 12, 41, 9, 55], SOURCE)).toEqual([
    [40, 41],
    [9, 12]
  ])
})
