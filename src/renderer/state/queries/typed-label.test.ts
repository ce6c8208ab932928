import { expect, test } from 'vitest'
import { idOfKey } from '../model/route'
import { labelIn, nameFor } from './typed-label'

test.each([
  ['K54', 6, { kind: 'key', id: '36' }],
  [' k0 ', 6, { kind: 'key', id: '00' }],
  ['N8', 6, { kind: 'node', id: '08' }],
  ['54', 6, { kind: 'number', id: '36' }],
  ['K64', 6, null],
  ['007', 6, null],
  ['"K54"', 6, null],
  ['K54', 160, null]
])('reads %j on a ring of %i bits as %j', (text, bits, label) => {
  expect(labelIn(text, bits)).toEqual(label)
})

test('finds an unused name for an id', () => {
  const first = nameFor('36', 6, [])
  const second = nameFor('36', 6, [first])
  expect(second).not.toBe(first)
  expect([first, second].map((name) => idOfKey(name, 6))).toEqual(['36', '36'])
})
