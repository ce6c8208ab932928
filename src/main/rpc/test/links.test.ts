import { Client, Server, ServerCredentials, credentials } from '@grpc/grpc-js'
import type { ClientDuplexStream, ServerDuplexStream } from '@grpc/grpc-js'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { MAX_LINK_BUFFER_BYTES } from '../../../shared/ring/limits'
import type { NodeRef } from '../../../shared/model/types'
import type { Handler } from '../../chord/ports'
import { FrameReader, FrameWriter, KIND } from '../wire/frames'
import { SystemClock } from '../../host/time/system-clock'
import { LinkTransport } from '../link/link-transport'
import { METHODS } from '../wire/messages'
import { asIs, LINK_PATH, rawService } from '../wire/protos'
import { RingServer } from '../server/server'
import { SkippedClock } from './skipped-clock'
import { pingHandler, testNode } from './test-nodes'
import type { TestNode } from './test-nodes'
import { idWidth } from '../wire/protobuf'
import { GRPC_NETWORK } from '../link/grpc-network'

const LOW = '1'.repeat(40)
const HIGH = '9'.repeat(40)
const LONG_MS = 20_000
const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

async function node(
  id: string,
  options: Parameters<typeof testNode>[2] = {},
  handler?: Handler
): Promise<TestNode & { lost: NodeRef[] }> {
  const made: TestNode = await testNode(id, handler ?? pingHandler(() => made.ref), options)
  cleanups.push(() => made.close())
  const lost: NodeRef[] = []
  made.links.onLinkLost((peer) => lost.push(peer))
  return { ...made, lost }
}

const ping = (from: TestNode, to: TestNode): Promise<{ node: NodeRef }> => from.links.call(to.ref, 'ping', {}, LONG_MS)

