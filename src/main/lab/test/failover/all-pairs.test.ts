/** The failover search of the full tier: every pair of actions, at each distance and on each kind of ring. */
import { describe, expect, test } from 'vitest'
import { ACTION_PAIRS, pairOf, unansweredAfter } from './pair'

describe.each([
  { replicas: 3, virtualNodes: 1, offsets: [-2, -1, 0, 1, 2] },
  { replicas: 3, virtualNodes: 2, offsets: [-2, -1, 0, 1, 2] },
  { replicas: 1, virtualNodes: 1, offsets: [1] },
  { replicas: 5, virtualNodes: 1, offsets: [-1] }
])('keys answer with $replicas copies and $virtualNodes nodes per machine', ({ offsets, ...ring }) => {
  const pairs = ACTION_PAIRS.flatMap((actions) => offsets.map((offset) => pairOf({ ...actions, ...ring, offset })))
  test.each(pairs)('%j', async (pair) => expect(await unansweredAfter(pair)).toEqual([]))
})
