import { expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import { fill, inOrder, missing } from '../test/ring-keys'
import type { ChordNode } from '../node'

async function ringOf(replicas: number): Promise<{ ring: MemoryRing; first: ChordNode; keys: string[] }> {
  const ring = new MemoryRing({ replicas })
  await ring.start(3)
  return { ring, first: inOrder(ring)[0] as ChordNode, keys: await fill(ring, 10) }
}

test.each([
  [3, 1],
  [1, 3]
])('a node with %i copies that joins a ring with %i keeps as many as the ring', async (other, replicas) => {
  const { ring, first, keys } = await ringOf(replicas)
  ring.replicas = other
  const joiner = ring.make('joiner')
  await ring.finish(joiner.join([first.self]))
  await ring.settle()
  expect(inOrder(ring).every((node) => node.views().every(({ members }) => members.length <= replicas))).toBe(true)
  expect(await missing(ring, keys)).toEqual([])
})

test('a ring with 3 copies refuses a neighbour that reports no replication factor, and gives it no range', async () => {
  const { ring, first, keys } = await ringOf(3)
  const node = { id: ring.hash('foreign'), address: 'foreign' }
  const before = inOrder(ring).map((one) => one.beliefs().predecessor)
  const notify = { node, life: 'a1', copies: 0 }
  const message =
    /ring keeps 3 copies .* the node at foreign keeps one copy: start the ring with --replicas 1 to let it in/
  for (const one of inOrder(ring)) {
    expect(() => one.handle('notify', notify, 500)).toThrow(message)
  }
  await ring.settle()
  expect(inOrder(ring).map((one) => one.beliefs().predecessor)).toEqual(before)
  expect(await missing(ring, keys)).toEqual([])
  expect(first.beliefs().servedFrom).not.toBeNull()
})