describe('links', () => {
  test('serve both ends: the callee calls back over the same link', async () => {
    const a = await node(LOW)
    const b = await node(HIGH)
    expect(await ping(a, b)).toEqual({ node: b.ref, life: 'a1' })
    expect(b.links.isLinked(a.ref.id)).toBe(true)
    expect(await ping(b, a)).toEqual({ node: a.ref, life: 'a1' })
    expect([a.links.linkCount, b.links.linkCount]).toEqual([1, 1])
  })

  test('settle on one when both ends dial at once, and every call is answered', async () => {
    const a = await node(LOW)
    const b = await node(HIGH)
    const calls = Array.from({ length: 20 }, (_, i) => (i % 2 === 0 ? ping(a, b) : ping(b, a)))
    expect(await Promise.all(calls)).toEqual(calls.map((_, i) => ({ node: i % 2 === 0 ? b.ref : a.ref, life: 'a1' })))
    await vi.waitFor(() => expect([a.links.linkCount, b.links.linkCount]).toEqual([1, 1]))
    expect(await ping(a, b)).toEqual({ node: b.ref, life: 'a1' })
    expect(await ping(b, a)).toEqual({ node: a.ref, life: 'a1' })
    expect([a.links.linkCount, b.links.linkCount]).toEqual([1, 1])
    expect([...a.lost, ...b.lost]).toEqual([])
  })

  test('let a node call itself', async () => {
    const a = await node(LOW)
    expect(await ping(a, a)).toEqual({ node: a.ref, life: 'a1' })
  })

  test('refuse a hello that is meant for another node', async () => {
    const a = await node(LOW)
    const b = await node(HIGH)
    const mistaken = { id: 'c'.repeat(40), address: b.ref.address }
    const call = a.links.call(mistaken, 'ping', {}, LONG_MS)
    await expect(call).rejects.toMatchObject({ code: 'off-ring' })
    await expect(call).rejects.toThrow(`node is not ${mistaken.id}: ${HIGH}`)
    expect(a.links.isLinked(mistaken.id)).toBe(false)
  })

  test('are dialled again after a crash, once the node is back on its port', async () => {
    const a = await node(LOW)
    const b = await node(HIGH)
    await ping(a, b)
    b.crash()
    await vi.waitFor(() => expect(a.lost).toEqual([b.ref]))
    const server = await RingServer.bind({ space: SPACE_160, port: b.server.port })
    const links = new LinkTransport({ self: b.ref, space: SPACE_160, clock: new SystemClock(), network: GRPC_NETWORK })
    server.serve(
      pingHandler(() => b.ref),
      links
    )
    cleanups.push(async () => {
      await links.close()
      await server.close(100)
    })
    // The connection of the process may still be in back-off.
    await vi.waitFor(async () => expect(await ping(a, b)).toEqual({ node: b.ref, life: 'a1' }))
  })

  test('close when idle, without alarm, and open again on use', async () => {
    const clock = new SkippedClock()
    const a = await node(LOW, { clock, idleMs: 60_000 })
    const b = await node(HIGH, { clock, idleMs: 60_000 })
    await ping(a, b)
    clock.skip(30_000)
    await ping(a, b)
    clock.skip(31_000)
    expect(a.links.linkCount).toBe(1)
    clock.skip(60_000)
    await vi.waitFor(() => expect([a.links.linkCount, b.links.linkCount]).toEqual([0, 0]))
    expect([...a.lost, ...b.lost]).toEqual([])
    expect(await ping(b, a)).toEqual({ node: a.ref, life: 'a1' })
  })

  test('accept a reply that arrived while this end was paused, but extend the deadline only so far', async () => {
    const clock = new SkippedClock()
    // It answers a nudge, and nothing else.
    const handle = (method: string): unknown => (method === 'nudge' ? {} : new Promise(() => undefined))
    const a = await node(LOW, { clock })
    const b = await node(HIGH, {}, { handle: handle as Handler['handle'] })
    await a.links.call(b.ref, 'nudge', {}, LONG_MS)
    clock.isManual = true
    const answered = a.links.call(b.ref, 'nudge', {}, 300)
    clock.skip(500)
    expect(await answered).toEqual({})
    const silent = a.links.call(b.ref, 'ping', {}, 300)
    clock.skip(500)
    clock.skip(200)
    clock.isManual = false
    await expect(silent).rejects.toMatchObject({ code: 'timeout' })
  })

  test('answer calls in flight before they close', async () => {
    const clock = new SkippedClock()
    let answer: (value: never) => void = () => undefined
    const slow: Handler = { handle: () => new Promise((resolve) => (answer = resolve)) }
    const a = await node(LOW, { clock, maxLinks: 1 })
    const b = await node(HIGH, { clock }, slow)
    const c = await node('c'.repeat(40), { clock })
    const call = a.links.call(b.ref, 'nudge', {}, LONG_MS)
    await vi.waitFor(() => expect(b.links.isLinked(a.ref.id)).toBe(true))
    // A link in use is not closed for the cap.
    await ping(a, c)
    expect(a.links.linkCount).toBe(2)
    answer({} as never)
    expect(await call).toEqual({})
  })

  test('are capped: the least recently used one is closed', async () => {
    const a = await node(LOW, { maxLinks: 3 })
    const peers = await Promise.all(['4', '5', '6', '7'].map((digit) => node(digit.repeat(40))))
    for (const peer of peers.slice(0, 3)) await ping(a, peer)
    await ping(a, peers[0]!)
    await ping(a, peers[3]!)
    await vi.waitFor(() => expect(a.links.linkCount).toBe(3))
    expect(peers.map((peer) => a.links.isLinked(peer.ref.id))).toEqual([true, false, true, true])
    expect(a.lost).toEqual([])
  })

  test('carry values of a megabyte, both ways, many at once', async () => {
    const value = new Uint8Array(1024 * 1024).fill(3)
    const reply = { found: true, value, expiresAtMs: 0, owner: { id: HIGH, address: '127.0.0.1:1' }, path: [] }
    const written = { owner: reply.owner, path: [], version: '1' }
    const b = await node(HIGH, {}, { handle: (method) => (method === 'get' ? reply : written) as never })
    const a = await node(LOW)
    const calls = Array.from({ length: 12 }, () =>
      a.links.call(b.ref, 'get', { key: 'k', consistency: 'quorum' }, LONG_MS)
    )
    for (const got of await Promise.all(calls)) expect(Buffer.compare(got.value, value)).toBe(0)
    const puts = Array.from({ length: 12 }, () =>
      a.links.call(b.ref, 'put', { key: 'k', value, ttlMs: 0, consistency: 'quorum' }, LONG_MS)
    )
    expect(await Promise.all(puts)).toEqual(puts.map(() => written))
  })

  test('refuse a request that breaks a limit, and stay open', async () => {
    const a = await node(LOW)
    const b = await node(HIGH)
    await ping(a, b)
    const tooLong = a.links.call(b.ref, 'get', { key: 'x'.repeat(1025), consistency: 'quorum' }, LONG_MS)
    await expect(tooLong).rejects.toMatchObject({ code: 'invalid', message: 'key is longer than 1024 bytes: 1025' })
    const noId = a.links.call(b.ref, 'lookup', { id: 'zz' }, LONG_MS)
    await expect(noId).rejects.toMatchObject({ code: 'invalid', message: 'id is not 40 hex digits: zz' })
    expect(await ping(a, b)).toEqual({ node: b.ref, life: 'a1' })
    expect([...a.lost, ...b.lost]).toEqual([])
  })
})

