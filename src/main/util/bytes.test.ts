import { isUtf8 } from 'node:buffer'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import * as node from './bytes'
import * as web from './bytes.web'
import { paced } from './pace'

const TEXT = Array.from({ length: 30_000 }, (_, i) => `user:${i} ü`).join()
const ENOUGH = 1 << 20

test('both modules export the same names', () => {
  expect(Object.keys(web).sort()).toEqual(Object.keys(node).sort())
})

test('both give the same hashes, also of lone surrogates, and agree on what is UTF-8', async () => {
  const data = fc.oneof(fc.string({ unit: 'binary' }), fc.constant('a\ud800'), fc.uint8Array())
  await fc.assert(
    fc.property(data, data, fc.uint8Array({ maxLength: 4 }), (a, b, bytes) => {
      expect(web.sha256(a)).toBe(node.sha256(a))
      expect(web.createSha256().update(a).update(b).digest('hex')).toBe(
        node.createSha256().update(a).update(b).digest('hex')
      )
      expect(web.isUtf8(bytes)).toBe(isUtf8(bytes))
    })
  )
})

describe.each([
  ['Node', 'a browser', node, web],
  ['a browser', 'Node', web, node]
])('what %s compresses, read by %s', (_writer, _reader, writer, reader) => {
  test.each([TEXT, ''])('opens whole (%#)', async (text) => {
    const parts = paced([text.slice(0, 100), '', text.slice(100)])
    for (const bytes of [writer.gzipSync(text), await writer.gzip(Buffer.from(text)), await writer.gzipParts(parts)]) {
      expect(reader.gunzipSync(bytes, ENOUGH).toString()).toBe(text)
      expect((await reader.gunzip(bytes, ENOUGH)).toString()).toBe(text)
    }
  })

  test('is refused if it is too large or cut off, and no flipped bit changes it unnoticed', async () => {
    const text = TEXT.slice(0, 300)
    const bytes = writer.gzipSync(text)
    expect(() => reader.gunzipSync(bytes, 299)).toThrow(/larger than 299 bytes/)
    for (let at = 10; at < bytes.length; at++) {
      expect(() => reader.gunzipSync(bytes.subarray(0, at), ENOUGH)).toThrow(/./)
      const damaged = Uint8Array.from(bytes, (byte, i) => (i === at ? byte ^ 1 : byte))
      // A flipped bit may give another encoding of the same text.
      expect([text, null]).toContain(await reader.gunzip(damaged, ENOUGH).then(String, () => null))
    }
  })
})
