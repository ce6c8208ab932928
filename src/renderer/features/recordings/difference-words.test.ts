import { expect, test } from 'vitest'
import { aboutWords, valueWords } from './difference-words'

const [A, B] = ['5e91', '8f22'].map((start) => start.repeat(10)) as [string, string]
const difference = { node: A, field: 'state', a: 'running', b: 'crashed', sinceMs: 0, untilMs: null }

test('a difference names its subject', () => {
  expect(aboutWords(difference)).toBe('state of 5e91')
  expect(aboutWords({ ...difference, b: null })).toBe('node 5e91')
  expect(aboutWords({ ...difference, node: null, field: 'keys' })).toBe('keys')
})

test('values are short: ids by their start, lists without brackets, fingers by their exponents', () => {
  expect(valueWords('predecessor', A)).toBe('5e91')
  expect(valueWords('state', null)).toBe('–')
  expect(valueWords('successors', JSON.stringify([A, B]))).toBe('5e91, 8f22')
  expect(valueWords('successors', '[]')).toBe('none')
  const fingers = [
    { from: 0, to: 157, node: A },
    { from: 158, to: 158, node: B }
  ]
  expect(valueWords('fingers', JSON.stringify(fingers))).toBe('0–157 5e91, 158 8f22')
  expect(valueWords('servedFrom', 'null')).toBe('serves none')
  expect(valueWords('servedFrom', B)).toBe('from 8f22')
  expect(valueWords('clock', '{"rate":1,"paused":false}')).toBe('rate 1, paused false')
})

test('faults have the words of the fault list', () => {
  const faults = [
    { what: { kind: 'cut', from: A, to: null }, state: 'on', when: null, flap: null },
    { what: { kind: 'hang', nodes: B }, state: 'waiting', when: null, flap: { onMs: 1, offMs: 1 } }
  ]
  expect(valueWords('faults', JSON.stringify(faults))).toBe('cut · 5e91 → any; hang · 8f22 · waiting · flapping')
  expect(valueWords('faults', '[]')).toBe('none')
})
