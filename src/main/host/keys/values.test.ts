import { expect, test } from 'vitest'
import { bytesOf } from './values'

test.each(['utf8', 'base64'] as const)('a value in %s keeps no other memory alive', (encoding) => {
  const value = Buffer.alloc(5000, 'v')
  const bytes = bytesOf({ encoding, data: value.toString(encoding) })
  expect(value.equals(bytes)).toBe(true)
  expect(bytes.buffer.byteLength).toBe(value.length)
})
