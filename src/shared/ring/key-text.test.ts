import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { keyOf, keyText } from './key-text'

test.each([
  ['user:1', 'user:1'],
  ['Ada Lovelace', 'Ada Lovelace'],
  ['say "hi"', 'say "hi"'],
  [' a', '" a"'],
  ['a ', '"a "'],
  ['a  b', String.raw`"a \u0020b"`],
  ['a\nb', String.raw`"a\nb"`],
  ['a\u00a0b', String.raw`"a\u00a0b"`],
  ['\u202eabc\u007f', String.raw`"\u202eabc\u007f"`],
  ['"a"', String.raw`"\"a\""`],
  ['👩‍💻', '👩‍💻']
])('%j is shown as %s', (key, text) => {
  expect(keyText(key)).toBe(text)
})

test('what is shown is read as the same key', async () => {
  const key = fc.string({ unit: fc.constantFrom(...'ab "\\\n\t\u00a0\u200b', '\u{e0067}'), minLength: 1, maxLength: 8 })
  const isReadAgain = (one: string): boolean => keyOf(keyText(one)) === one
  await fc.assert(fc.property(key, isReadAgain))
  await fc.assert(fc.property(fc.string({ unit: 'binary', minLength: 1 }), isReadAgain))
})
