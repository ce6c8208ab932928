/**
 * How soon fingers to dead nodes are repaired, and at what cost. All tests share one ring, and each leaves it stable.
 */
import { beforeAll, beforeEach, expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import type { ChordNode } from '../node'

/** The nodes whose pointers differ from the ideal ring. */
const wrong = (ring: MemoryRing): string[] => ring.wrong().map((text) => text.split(' ')[0] as string)

const inOrder = (ring: MemoryRing): ChordNode[] =>
  [...ring.nodes.keys()].sort().map((id) => ring.nodes.get(id) as ChordNode)

const ring = new MemoryRing()
beforeAll(() => ring.start(64))

/** Long enough that no node would check its fingers anyway. */
beforeEach(async () => {
  await ring.clock.run(10_000)
  expect(ring.wrong()).toEqual([])
})

test.each([
  ['apart', [3, 17, 29, 41, 58]],
  ['side by side', [20, 21, 22, 40, 41]]
])('five that crash at once, %s, are in no finger table a second later', async (_, indexes) => {
  const nodes = inOrder(ring)
  for (const place of indexes) ring.crash(nodes[place] as ChordNode)
  expect(wrong(ring).length).toBeGreaterThan(0)
  await ring.clock.run(1000)
  expect(ring.wrong()).toEqual([])
})

test('no finger points to a node one second after it has left', async () => {
  await ring.leave(inOrder(ring)[33] as ChordNode)
  await ring.clock.run(1000)
  expect(ring.wrong()).toEqual([])
})

test('the notifications cost a few messages per finger', async () => {
  const nudges = (): number => ring.network.calls.get('nudge') ?? 0
  const before = nudges()
  ring.crash(inOrder(ring)[40] as ChordNode)
  await ring.clock.run(1000)
  expect(ring.wrong()).toEqual([])
  expect(nudges() - before).toBeLessThan(30)
})
