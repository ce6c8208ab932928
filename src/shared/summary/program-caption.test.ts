import { expect, test } from 'vitest'
import type { LookupView, NodeState } from '../model/types'
import { programAnswer, programCaption } from './program-caption'

test.each<[NodeState | null, NodeState, string]>([
  [null, 'starting', '24cf started, and reports no successor yet.'],
  ['starting', 'running', '24cf joined.'],
  ['hung', 'running', '24cf answers again.'],
  ['hung', 'crashed', '24cf crashed.']
])('a node that was %s and is %s', (before, after, what) => {
  const event = { type: 'node-state', seq: 1, atMs: 0, node: '24cf', address: 'program:24cf', before, after } as const
  expect(programCaption(event)).toMatchObject({ what, why: '', follows: '' })
})

test('an answer is attributed to the node that gave it, since it may be wrong', () => {
  const lookup = { ok: true, op: 'lookup', origin: '24cf', owner: '36dc', result: 'found' } as LookupView
  expect(programAnswer(lookup)).toBe('24cf named 36dc as the owner')
  expect(programAnswer({ ...lookup, op: 'get', result: 'not found' })).toBe('24cf answered “not found”')
  expect(programAnswer({ ...lookup, ok: false, result: '24cf did not answer' })).toBe('24cf did not answer')
})
