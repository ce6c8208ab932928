import { describe, expect, test } from 'vitest'
import { idSpace } from './ids'
import {
  assignVirtualNodes,
  drawVirtualNodes,
  machineNumber,
  mostInARow,
  newMachines,
  type VirtualNode
} from './machines'

const space = idSpace(32)
const numbers = (): (() => number) => {
  let state = 7
  return () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647
}

/** The longest run of one machine's virtual nodes on the ring. */
function longestRow(virtualNodes: readonly VirtualNode[]): number {
  const order = [...virtualNodes].sort((a, b) => (a.id < b.id ? -1 : 1)).map(({ machine }) => machine)
  let [longest, row] = [0, 0]
  for (const [i, machine] of [...order, ...order].entries()) {
    row = i > 0 && machine === order[(i - 1) % order.length] ? row + 1 : 1
    longest = Math.max(longest, row)
  }
  return Math.min(longest, order.length)
}

describe('virtual nodes', () => {
  test('leave space for other machines in successor lists, whatever nodes exist', () => {
    const ring = drawVirtualNodes(newMachines([], 5, 20), [], { space, successors: 8, random: numbers() })
    expect(new Set(ring.map(({ id }) => id)).size).toBe(100)
    expect(longestRow(ring)).toBeLessThanOrEqual(mostInARow(8))
    const more = drawVirtualNodes(newMachines(['m5'], 1, 20), ring, { space, successors: 8, random: numbers() })
    expect(more.every(({ machine }) => machine === 'm6')).toBe(true)
    expect(longestRow([...ring, ...more])).toBeLessThanOrEqual(mostInARow(8))
  })

  test('are placed even if they cannot be kept apart', () => {
    expect(
      drawVirtualNodes(newMachines([], 1, 12), [], { space: idSpace(4), successors: 8, random: numbers() })
    ).toHaveLength(12)
  })

  test('can be assigned to existing ids', () => {
    const ids = Array.from({ length: 16 }, (_, i) => i.toString(16).padStart(2, '0'))
    const dealt = assignVirtualNodes(ids, 4, 4, numbers())
    expect(dealt.map(({ id }) => id)).toEqual(ids)
    expect(dealt.filter(({ machine }) => machine === 'm2')).toHaveLength(4)
    expect(longestRow(dealt)).toBe(1)
  })
})

test('machine names are numbered from 1', () => {
  expect(['m1', 'm20', 'm0', 'm', 'M1', 'abc1'].map(machineNumber)).toEqual([1, 20, null, null, null, null])
})
