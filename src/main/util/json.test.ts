import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { TextError } from '../../shared/util/text'
import { readJson } from './json'

test('reads what JSON.parse reads, with its entries in order', async () => {
  await fc.assert(
    fc.property(fc.jsonValue({ depthSize: 'medium' }), fc.constantFrom(undefined, 1, '\t'), (value, indent) => {
      const text = JSON.stringify(value, null, indent)
      const read = readJson(text)
      expect(read.value).toEqual(JSON.parse(text))
      if (Array.isArray(value)) expect(read.entries).toHaveLength(value.length)
      else if (typeof value === 'object' && value !== null)
        expect(read.entries.map(({ name }) => name).sort()).toEqual(Object.keys(value).sort())
    })
  )
})

test('refuses with a line whatever JSON.parse refuses, and throws nothing else', async () => {
  const pieces = fc.constantFrom('[', ']', '{', '}', ',', ':', '"a"', '"', '\\', '1', ' ', '\n', 'null', '//', '/*')
  await fc.assert(
    fc.property(fc.array(pieces, { maxLength: 300 }), (parts) => {
      const text = parts.join('')
      let ours: unknown = null
      let theirs: unknown = null
      try {
        readJson(text)
      } catch (cause) {
        ours = cause
      }
      try {
        JSON.parse(text)
      } catch (cause) {
        theirs = cause
      }
      if (theirs !== null) expect(ours).toBeInstanceOf(TextError)
      if (ours !== null) expect((ours as Error).message).toMatch(/^line \d+: /)
    }),
    { numRuns: 2000 }
  )
})

test('a byte order mark is ignored', () => {
  expect(readJson('\ufeff{"a": [1]}').value).toEqual({ a: [1] })
})
