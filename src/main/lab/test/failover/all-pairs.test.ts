/**
 * The failover search: every pair of actions, at each distance and on each kind of ring. The full tier plays a subset,
 * and the nightly tier every case.
 */
import { expect, test } from 'vitest'
import { casesToPlay, pairsOf } from '../../../util/test/covering-subset'
import { ACTION_PAIRS, pairOf, unansweredAfter } from './pair'

const RINGS = [
  { replicas: 3, virtualNodes: 1, offsets: [-2, -1, 0, 1, 2] },
  { replicas: 3, virtualNodes: 2, offsets: [-2, -1, 0, 1, 2] },
  { replicas: 1, virtualNodes: 1, offsets: [1] },
  { replicas: 5, virtualNodes: 1, offsets: [-1] }
]

const ALL_PAIRS = RINGS.flatMap(({ offsets, ...ring }) =>
  ACTION_PAIRS.flatMap((actions) => offsets.map((offset) => pairOf({ ...actions, ...ring, offset })))
)

/** Each pair of actions meets each number of copies, and each single action meets each distance and ring. */
const PAIRS = casesToPlay(ALL_PAIRS, ({ first, second, offset, replicas, virtualNodes }) => [
  `${first} and ${second} with ${replicas} copies`,
  ...pairsOf({ first, second, offset, ring: [replicas, virtualNodes] })
])

test.each(PAIRS)('keys answer after %j', async (pair) => expect(await unansweredAfter(pair)).toEqual([]))
