import { deserialize, serialize } from 'node:v8'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { packed, unpacked } from './second-instance'

/** As Electron sends it: cloned, and cut at a zero byte. */
const sent = (data: unknown): unknown => {
  const bytes = serialize(data)
  const zero = bytes.indexOf(0)
  return zero === -1 ? deserialize(bytes) : undefined
}

test('a path with a space and a letter beyond Latin-1 reaches the first instance unchanged', () => {
  const message = { file: '/home/я/я 1.torus.json', link: null }
  expect(sent(message)).toBeUndefined()
  expect(unpacked(sent(packed(message)))).toEqual(message)
})

test('any path and link reach the first instance unchanged', async () => {
  const text = fc.option(fc.oneof(fc.string({ unit: 'binary', maxLength: 300 }), fc.constant('\ud800 1\0')))
  await fc.assert(
    fc.property(text, text, (file, link) => {
      expect(unpacked(sent(packed({ file, link })))).toEqual({ file, link })
    })
  )
})

test('malformed data from a second instance gives no file and no link', () => {
  const nothing = { file: null, link: null }
  for (const data of [
    undefined,
    null,
    7,
    'text',
    {},
    { handOver: 7 },
    { handOver: '{' },
    { handOver: '{"file":7}' },
    { handOver: 'null' }
  ])
    expect(unpacked(data)).toEqual(nothing)
})
