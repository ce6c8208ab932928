/** Misbehaving callers on a node's port, and the resources that they can consume. */
import { connect as connectHttp2 } from 'node:http2'
import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2'
import { connect } from 'node:net'
import { Duplex } from 'node:stream'
import { type Client, credentials, loadPackageDefinition, status } from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { protoPath as healthProtoPath } from 'grpc-health-check'
import { afterEach, describe, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { MAX_LISTED, MAX_VALUES_PER_CONNECTION } from '../../../shared/ring/limits'
import type { Handler } from '../../chord/ports'
import { RingClient } from '../client/client'
import { encode } from '../wire/codec'
import { METHODS } from '../wire/messages'
import { asIs } from '../wire/protos'
import { statusObject } from '../wire/status'
import { pingHandler, testNode } from './test-nodes'
import type { TestNode } from './test-nodes'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'

const ID = '4f'.repeat(20)
const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

async function started(handler?: Handler, timeouts = {}): Promise<TestNode> {
  const node: TestNode = await testNode(ID, handler ?? pingHandler(() => node.ref), { timeouts })
  cleanups.push(() => node.close())
  return node
}

function clientOf(node: TestNode): RingClient {
  const client = new RingClient(node.ref.address, { timeoutMs: TEST_DEADLINE_MS })
  cleanups.push(() => client.close())
  return client
}

function session(node: TestNode): ClientHttp2Session {
  const made = connectHttp2(`http://${node.ref.address}`)
  made.on('error', () => undefined)
  cleanups.push(() => made.destroy())
  return made
}

/** Opens a raw call, and leaves sending and reading to the test. */
function call(to: ClientHttp2Session, path: string): ClientHttp2Stream {
  const stream = to.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers'
  })
  stream.on('error', () => undefined)
  return stream
}

function framed(message: Buffer): Buffer {
  const head = Buffer.alloc(5)
  head.writeUInt32BE(message.length, 1)
  return Buffer.concat([head, message])
}

describe('half open', () => {
  test.each(['', 'PRI * HTTP/2.0\r\n', 'GET / HTTP/1.1\r\n'])(
    'a preface that ends after %j ends the connection',
    async (bytes) => {
      const node = await started(undefined, { halfMessageMs: 50 })
      const socket = connect(node.server.port, '127.0.0.1', () => socket.write(bytes))
      cleanups.push(() => socket.destroy())
      socket.on('error', () => undefined)
      socket.resume()
      await new Promise((resolve) => socket.once('close', resolve))
      expect(await clientOf(node).ping()).toEqual({ node: node.ref, life: 'a1' })
    }
  )

  test('an incomplete message ends its call, and no other', async () => {
    const node = await started(undefined, { halfMessageMs: 50 })
    const to = session(node)
    const half = call(to, METHODS.notify.path)
    half.write(framed(Buffer.alloc(100)).subarray(0, 20))
    const headers = await new Promise<Record<string, unknown>>((resolve) => half.once('response', resolve))
    expect(headers['grpc-status']).toBe(String(status.DEADLINE_EXCEEDED))
    const whole = call(to, METHODS.ping.path)
    whole.end(framed(Buffer.alloc(0)))
    whole.resume()
    const trailers = await new Promise<Record<string, unknown>>((resolve) => whole.once('trailers', resolve))
    expect(trailers['grpc-status']).toBe('0')
  })

  test('a slow call with a complete request is left alone', async () => {
    let received: (answer: (value: never) => void) => void = () => undefined
    const pending = new Promise<(value: never) => void>((resolve) => (received = resolve))
    const slow: Handler = { handle: () => new Promise((resolve) => received(resolve)) }
    const node = await started(slow, { halfMessageMs: 300 })
    const reply = clientOf(node).call('nudge', {})
    const answer = await pending
    // An incomplete call that starts later times out first, so the timeout has passed for the complete one too.
    const half = call(session(node), METHODS.notify.path)
    half.write('half')
    await new Promise((resolve) => half.once('response', resolve))
    answer({} as never)
    expect(await reply).toEqual({})
  })
})

