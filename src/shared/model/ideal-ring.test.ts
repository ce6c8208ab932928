import { expect, test } from 'vitest'
import { idealFingers, idealNeighbours } from './ideal-ring'
import { idSpace, toId } from '../ring/ids'

const SPACE = idSpace(4)
const ALL = Array.from({ length: 16 }, (_, n) => toId(SPACE, BigInt(n)))
const RINGS = [[5], [0, 15], [1, 2, 3], [1, 4, 9, 11, 14]].map((ring) => ring.map((n) => ALL[n] as string))

/** The live ids in clockwise order, starting at position `n`. */
const walk = (live: readonly string[], n: number): string[] =>
  ALL.map((_, i) => ALL[(n + i) % 16] as string).filter((id) => live.includes(id))

test('the pointers of every id, live or not, are those that a walk around the circle finds', () => {
  for (const live of RINGS)
    for (const [n, id] of ALL.entries()) {
      const others = walk(live, n).filter((other) => other !== id)
      expect(idealNeighbours(live, id, 3)).toEqual({
        predecessor: others.at(-1) ?? id,
        successors: others.length === 0 ? [id] : others.slice(0, 3)
      })
      const fingers = idealFingers(SPACE, live, id).flatMap(({ from, to, node }) => Array(to - from + 1).fill(node))
      expect(fingers).toEqual([1, 2, 4, 8].map((step) => walk(live, n + step)[0]))
    }
})

test('an id in an empty ring has no successors', () => {
  expect(idealNeighbours([], '5', 3)).toEqual({ predecessor: '5', successors: [] })
})
