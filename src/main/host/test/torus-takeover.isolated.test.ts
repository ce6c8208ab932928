/** A lab node takes over the range of a crashed Torus node, whatever it has heard about that range before. */
import { expect, test } from 'vitest'
import { addToId, clockwiseFrom, type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { TestPeer } from '../../interop/torus/test/test-peer'
import { client, get, keysIn, type Node, node, settled, torus } from './mixed-ring'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'

/** Tests place lab nodes next to Torus nodes, whose ids follow from their ports. */
const beside = ({ self }: TestPeer, offset: number): { id: Id } => ({ id: addToId(SPACE_160, self.id, BigInt(offset)) })

/** Stores a key at a Torus node, which copies it to its successor, and crashes that node. Returns the key. */
async function crashWithKey(peer: TestPeer): Promise<string> {
  const [key] = keysIn(peer.predecessor?.id as Id, peer.self.id, 1) as [string]
  await client.call(peer.self.address, 'Set', { key, value: Buffer.from('kept') }, TEST_DEADLINE_MS)
  peer.crash()
  return key
}

/**
 * A lab node and two Torus nodes, in ring order. The lab node gave its range up to `far` to that node, and has no view
 * of the part that `near` then took from `far`.
 */
async function splitAmongTorus(): Promise<{ lab: Node; near: TestPeer; far: TestPeer }> {
  const lab = await node([])
  const order = clockwiseFrom(lab.ref.id)
  const peers = [await torus(), await torus()].sort((a, b) => order(a.self.id, b.self.id))
  const [near, far] = peers as [TestPeer, TestPeer]
  await far.join(lab.ref.address)
  await settled([lab], [far])
  await near.join(lab.ref.address)
  await settled([lab], peers)
  return { lab, near, far }
}

test('a crashed Torus node’s key stays readable when a neighbour still relays that node’s view', async () => {
  const peer = await torus()
  const first = await node([peer.self], beside(peer, 1))
  await settled([first], [peer])
  const second = await node([peer.self], beside(peer, 2))
  await settled([first, second], [peer])
  const key = await crashWithKey(peer)
  await settled([first, second], [])
  expect(await get(first, key)).toBe('kept')
})

test('a crashed Torus node’s key stays readable when another Torus node serves the rest of its view', async () => {
  const { lab, near, far } = await splitAmongTorus()
  const key = await crashWithKey(far)
  await settled([lab], [near])
  expect(await get(lab, key)).toBe('kept')
})

test('a crashed Torus node’s key stays readable when the view names the live Torus node that had the range', async () => {
  const { lab, near, far } = await splitAmongTorus()
  const successor = await node([lab.ref], beside(near, 1))
  await settled([lab, successor], [near, far])
  const key = await crashWithKey(near)
  await settled([lab, successor], [far])
  expect(await get(successor, key)).toBe('kept')
})

test('a crashed Torus node’s key stays readable when the successor is a Torus node that a leaving node introduced', async () => {
  const [successor, predecessor] = [await torus(), await torus()]
  const leaver = await node([successor.self], beside(successor, -1))
  await settled([leaver], [successor])
  const lab = await node([leaver.ref], beside(successor, -2))
  await settled([lab, leaver], [successor])
  await predecessor.join(lab.ref.address)
  await settled([lab, leaver], [successor, predecessor])
  expect(await leaver.running.node.leave(5000)).toMatchObject({ stays: false })
  await leaver.running.close(50)
  await settled([lab], [successor, predecessor])
  const key = await crashWithKey(predecessor)
  await settled([lab], [successor])
  expect(await get(lab, key)).toBe('kept')
})
