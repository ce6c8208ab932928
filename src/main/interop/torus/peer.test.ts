/** Calls to a Torus node. */
import { Server, ServerCredentials, status } from '@grpc/grpc-js'
import { expect, onTestFinished, test } from 'vitest'
import { ChordError } from '../../chord/errors'
import { rawTorusService } from '../../rpc/server/torus-service'
import { TorusClient } from './client'
import { TorusPeer } from './peer'
import { speaksAnother } from './detection'
import { TestPeer, torusHash } from './test/test-peer'

test('a forbidden address fails only that call', async () => {
  const there = await TestPeer.start()
  const client = new TorusClient('')
  onTestFinished(() => {
    client.close()
    there.crash()
  })
  // A name that is not allowed. If the guard fails, the call reaches only this test's peer.
  const address = there.self.address.replace('127.0.0.1', 'localhost')
  // Two calls start at once: if one threw instead of rejecting, the other's rejection would crash the process.
  const position = new TorusPeer(client, Date.now).position(address, 1000)
  await expect(position).rejects.toThrow(`address is outside the networks of this ring: ${address}`)
})

test('a closed client opens no new channel', async () => {
  const there = await TestPeer.start()
  onTestFinished(() => there.crash())
  const client = new TorusClient('')
  client.close()
  await expect(client.call(there.self.address, 'Ping', {}, 1000)).rejects.toMatchObject({ code: 'cancelled' })
  expect(there.calls).toEqual([])
})

test('a range that is too large for one message is fetched in parts', async () => {
  const there = await TestPeer.start()
  const client = new TorusClient('')
  onTestFinished(() => {
    client.close()
    there.crash()
  })
  for (let i = 0; i < 6; i++) there.keys.set(torusHash(`key${i}`), Buffer.alloc(1024 * 1024))
  const { id, address } = there.self
  const items = await new TorusPeer(client, Date.now).range(address, id, id, 10_000)
  expect(items.map(({ keyId }) => keyId).sort()).toEqual([...there.keys.keys()].sort())
})

test.each([
  ['Go', 'unknown service protogen.ChordService'],
  ['Python', 'Method not found!']
])("an own node in %s is known to lack Torus's service", async (_, details) => {
  const server = new Server()
  const BulkStore = (_call: unknown, done: (error: object) => void): void =>
    done({ code: status.UNIMPLEMENTED, details })
  server.addService(rawTorusService(), { BulkStore })
  const port = await new Promise<number>((resolve) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_error, bound) => resolve(bound))
  )
  const client = new TorusClient('')
  onTestFinished(() => {
    client.close()
    server.forceShutdown()
  })
  const cause = await client.call(`127.0.0.1:${port}`, 'BulkStore', { items: {} }, 5000).catch(ChordError.from)
  expect(speaksAnother(cause as ChordError)).toBe(true)
})
