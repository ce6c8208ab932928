import type { IncomingMessage, ServerResponse } from 'node:http'
import { Readable, Writable } from 'node:stream'
import { expect, test } from 'vitest'
import { readJson, sendJson } from './body'

/** A request whose body comes in chunks of `size` bytes. */
function request(body: Buffer, size: number): IncomingMessage {
  const chunks = Array.from({ length: Math.ceil(body.length / size) }, (_, i) =>
    body.subarray(i * size, (i + 1) * size)
  )
  return Object.assign(Readable.from(chunks), { headers: {}, complete: true }) as unknown as IncomingMessage
}

test('a long answer waits for its reader, and leaves no listeners behind', async () => {
  const reader = new Writable({ write: (_chunk, _encoding, done) => setImmediate(done) })
  const response = Object.assign(reader, { headersSent: true }) as unknown as ServerResponse
  await sendJson({ method: 'GET' } as IncomingMessage, response, {}, { text: 'x'.repeat(3_000_000) })
  expect(reader.eventNames()).toEqual([])
})

test.each([1, 2, 3, 5, 1000])('a body is the same in chunks of %i bytes, and refused where it is cut', async (size) => {
  const value = { text: 'é😀\n€ and so on' }
  const bytes = Buffer.from(`\ufeff${JSON.stringify(value)}`)
  expect(await readJson(request(bytes, size), 100)).toEqual(value)
  expect(await readJson(request(Buffer.alloc(0), size), 100)).toEqual({})
  const cut = Buffer.from('"é').subarray(0, -1)
  await expect(readJson(request(cut, size), 100)).rejects.toThrow('body is not UTF-8')
})