/** A gRPC server that does not interpret frames, so that the test can inspect what arrives. */
async function silentServer(onMessage: (message: Buffer, stream: ServerDuplexStream<Buffer, Buffer>) => void) {
  const server = new Server()
  server.addService(rawService('Ring'), {
    Link: (stream: ServerDuplexStream<Buffer, Buffer>) => {
      stream.on('error', () => undefined)
      stream.on('data', (message: Buffer) => onMessage(message, stream))
    }
  })
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error ? reject(error) : resolve(bound)
    )
  )
  cleanups.push(() => server.forceShutdown())
  return { id: HIGH, address: `127.0.0.1:${port}` }
}

describe('on the wire', () => {
  const reader = new FrameReader(idWidth(SPACE_160))

  test('all frames of one tick are sent as one message, and a call that timed out is cancelled', async () => {
    const messages: number[][] = []
    const peer = await silentServer((message) => {
      const kinds: number[] = []
      reader.each(message, (head) => kinds.push(head.kind))
      messages.push(kinds)
    })
    const clock = new SkippedClock()
    const a = await node(LOW, { clock })
    const calls = Array.from({ length: 50 }, () =>
      a.links.call(peer, 'fingers', {}, LONG_MS).catch((cause) => cause.code)
    )
    // Time them out only after they have arrived, however long connecting takes.
    await vi.waitFor(() => expect(messages).toHaveLength(1))
    clock.skip(LONG_MS)
    clock.skip(LONG_MS)
    expect(new Set(await Promise.all(calls))).toEqual(new Set(['timeout']))
    await vi.waitFor(() => expect(messages.flat().filter((kind) => kind === KIND.cancel).length).toBe(50))
    expect(messages[0]).toEqual([KIND.hello, ...Array.from({ length: 50 }, () => KIND.request)])
  })

  test('a peer that sends garbage loses its link, and the calls fail', async () => {
    const peer = await silentServer((_message, stream) => stream.write(Buffer.from([0x0a, 0x7f, 1, 2, 3])))
    const a = await node(LOW)
    await expect(a.links.call(peer, 'ping', {}, LONG_MS)).rejects.toMatchObject({ name: 'ChordError' })
    expect(a.links.linkCount).toBe(0)
  })
})

/** A client that sends arbitrary frames over a link to `to`. */
function rawClient(to: TestNode): {
  send(write: (frames: FrameWriter) => void): void
  received: number[]
  stream: ClientDuplexStream<Buffer, Buffer>
  ended: Promise<void>
} {
  const client = new Client(to.ref.address, credentials.createInsecure())
  cleanups.push(() => client.close())
  const stream = client.makeBidiStreamRequest<Buffer, Buffer>(LINK_PATH, asIs, asIs)
  const frames = new FrameWriter(idWidth(SPACE_160))
  const reader = new FrameReader(idWidth(SPACE_160))
  const received: number[] = []
  stream.on('data', (message: Buffer) => reader.each(message, (head) => received.push(head.kind)))
  stream.on('error', () => undefined)
  const ended = new Promise<void>((resolve) => stream.on('status', () => resolve()))
  cleanups.push(() => stream.cancel())
  return {
    send(write) {
      write(frames)
      stream.write(frames.take())
    },
    received,
    stream,
    ended
  }
}

