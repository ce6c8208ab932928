/** Nodes with another protocol version. Neither side admits the other. */
import { Client, credentials, Server, ServerCredentials, status } from '@grpc/grpc-js'
import type { sendUnaryData, ServerDuplexStream, ServerUnaryCall, StatusObject } from '@grpc/grpc-js'
import { afterEach, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { encode } from '../../rpc/wire/codec'
import { FrameReader, FrameWriter } from '../../rpc/wire/frames'
import { METHODS } from '../../rpc/wire/messages'
import { asIs, LINK_PATH, rawService } from '../../rpc/wire/protos'
import { deadNode, pingHandler, testNode } from '../../rpc/test/test-nodes'
import { idWidth } from '../../rpc/wire/protobuf'
import { findContacts } from '../node/contacts'

/** The protocol version of release 0.7.9. */
const OLD_VERSION = '0.2.0'
const OLD = '1'.repeat(40)
const NEW = '9'.repeat(40)
const WIDTH = idWidth(SPACE_160)
const closing: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

const mismatch = (old: NodeRef, own: NodeRef): string =>
  `nodes of two releases: ${old.address} has protocol version "0.2.0", ${own.address} has "0.11.0": stop all nodes of the ring, and start them with one release`

/** Identifies itself and answers a hello with the old version, or with `refusal`, which has no reason code. */
async function releasedNode(refusal?: string): Promise<NodeRef> {
  const server = new Server()
  server.addService(rawService('Ring'), {
    Ping: (_: ServerUnaryCall<Buffer, Buffer>, reply: sendUnaryData<Buffer>) =>
      reply(null, encode(SPACE_160, METHODS.ping.response, { node: self, life: 'a1' })),
    Link: (stream: ServerDuplexStream<Buffer, Buffer>) => {
      const frames = new FrameWriter(WIDTH)
      stream.on('error', () => undefined)
      stream.once('data', (message: Buffer) =>
        new FrameReader(WIDTH).each(message, ({ hello }) => {
          if (hello === null) return
          if (refusal !== undefined)
            return void stream.emit('error', { code: status.FAILED_PRECONDITION, details: refusal })
          frames.hello(self, hello.node.id, { release: OLD_VERSION })
          stream.write(frames.take())
        })
      )
    }
  })
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error)
    )
  )
  closing.push(() => server.forceShutdown())
  const self = { id: OLD, address: `127.0.0.1:${port}` }
  return self
}

test('joining through one fails with a message that names both versions', async () => {
  const old = await releasedNode()
  const self = await deadNode(NEW)
  await expect(findContacts([old.address], self, SPACE_160)).rejects.toThrow(mismatch(old, self))
})

test('a node treats one in its ring as dead, and prints why', async () => {
  const old = await releasedNode()
  const node = await testNode(
    NEW,
    pingHandler(() => node.ref)
  )
  closing.push(() => node.close())
  const messages: string[] = []
  node.links.onOtherRelease = ({ message }) => messages.push(message)
  const call = node.links.call(old, 'neighbours', {}, 20_000)
  await expect(call).rejects.toMatchObject({ code: 'off-ring', message: mismatch(old, node.ref) })
  expect(messages).toEqual([mismatch(old, node.ref)])
})

test('the refusal of a node of 0.9.0 is recognized by its text', async () => {
  const old = await releasedNode('nodes of two releases: a has protocol version "0.11.0", b has "0.8.0"')
  const node = await testNode(
    NEW,
    pingHandler(() => node.ref)
  )
  closing.push(() => node.close())
  await expect(node.links.call(old, 'neighbours', {}, 20_000)).rejects.toMatchObject({ reasonCode: 'other-release' })
})

test('one that joins is refused with a message that its program prints, and the node prints it too', async () => {
  const node = await testNode(
    NEW,
    pingHandler(() => node.ref)
  )
  closing.push(() => node.close())
  const messages: string[] = []
  node.links.onOtherRelease = ({ message }) => messages.push(message)
  const old = await deadNode(OLD)
  const client = new Client(node.ref.address, credentials.createInsecure())
  closing.push(() => client.close())
  const stream = client.makeBidiStreamRequest<Buffer, Buffer>(LINK_PATH, asIs, asIs)
  stream.on('error', () => undefined)
  const end = new Promise<StatusObject>((resolve) => stream.on('status', resolve))
  const frames = new FrameWriter(WIDTH)
  // A node sends this request before it joins.
  frames.hello(old, NEW, { vouch: 'nonce', release: OLD_VERSION })
  stream.write(frames.take())
  expect(await end).toMatchObject({ code: status.FAILED_PRECONDITION, details: mismatch(old, node.ref) })
  expect(messages).toEqual([mismatch(old, node.ref)])
})
