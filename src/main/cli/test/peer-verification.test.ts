/** Peer verification: a node ignores claims made on behalf of other nodes, or of nodes that do not exist. */
import { afterEach, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { hashId } from '../../rpc/wire/hash'
import { RingClient } from '../../rpc/client/client'
import { RingServer } from '../../rpc/server/server'
import { deadNode } from '../../rpc/test/test-nodes'
import { NodeProcess } from '../node/process'
import { cliRing } from './test-ring'

const closing: (() => Promise<unknown> | void)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

function clientOf(address: string): RingClient {
  const client = new RingClient(address)
  closing.push(() => client.close())
  return client
}

const introduction = (node: NodeRef) => ({ node, life: 'a1', copies: 1 })

test('a peer that is unreachable, or claims to be another node, changes nothing', async () => {
  const ring = await cliRing(3)
  closing.push(() => ring.close())
  const client = clientOf(ring.addresses[0]!)
  const before = await client.neighbours()
  // Nearer than the predecessor, so that it would be taken for one.
  const near = `${before.node.id.slice(0, -1)}${((parseInt(before.node.id.at(-1)!, 16) + 15) % 16).toString(16)}`
  await client.call('notify', introduction(await deadNode(near)))
  // A live node under an id that is not its own, and a member at another node's address.
  await client.call('notify', introduction({ id: near, address: ring.addresses[1]! }))
  await client.call('notify', introduction({ id: ring.ids[1]!, address: ring.addresses[2]! }))
  const { predecessor, successors } = await client.neighbours()
  expect([predecessor, successors]).toEqual([before.predecessor, before.successors])
  // Nor indirectly: a third party's claim about a member does not change its address.
  await client.call('changed', { ...before, node: { id: ring.ids[1]!, address: ring.addresses[2]! } })
  const { owner } = await client.lookup(ring.ids[1]!)
  expect(owner).toEqual({ id: ring.ids[1], address: ring.addresses[1] })
})

test('a node that requires hashed ids rejects a peer that chose its id', async () => {
  const server = await RingServer.bind({ space: SPACE_160, port: 0 })
  const self = { id: hashId(SPACE_160, server.address), address: server.address }
  const options = { space: SPACE_160, successors: 8, stabilizeMs: 200, hashedIds: true }
  const strict = new NodeProcess(server, self, options, () => undefined)
  closing.push(() => strict.abandon())
  await strict.start([])
  const other = await cliRing(1)
  closing.push(() => other.close())
  const [address = ''] = other.addresses
  const client = clientOf(self.address)
  const chosen = { id: '4f'.repeat(20), address }
  await expect(client.call('changed', { ...(await client.neighbours()), node: chosen })).rejects.toThrow(
    `id is not the hash of the address: ${chosen.id} at ${address}`
  )
  await client.call('notify', introduction({ id: other.ids[0]!, address }))
  expect((await client.neighbours()).predecessor.address).toBe(address)
})
