/** A range is taken over only if no node serves it. */
import { expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import type { ChordNode } from '../node'
import { type ViewMember, NO_PAST, type View } from './view'

test('a joining node does not claim the range of a leaving node whose successor its pointers skip', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const [before, joiner, leaver, newOwner, behind] = ['1', '3', '5', '7', '9'].map((digit) =>
    ring.make(`node-${digit}`, digit.repeat(40))
  ) as [ChordNode, ChordNode, ChordNode, ChordNode, ChordNode]
  const memberOf = ({ self, incarnationId }: ChordNode): ViewMember => ({ ...self, life: incarnationId })
  const viewOf = (from: ChordNode, to: ChordNode, holder = to, epoch = 1): View => {
    return { start: from.self.id, end: to.self.id, epoch, members: [memberOf(holder)], ...NO_PAST }
  }
  const [left, newOwnerView] = [viewOf(before, leaver), viewOf(leaver, newOwner)]
  const place = (node: ChordNode, predecessor: ChordNode, successor: ChordNode, views: View[]): void => {
    const beliefs = { predecessor: predecessor.self, successors: [successor.self], others: [], views }
    // The successor has just joined, and no node points to it yet.
    node.place({ ...beliefs, servedFrom: predecessor.self.id }, node !== newOwner)
  }
  ring.crash(leaver)
  place(before, behind, joiner, [viewOf(behind, before), left])
  place(joiner, before, behind, [left])
  place(behind, joiner, before, [viewOf(newOwner, behind), newOwnerView, left])
  place(newOwner, leaver, behind, [viewOf(before, leaver, newOwner, 2), newOwnerView])
  await ring.clock.run(3000)
  expect(ring.events.filter((event) => event.type === 'view-changed' && event.lossy)).toEqual([])
  expect(joiner.epochAt(joiner.self.id)).toBeGreaterThanOrEqual(2)
})
