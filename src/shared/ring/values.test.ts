import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { MAX_KEY_BYTES, MAX_VALUE_BYTES } from './limits'
import { keyError, valueError } from './values'

test('a key is refused exactly when it is too long or empty', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme', maxLength: 10 }), fc.nat(400), (piece, times) => {
      const key = piece.repeat(times)
      const bytes = Buffer.byteLength(key)
      expect(keyError(key) === null).toBe(bytes > 0 && bytes <= MAX_KEY_BYTES)
      if (bytes > MAX_KEY_BYTES) expect(keyError(key)).toContain(`key too long: ${bytes} bytes (limit 1024)`)
    })
  )
})

test('a value is bounded by its bytes, however it is written', () => {
  for (const [bytes, fits] of [
    [MAX_VALUE_BYTES - 1, true],
    [MAX_VALUE_BYTES, true],
    [MAX_VALUE_BYTES + 1, false],
    [MAX_VALUE_BYTES + 2, false]
  ] as const) {
    const error = fits ? null : `value too large: ${bytes} bytes (limit ${MAX_VALUE_BYTES})`
    expect(valueError({ encoding: 'utf8', data: 'v'.repeat(bytes) })).toBe(error)
    expect(valueError({ encoding: 'base64', data: Buffer.alloc(bytes).toString('base64') })).toBe(error)
  }
  expect(valueError({ encoding: 'utf8', data: 'я'.repeat(MAX_VALUE_BYTES / 2) })).toBeNull()
  expect(valueError({ encoding: 'utf8', data: '\ud83d' })).toBe('value is not valid Unicode: "\\ud83d"')
  expect(valueError({ encoding: 'base64', data: 'A===' })).toBe('value is not base64: "A==="')
})
