/** How soon fingers that name the dead are mended, and what the telling costs. One ring serves all tests: each leaves it at rest. */
import { beforeAll, beforeEach, expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import type { ChordNode } from '../node'

/** Nodes of the ring whose beliefs are not what is true. */
const wrong = (ring: MemoryRing): string[] => ring.wrong().map((text) => text.split(' ')[0] as string)

const inOrder = (ring: MemoryRing): ChordNode[] =>
  [...ring.nodes.keys()].sort().map((id) => ring.nodes.get(id) as ChordNode)

const ring = new MemoryRing()
beforeAll(() => ring.start(64))

/** So long that no node is about to look at its fingers anyway. */
beforeEach(async () => {
  await ring.clock.run(10_000)
  expect(ring.wrong()).toEqual([])
})

test.each([
  ['apart', [3, 17, 29, 41, 58]],
  ['side by side', [20, 21, 22, 40, 41]]
])('five that crash at once, %s, are on nobody’s finger a second later', async (_, places) => {
  const nodes = inOrder(ring)
  for (const place of places) ring.crash(nodes[place] as ChordNode)
  expect(wrong(ring).length).toBeGreaterThan(0)
  await ring.clock.run(1000)
  expect(ring.wrong()).toEqual([])
})

test('a node that says goodbye is on nobody’s finger a second later', async () => {
  await ring.leave(inOrder(ring)[33] as ChordNode)
  await ring.clock.run(1000)
  expect(ring.wrong()).toEqual([])
})

test('they are told of at the price of a few messages for each finger', async () => {
  const nudges = (): number => ring.network.calls.get('nudge') ?? 0
  const before = nudges()
  ring.crash(inOrder(ring)[40] as ChordNode)
  await ring.clock.run(1000)
  expect(ring.wrong()).toEqual([])
  expect(nudges() - before).toBeLessThan(30)
})
