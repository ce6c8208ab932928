import { deserialize, serialize } from 'node:v8'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { packed, unpacked } from './second-instance'

/** As Electron sends it: cloned, and cut at a zero byte. */
const sent = (data: unknown): unknown => {
  const bytes = serialize(data)
  const zero = bytes.indexOf(0)
  return zero === -1 ? deserialize(bytes) : undefined
}

test('a letter beyond Latin-1 and a space arrive', () => {
  const message = { file: '/home/я/я 1.torus.json', link: null }
  expect(sent(message)).toBeUndefined()
  expect(unpacked(sent(packed(message)))).toEqual(message)
})

test('every path and link arrives', () => {
  const text = fc.option(fc.oneof(fc.string({ unit: 'binary', maxLength: 300 }), fc.constant('\ud800 1\0')))
  fc.assert(
    fc.property(text, text, (file, link) => {
      expect(unpacked(sent(packed({ file, link })))).toEqual({ file, link })
    })
  )
})

test('nothing is taken from what was not packed', () => {
  const nothing = { file: null, link: null }
  for (const data of [
    undefined,
    null,
    7,
    'text',
    {},
    { said: 7 },
    { said: '{' },
    { said: '{"file":7}' },
    { said: 'null' }
  ])
    expect(unpacked(data)).toEqual(nothing)
})
