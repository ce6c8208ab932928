/** The part of the failover search that CI runs. all-pairs.test.ts has the rest. */
import { describe, expect, test } from 'vitest'
import { ACTION_PAIRS, pairOf, unansweredAfter } from './pair'

describe('keys answer although the successor of a silent coordinator is no member of its view', () => {
  // The predecessor goes silent after the pointers have changed, and before it has changed its view.
  const pairs = (['hang', 'isolate', 'lose'] as const).flatMap((second) => [
    { ...pairOf({ first: 'join', second, offset: -1, replicas: 3, virtualNodes: 1 }), gapMs: 300 },
    { ...pairOf({ first: 'leave', second, offset: -1, replicas: 3, virtualNodes: 1 }), gapMs: 1000 }
  ])
  test.each(pairs)('%j', async (pair) => expect(await unansweredAfter(pair)).toEqual([]))
})

describe('keys answer after each pair of actions on adjacent nodes', () => {
  // These cycles give every action both neighbours and both kinds of ring.
  const pairs = ACTION_PAIRS.map((actions, i) =>
    pairOf({ ...actions, offset: i % 4 < 2 ? -1 : 1, replicas: 3, virtualNodes: i % 5 < 2 ? 2 : 1 })
  )
  test.each(pairs)('%j', async (pair) => expect(await unansweredAfter(pair)).toEqual([]))
})
