/**
 * Nodes that could join but that the ring could never call back, through a user's mistake or the network between two
 * hosts.
 */
import { networkInterfaces } from 'node:os'
import { afterEach, expect, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { hashId } from '../../rpc/wire/hash'
import { RingClient } from '../../rpc/client/client'
import { RingServer } from '../../rpc/server/server'
import { deadNode } from '../../rpc/test/test-nodes'
import { findContacts, whyOutOfReach } from '../node/contacts'
import { NodeProcess } from '../node/process'
import { cliRing } from './test-ring'
import { printed, ran } from './testing'

const closing: (() => Promise<unknown> | void)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

test('a join fails if the ring refuses the node’s address, and the error names both addresses', async () => {
  const ring = await cliRing(1)
  closing.push(() => ring.close())
  const [contact = ''] = ring.addresses
  // A disallowed name for the ring's own node, so that a broken guard would only dial itself.
  const address = contact.replace('127.0.0.1', 'localhost')
  const self = { id: hashId(SPACE_160, address), address }
  await expect(findContacts([contact], self, SPACE_160)).rejects.toThrow(
    `join address does not accept a node at ${self.address}: ${contact}: address is outside the networks of this ring: ${self.address}`
  )
  const client = new RingClient(contact)
  closing.push(() => client.close())
  expect((await client.neighbours()).predecessor.address).toBe(contact)
})

test('a node on loopback joins no ring of another machine', () => {
  const between = (own: string, other: string, hasCredentials = true) =>
    whyOutOfReach('127.0.0.1:8441', 'ring.example:8440', { own, other }, hasCredentials)
  expect(between('10.77.1.2', '10.77.1.1')).toBe(
    'ring of ring.example:8440 cannot reach a node at 127.0.0.1:8441: --listen 10.77.1.2:0 gives an address that it can reach'
  )
  expect(between('10.77.1.2', '10.77.1.1', false)).toContain('--listen 10.77.1.2:0 --allow-anyone gives')
  expect(between('fd00::2', 'fd00::1')).toContain('--listen [fd00::2]:0')
  // The same machine, by its loopback and by its own address.
  for (const own of ['127.0.0.1', '::1', '10.77.1.1']) expect(between(own, own)).toBeNull()
})

const hasIPv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'))
test.skipIf(!hasIPv6)('a node listens on an IPv6 address in bracket notation, and answers there', async () => {
  const running = ran('node', '--json', '--listen', '[::1]:0')
  await vi.waitFor(() => expect(printed(running)).toContain('"running"'))
  const [, address = ''] = /"address":"([^"]+)"/.exec(printed(running)) ?? []
  expect(address).toMatch(/^\[::1\]:\d+$/)
  expect(await ran('status', '--at', address)).toMatchObject({ code: 0, out: expect.stringContaining(address) })
  process.emit('SIGTERM', 'SIGTERM')
  expect((await running).code).toBe(0)
})

test('a node that no peer calls back prints the address at which it waits', async () => {
  const ring = await cliRing(1)
  closing.push(() => ring.close())
  const server = await RingServer.bind({ space: SPACE_160, port: 0 })
  const self = await deadNode(hashId(SPACE_160, server.address))
  const options = { space: SPACE_160, successors: 8, stabilizeMs: 200, waitsMs: 100 }
  const node = new NodeProcess(server, self, options, () => undefined)
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  closing.push(() => stderr.mockRestore())
  const started = node.start([{ id: ring.ids[0]!, address: ring.addresses[0]! }])
  await vi.waitFor(() =>
    expect(stderr.mock.calls.join('')).toContain(`the ring must be able to reach this node at ${self.address}`)
  )
  await node.abandon()
  await started
})