describe('a client that requests values and never reads', () => {
  const value = new Uint8Array(1024 * 1024)
  const get = framed(encode(SPACE_160, METHODS.get.request, { key: 'k', consistency: 'quorum' }))

  function giver(): { handler: Handler; callCount: () => number } {
    let pending = 0
    const reply = { found: true, value, expiresAtMs: 0, owner: { id: ID, address: '127.0.0.1:1' }, path: [] }
    const handle = (method: string): never => {
      if (method !== 'get') return {} as never
      pending++
      return reply as never
    }
    return { handler: { handle: handle as Handler['handle'] }, callCount: () => pending }
  }

  test('has a limited number of gets handled, while other clients are still served', async () => {
    const { handler, callCount: pending } = giver()
    const node = await started(handler)
    const to = session(node)
    for (let i = 0; i < 200; i++) call(to, METHODS.get.path).end(get)
    await expect.poll(pending).toBe(MAX_VALUES_PER_CONNECTION)
    const client = clientOf(node)
    const answers = await Promise.all(Array.from({ length: 50 }, () => client.get('k')))
    expect(answers.map(({ value: got }) => got.length)).toEqual(answers.map(() => value.length))
    expect(pending()).toBe(MAX_VALUES_PER_CONNECTION + 50)
  })

  test('is disconnected after the read timeout', async () => {
    const node = await started(giver().handler, { readMs: 500 })
    const socket = connect(node.server.port, '127.0.0.1').resume()
    cleanups.push(() => socket.destroy())
    // Nothing of what the node sends reaches the client: it does not even answer a ping.
    const deaf = new Duplex({
      read: () => undefined,
      write: (bytes, _, done) => void socket.write(bytes, () => done())
    })
    const to = connectHttp2(`http://${node.ref.address}`, { createConnection: () => deaf })
    cleanups.push(() => to.destroy())
    for (const one of [socket, to]) one.on('error', () => undefined)
    for (let i = 0; i < 20; i++) call(to, METHODS.get.path).end(get)
    await new Promise((resolve) => socket.once('close', resolve))
    // On a busy machine, a client that does read may miss so short a timeout too.
    const client = clientOf(node)
    await expect.poll(async () => (await client.get('k')).value.length).toBe(value.length)
  })
})

describe('a hung server', () => {
  test('answers nothing: neither its methods nor health nor reflection, and afterwards all of them', async () => {
    const node = await started()
    const loaded = loadPackageDefinition(loadSync(healthProtoPath, { enums: String, defaults: true })) as never as {
      grpc: { health: { v1: { Health: typeof Client } } }
    }
    const health = new loaded.grpc.health.v1.Health(node.ref.address, credentials.createInsecure())
    cleanups.push(() => health.close())
    const send = (path: string, timeoutMs: number): Promise<number> =>
      new Promise((resolve) =>
        health.makeUnaryRequest(path, asIs, asIs, Buffer.alloc(0), { deadline: Date.now() + timeoutMs }, (error) =>
          resolve(error?.code ?? status.OK)
        )
      )
    const paths = [METHODS.ping.path, '/grpc.health.v1.Health/Check', '/grpc.health.v1.Health/List']
    const reflection = '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo'
    for (const path of paths) expect(await send(path, 20_000), path).toBe(status.OK)
    node.server.hung = true
    for (const path of [...paths, reflection]) expect(await send(path, 100), path).toBe(status.DEADLINE_EXCEEDED)
    const impostor = new RingClient(node.ref.address, { timeoutMs: 100 })
    cleanups.push(() => impostor.close())
    await expect(impostor.ping()).rejects.toMatchObject({ code: 'timeout' })
    node.server.hung = false
    for (const path of paths) expect(await send(path, 20_000), path).toBe(status.OK)
  })
})

// Each names this test's node, so a failing guard reaches no other host. address.test.ts covers remote addresses.
test.each([
  'localhost:PORT',
  'dns:///localhost:PORT',
  'ipv4:127.0.0.1:PORT',
  'http://127.0.0.1:PORT',
  ' 127.0.0.1:PORT'
])('the address %j is refused in a message, and is not dialled', async (form) => {
  const pending: string[] = []
  const node = await started({
    handle: (method) => {
      pending.push(method)
      return {} as never
    }
  })
  const address = form.replace('PORT', node.ref.address.split(':')[1]!)
  const ref = { id: ID, address }
  const client = clientOf(node)
  const refused = { code: 'invalid', message: expect.stringContaining('address is') }
  await expect(client.call('notify', { node: ref, life: 'a1', copies: 1 })).rejects.toMatchObject(refused)
  const leaving = { node: node.ref, predecessor: ref, successors: [ref] }
  await expect(client.call('leaving', leaving)).rejects.toMatchObject(refused)
  await expect(node.links.call({ id: '9'.repeat(40), address }, 'ping', {}, 20_000)).rejects.toMatchObject(refused)
  expect(pending).toEqual([])
})

test('a client outside the ring, which dials no other node, reads addresses of any network', async () => {
  const far = { id: ID, address: 'localhost:1' }
  const node = await started(pingHandler(() => far))
  expect(await clientOf(node).ping()).toMatchObject({ node: far })
  await expect(node.links.call(node.ref, 'ping', {}, 20_000)).rejects.toMatchObject({ code: 'invalid' })
})

test('an endless list is refused at its limit', async () => {
  const node = await started({ handle: () => ({}) as never })
  const avoid = Array.from({ length: MAX_LISTED + 1 }, () => ID)
  await expect(clientOf(node).route(ID, avoid)).rejects.toMatchObject({
    code: 'invalid',
    message: `list is longer than ${MAX_LISTED}`
  })
})

test('a lone surrogate in a message does not crash the process', () => {
  expect(statusObject(new Error('key: \ud83d')).details).toBe('key: \ufffd')
})
