import { expect, test } from 'vitest'
import type { NodeView } from '../../../shared/model/types'
import { machineOfAll, machinesOf, machineTitle, virtualNodesShown, meanExtremes, randomPlacements } from './machines'

const node = (id: string, machine: string | undefined, keys: number, state: NodeView['state'] = 'running'): NodeView =>
  ({ id, keys, state, ...(machine === undefined ? {} : { machine }) }) as NodeView
const nodes = [
  node('1', 'm10', 5),
  node('2', 'm2', 20),
  node('3', 'm2', 10),
  node('4', undefined, 5),
  node('5', 'm2', 9, 'crashed')
]

test('each machine has a key count and a fair share for its live virtual nodes', () => {
  expect(machinesOf(nodes).map(({ name, keys, fair }) => [name, keys, fair])).toEqual([
    ['m2', 30, 20],
    ['m10', 5, 10]
  ])
  expect(machineTitle('m10')).toBe('Machine 10')
})

test('selecting one or all of its virtual nodes selects a machine', () => {
  const second = nodes.filter(({ machine }) => machine === 'm2')
  expect(machineOfAll(second, nodes)).toBe('m2')
  expect(machineOfAll(second.slice(1), nodes)).toBeNull()
  expect(machineOfAll(nodes, nodes)).toBeNull()
  const ids = (selected: string | null, ...chosen: string[]): string[] =>
    virtualNodesShown(nodes, selected, new Set(chosen)).map(({ id }) => id)
  expect([ids('3'), ids('4'), ids(null), ids(null, '2', '3', '5'), ids('2', '2', '3')]).toEqual([
    ['2', '3', '5'],
    [],
    [],
    ['2', '3', '5'],
    []
  ])
})

test.each([2, 3, 4, 5, 8, 16])('more virtual nodes spread the keys of %i machines more evenly', (machines) => {
  const density = Array.from({ length: 1440 }, () => 1)
  const rows = [1, 4, 16, 64].map((each) => meanExtremes(density, machines, randomPlacements(1440, machines, each)))
  const [least, most] = [rows.map((row) => row.least), rows.map((row) => row.most)]
  expect(least).toEqual(least.toSorted((a, b) => a - b))
  expect(most).toEqual(most.toSorted((a, b) => b - a))
  expect(least.at(-1)).toBeGreaterThan((0.7 * 1440) / machines)
})
