/** A stopped node leaves no timers and no waiting callers behind. */
import { expect, test } from 'vitest'
import { bytes, inOrder } from '../ring-keys'
import { MemoryRing } from '../memory-ring'
import { KEY, setting } from '../three-replicas'

/** The longest pause between two attempts, ms. */
const PAUSE_MS = 500

test.each([
  ['at rest', 0, false],
  ['during client requests', 20, false],
  ['during client requests to nodes that are cut off', 20, true]
])('nodes that stop %s soon go idle', async (_when, requests, isCut) => {
  const { ring, c, p, client } = await setting()
  await ring.clock.run(3000)
  if (isCut) for (const one of [c, p]) ring.network.hang(one.self.address)
  const calls = Array.from({ length: requests }, () => [client.put(KEY, bytes('x'), 0), client.get(KEY)]).flat()
  const outcomes = Promise.allSettled(calls)
  await ring.clock.run(isCut ? 1000 : 7)
  for (const one of inOrder(ring)) ring.crash(one)
  await ring.clock.run(PAUSE_MS)
  const { ran } = ring.clock
  await ring.clock.run(60_000)
  expect(ring.clock.ran - ran).toBe(0)
  expect(await outcomes).toHaveLength(2 * requests)
})

test('a first node that stops before its first round goes idle', async () => {
  const ring = new MemoryRing()
  const node = ring.make('first')
  const { self } = node
  node.placeAsInitialMember({ predecessor: self, successors: [self], others: [], servedFrom: self.id })
  ring.crash(node)
  await ring.finish(node.finishBootstrap().catch(() => {}))
  const { ran } = ring.clock
  await ring.clock.run(60_000)
  expect(ring.clock.ran - ran).toBe(0)
})

test('a coordinator whose view has ended starts no round for the reads that waited', async () => {
  const all = await setting()
  const reads = Promise.allSettled([all.c.get(KEY), all.c.get(KEY)])
  all.ring.crash(all.c)
  let confirms = 0
  all.lose = ({ from, method }) => from === all.c && method === 'confirm' && ++confirms > 0
  await all.ring.finish(reads)
  expect(confirms).toBe(0)
})