describe('an impostor that sends a hello as a node', () => {
  test.each(['before any link to the node', 'while the node has a link', 'after the node dialled'])(
    'is treated as unverified, and never called instead of the node: %s',
    async (when) => {
      const victim = await node(LOW)
      const target = await node(HIGH)
      if (when === 'while the node has a link') await ping(target, victim)
      if (when === 'after the node dialled') await ping(victim, target)
      const { send, received, stream } = rawClient(target)
      // It would answer any request, but must never get one.
      stream.on('data', () =>
        send((frames) =>
          frames.reply(1, METHODS.ping.response, { node: { id: LOW, address: '127.0.0.1:66' }, life: '' })
        )
      )
      send((frames) => frames.hello(victim.ref, HIGH, { nonce: 'made up' }))
      send((frames) => frames.request(1, METHODS.ping, 1000, {}))
      await vi.waitFor(() => expect(received).toEqual([KIND.hello, KIND.reply]))
      for (let i = 0; i < 3; i++) expect(await ping(target, victim)).toEqual({ node: victim.ref, life: 'a1' })
      expect(received).toEqual([KIND.hello, KIND.reply])
      stream.cancel()
      expect(await ping(target, victim)).toEqual({ node: victim.ref, life: 'a1' })
    }
  )

  test('may not call view methods, nor may a unary caller; the real node may', async () => {
    const victim = await node(LOW)
    const pending: string[] = []
    const target: Awaited<ReturnType<typeof node>> = await node(
      HIGH,
      {},
      {
        handle: (method) => {
          pending.push(method)
          return (method === 'install' ? { life: 'a1' } : { node: target.ref, life: 'a1' }) as never
        }
      }
    )
    const { send, received } = rawClient(target)
    send((frames) => frames.hello(victim.ref, HIGH, { nonce: 'made up' }))
    send((frames) => frames.request(1, METHODS.install, 1000, { views: [] }))
    await vi.waitFor(() => expect(received).toEqual([KIND.hello, KIND.error]))
    const client = new Client(target.ref.address, credentials.createInsecure())
    cleanups.push(() => client.close())
    const alone = new Promise((resolve) =>
      client.makeUnaryRequest(METHODS.install.path, asIs, asIs, Buffer.alloc(0), (error) => resolve(error?.details))
    )
    expect(await alone).toContain('method is only available over links')
    expect(pending).toEqual([])
    expect(await victim.links.call(target.ref, 'install', { views: [] }, LONG_MS)).toEqual({ life: 'a1' })
    expect(pending).toEqual(['install'])
  })

  test('is not called either when it claims the node’s id with its own address', async () => {
    const victim = await node(LOW)
    const target = await node(HIGH)
    const impostor = await node(LOW)
    expect(await ping(impostor, target)).toEqual({ node: target.ref, life: 'a1' })
    for (let i = 0; i < 2; i++) expect(await ping(target, victim)).toEqual({ node: victim.ref, life: 'a1' })
    expect(await ping(impostor, target)).toEqual({ node: target.ref, life: 'a1' })
    expect(await ping(target, victim)).toEqual({ node: victim.ref, life: 'a1' })
  })

  test('is disconnected if it never sends the hello', async () => {
    const target = await node(HIGH, { helloMs: 30 })
    const { ended } = rawClient(target)
    await ended
    expect(target.links.linkCount).toBe(0)
  })

  test('is disconnected if it sends a second hello', async () => {
    const target = await node(HIGH)
    const { send, ended } = rawClient(target)
    send((frames) => frames.hello({ id: LOW, address: '127.0.0.1:1' }, HIGH))
    send((frames) => frames.hello({ id: 'c'.repeat(40), address: '127.0.0.1:1' }, HIGH))
    await ended
    expect(target.links.isLinked('c'.repeat(40))).toBe(false)
  })

  test('and requests values without reading gets a bounded number of bytes', async () => {
    const value = new Uint8Array(1024 * 1024)
    const reply = { found: true, value, expiresAtMs: 0, owner: { id: HIGH, address: '127.0.0.1:1' }, path: [] }
    let pending = 0
    const sent: number[] = []
    const target = await node(
      HIGH,
      { onBytes: (bytes) => sent.push(bytes) },
      {
        handle: () => {
          pending++
          return reply as never
        }
      }
    )
    const { send, stream } = rawClient(target)
    stream.pause()
    send((frames) => frames.hello({ id: LOW, address: '127.0.0.1:1' }, HIGH))
    for (let id = 1; id <= 300; id++)
      send((frames) => frames.request(id, METHODS.get, 60_000, { key: 'k', consistency: 'quorum' }))
    await vi.waitFor(() => expect(pending).toBe(300))
    expect(sent.reduce((sum, bytes) => sum + bytes, 0)).toBeLessThan(2 * MAX_LINK_BUFFER_BYTES)
    // Buffered replies are dropped with the link.
    stream.cancel()
    await vi.waitFor(() => expect(target.links.linkCount).toBe(0))
  })
})
