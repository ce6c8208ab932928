/** A put bypasses grpc-js and a lookup does not. Callers must see the same behaviour from both. */
import { once } from 'node:events'
import { type ClientHttp2Stream, connect, constants, type IncomingHttpHeaders } from 'node:http2'
import { setImmediate as nextTick } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { afterEach, describe, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { MAX_VALUES_PER_CONNECTION } from '../../../shared/ring/limits'
import { ChordError } from '../../chord/errors'
import type { Handler } from '../../chord/ports'
import { MAX_MESSAGE_BYTES } from '../link/network'
import { Credentials } from '../security/credentials'
import { mintToken } from '../security/ring-token'
import { testNode } from '../test/test-nodes'
import { encode } from '../wire/codec'
import { METHODS } from '../wire/messages'
import { status } from '../wire/status'
import { traceMetadata } from '../wire/trace-metadata'

const ID = '4f'.repeat(20)
const REPLY = { owner: { id: ID, address: '127.0.0.1:1' }, path: [], version: '' }
const PUT = encode(SPACE_160, METHODS.put.request, { key: 'k', value: Buffer.of(7), ttlMs: 0, consistency: 'quorum' })
const GET = encode(SPACE_160, METHODS.get.request, { key: 'k', consistency: 'quorum' })
const LOOKUP = encode(SPACE_160, METHODS.lookup.request, { id: ID })
const never = (): Promise<never> => new Promise(() => undefined)

const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

function framed(message: Buffer, { length = message.length, isCompressed = false } = {}): Buffer {
  const prefix = Buffer.of(Number(isCompressed), 0, 0, 0, 0)
  prefix.writeUInt32BE(length, 1)
  return Buffer.concat([prefix, message])
}

/** A node and one HTTP/2 connection to it. `calls` has the arguments of every call that reached the handler. */
async function connected(
  path: string,
  answer: () => unknown = () => REPLY,
  options: Parameters<typeof testNode>[2] = {}
) {
  const calls: Parameters<Handler['handle']>[] = []
  const handle: Handler['handle'] = (...call) => {
    calls.push(call)
    return answer() as never
  }
  const node = await testNode(ID, { handle }, options)
  const session = connect(`http://${node.ref.address}`).on('error', () => undefined)
  cleanups.push(
    () => node.crash(),
    () => session.destroy()
  )
  const open = (headers = {}): ClientHttp2Stream =>
    session
      .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers', ...headers })
      .on('error', () => undefined)
  return { node, calls, open }
}

/** The headers or trailers that carry the call's status. */
function ending(stream: ClientHttp2Stream): Promise<IncomingHttpHeaders> {
  return new Promise((resolve) => {
    stream.on('response', (headers) => 'grpc-status' in headers && resolve(headers))
    stream.on('trailers', resolve).resume()
  })
}

const codeOf = async (stream: ClientHttp2Stream): Promise<number> => Number((await ending(stream))['grpc-status'])

describe.each([
  { path: METHODS.put.path, message: PUT, isDirect: true },
  { path: METHODS.lookup.path, message: LOOKUP, isDirect: false }
])('$path', ({ path, message, isDirect }) => {
  const request = framed(message)

  test('takes the expected route', async () => {
    const { open } = await connected(path)
    const [headers] = (await once(open().end(request), 'response')) as [IncomingHttpHeaders]
    // Only grpc-js sends a date.
    expect('date' in headers).toBe(!isDirect)
  })

  test('accepts a request that arrives byte by byte', async () => {
    const { open, calls } = await connected(path)
    const stream = open()
    for (const byte of request) await new Promise((resolve) => stream.write(Buffer.of(byte), resolve))
    expect(await codeOf(stream.end())).toBe(status.OK)
    expect(await codeOf(open().end(request))).toBe(status.OK)
    expect(calls[0]).toEqual(calls[1])
  })

  test('accepts a compressed request', async () => {
    const { open } = await connected(path)
    const compressed = framed(gzipSync(message), { isCompressed: true })
    expect(await codeOf(open({ 'grpc-encoding': 'gzip' }).end(compressed))).toBe(status.OK)
  })

  test('passes the timeout and the trace to the handler', async () => {
    const { open, calls } = await connected(path)
    const trace = { trace: 5, kind: 1, rpc: 6, hop: 2, lamportSent: 9 }
    await ending(open({ 'grpc-timeout': '2H', ...traceMetadata(trace).toHttp2Headers() }).end(request))
    await ending(open().end(request))
    expect(calls.map(([, , timeoutMs]) => Math.round(timeoutMs / 3_600_000))).toEqual([2, Infinity])
    expect(calls[0]?.[3]).toMatchObject(trace)
  })

  test.each([
    ['no request', Buffer.alloc(0), status.UNIMPLEMENTED],
    ['a truncated request', request.subarray(0, -1), status.UNIMPLEMENTED],
    ['two requests', Buffer.concat([request, request]), status.UNIMPLEMENTED],
    ['an oversized request', framed(message, { length: MAX_MESSAGE_BYTES + 1 }), status.RESOURCE_EXHAUSTED],
    ['a malformed request', framed(Buffer.of(0xff)), status.INVALID_ARGUMENT]
  ])('refuses %s', async (_name, bytes, code) => {
    const { open, calls } = await connected(path)
    expect(await codeOf(open().end(bytes))).toBe(code)
    expect(calls).toEqual([])
  })

  test('refuses a malformed timeout', async () => {
    const { open } = await connected(path, never)
    expect(await codeOf(open({ 'grpc-timeout': 'soon' }).end(request))).toBe(status.INTERNAL)
  })

  test("returns the handler's error", async () => {
    const { open } = await connected(path, () => Promise.reject(new ChordError('unavailable', 'no copy: "é%"\n')))
    const headers = await ending(open().end(request))
    expect(Number(headers['grpc-status'])).toBe(status.UNAVAILABLE)
    expect(decodeURI(String(headers['grpc-message']))).toBe('no copy: "é%"\n')
  })

  test('ends a call whose request stays incomplete', async () => {
    const { open } = await connected(path, never, { timeouts: { halfMessageMs: 500 } })
    const stream = open()
    stream.write(request.subarray(0, 6))
    expect(decodeURI(String((await ending(stream))['grpc-message']))).toBe('request was not completed in time')
  })

  test('ends a call at its deadline', async () => {
    const { open } = await connected(path, never)
    expect(await codeOf(open({ 'grpc-timeout': '20m' }).end(request))).toBe(status.DEADLINE_EXCEEDED)
  })

  test('does not reach the handler of a hung server', async () => {
    const { node, open, calls } = await connected(path)
    await ending(open().end(request))
    node.server.hung = true
    expect(await codeOf(open({ 'grpc-timeout': '20m' }).end(request))).toBe(status.DEADLINE_EXCEEDED)
    expect(calls).toHaveLength(1)
  })

  test('ignores a call that was cancelled while the server was hung', async () => {
    const { node, open, calls } = await connected(path)
    node.server.hung = true
    const stream = open().end(request)
    await once(stream, 'finish')
    stream.close(constants.NGHTTP2_CANCEL)
    await once(stream, 'close')
    // The reset is written before the headers of the next call.
    await once(open().end(request), 'finish')
    await nextTick()
    // The server now reads the call and its cancellation together.
    node.server.hung = false
    expect(await codeOf(open().end(request))).toBe(status.OK)
    expect(calls).toHaveLength(2)
  })

  test('requires a token if the ring has a secret', async () => {
    const secret = 'the secret of this test'
    const refused: string[] = []
    const { open, calls } = await connected(path, undefined, {
      credentials: Credentials.ofRing(secret),
      onRefused: (one) => refused.push(one.path)
    })
    const withToken = (of: string) => open({ authorization: `Bearer ${mintToken(of, 'client')}` }).end(request)
    expect(await codeOf(open().end(request))).toBe(status.UNAUTHENTICATED)
    expect(await codeOf(withToken('another secret'))).toBe(status.UNAUTHENTICATED)
    expect(await codeOf(withToken(secret))).toBe(status.OK)
    expect([calls.length, refused]).toEqual([1, [path, path]])
  })
})

test('gets that are cancelled before their reply release their slots', async () => {
  const found = { ...REPLY, found: false, value: Buffer.alloc(0), expiresAtMs: 0 }
  let release = (): void => undefined
  const released = new Promise<void>((resolve) => (release = resolve))
  const { open, calls } = await connected(METHODS.get.path, () => released.then(() => found))
  const streams = Array.from({ length: 2 * MAX_VALUES_PER_CONNECTION }, () => open().end(framed(GET)))
  await expect.poll(() => calls.length).toBe(MAX_VALUES_PER_CONNECTION)
  for (const stream of streams) stream.close(constants.NGHTTP2_CANCEL)
  await nextTick()
  const last = codeOf(open().end(framed(GET)))
  await expect.poll(() => calls.length).toBeGreaterThan(MAX_VALUES_PER_CONNECTION)
  release()
  expect(await last).toBe(status.OK)
})
