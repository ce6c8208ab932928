/** A node disconnects a caller that reads nothing, and frees the data buffered for it. */
import { type ClientHttp2Stream, connect } from 'node:http2'
import { Server, ServerCredentials } from '@grpc/grpc-js'
import { afterEach, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { Handler } from '../../chord/ports'
import { MIB, usedBytes } from '../../util/test/memory'
import { FrameWriter } from '../wire/frames'
import { METHODS } from '../wire/messages'
import { LINK_PATH, rawService } from '../wire/protos'
import { testNode, type TestNode } from '../test/test-nodes'
import { idWidth } from '../wire/protobuf'

const LOW = '1'.repeat(40)
const HIGH = '9'.repeat(40)
const READ_MS = 200

const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

/** A node that returns a new 1 MiB value for every request. */
async function giver(onRequest: () => void): Promise<TestNode> {
  const owner = { id: HIGH, address: '127.0.0.1:1' }
  const value = (): Uint8Array => {
    onRequest()
    return new Uint8Array(MIB)
  }
  const handler: Handler = {
    handle: () => ({ found: true, value: value(), expiresAtMs: 0, owner, path: [] }) as never
  }
  const made = await testNode(HIGH, handler, { timeouts: { readMs: READ_MS } })
  cleanups.push(() => made.close())
  return made
}

/** Calls a method of the node over a connection of its own, and never reads. */
function deaf(
  to: TestNode,
  path: string,
  messages: readonly Buffer[]
): { stream: ClientHttp2Stream; over: () => boolean } {
  const session = connect(`http://${to.ref.address}`, { settings: { initialWindowSize: 2 * MIB } })
  session.on('error', () => undefined)
  cleanups.push(() => session.destroy())
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' }
  const stream = session.request(headers)
  stream.on('error', () => undefined)
  let closed = false
  stream.once('close', () => (closed = true))
  for (const message of messages) {
    const head = Buffer.alloc(5)
    head.writeUInt32BE(message.length, 1)
    stream.write(Buffer.concat([head, message]))
  }
  return { stream, over: () => closed }
}

function calling(times: number): Buffer[] {
  const frames = new FrameWriter(idWidth(SPACE_160))
  frames.hello({ id: LOW, address: '127.0.0.1:1' }, HIGH)
  for (let id = 1; id <= times; id++) frames.request(id, METHODS.get, 60_000, { key: 'k', consistency: 'quorum' })
  return [frames.take()]
}

test.each([5, 60])('a link whose peer leaves %i values unread ends, and gives their memory back', async (values) => {
  // The link may last only READ_MS, which a poll could miss.
  let mostLinks = 0
  const node: TestNode = await giver(() => (mostLinks = Math.max(mostLinks, node.links.linkCount)))
  const before = await usedBytes()
  const { over } = deaf(node, LINK_PATH, calling(values))
  await expect.poll(over).toBe(true)
  expect(mostLinks).toBe(1)
  expect(node.links.linkCount).toBe(0)
  await expect.poll(async () => (await usedBytes()) - before).toBeLessThan(4 * MIB)
})

test('a link that the node dialled ends when its peer reads nothing', async () => {
  const server = new Server()
  server.addService(rawService('Ring'), { Link: () => undefined })
  cleanups.push(() => server.forceShutdown())
  const port = await new Promise<number>((resolve) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_error, bound) => resolve(bound))
  )
  const peer = { id: HIGH, address: `127.0.0.1:${port}` }
  const node = await testNode(LOW, { handle: () => ({}) as never }, { readMs: READ_MS })
  cleanups.push(() => node.close())
  const put = { key: 'k', value: new Uint8Array(MIB), ttlMs: 0, consistency: 'quorum', operation: 'o' } as never
  await expect(Promise.all([1, 2, 3].map(() => node.links.call(peer, 'put', put, 60_000)))).rejects.toMatchObject({
    message: `peer does not read: ${peer.address}`
  })
  expect(node.links.linkCount).toBe(0)
})
