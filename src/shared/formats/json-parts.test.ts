import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { indentChars, jsonParts, LongText, WrittenJson } from './json-parts'

const textOf = (value: unknown): string => [...jsonParts(value)].join('')

test('indentChars is what indentation adds', async () => {
  const added = (value: unknown): number => JSON.stringify(value, null, 2).length - JSON.stringify(value).length
  await fc.assert(fc.property(fc.jsonValue({ maxDepth: 8 }), (value) => indentChars(value) === added(value)))
  expect(indentChars({ a: undefined, b: [undefined] })).toBe(added({ a: undefined, b: [undefined] }))
})

test('the parts are the text of JSON.stringify', async () => {
  await fc.assert(fc.property(fc.jsonValue({ maxDepth: 8 }), (value) => textOf(value) === JSON.stringify(value)))
  const odd = { a: undefined, b: [undefined, Number.NaN], c: {}, d: [], e: new Date(0) }
  expect(textOf(odd)).toBe(JSON.stringify(odd))
})

test('a long text and a long list come in many parts, with whole characters', () => {
  const value = {
    text: `x${'😀"\n'.repeat(100_000)}`,
    keys: Array.from({ length: 50_000 }, (_, i) => ({ key: `${i}` }))
  }
  const parts = [...jsonParts(value)]
  expect(parts.join('')).toBe(JSON.stringify(value))
  expect(parts.length).toBeGreaterThan(10)
  // A text that was written in parts reads as one string.
  const written = { text: new LongText([value.text, '', '"end"']) }
  expect(textOf(written)).toBe(JSON.stringify({ text: `${value.text}"end"` }))
  expect(textOf(written)).toBe(JSON.stringify(written))
  const again = { value: new WrittenJson(parts) }
  expect(textOf(again)).toBe(JSON.stringify({ value }))
  expect(textOf(again)).toBe(JSON.stringify(again))
  expect(Math.max(...parts.map((part) => part.length))).toBeLessThan(300_000)
})
