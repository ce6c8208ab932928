import { expect, test } from 'vitest'
import { blankView } from '../../../shared/model/node-view'
import type { NodeView } from '../../../shared/model/types'
import { killable } from './victims'

const IDS = ['10', '20', '30', '40', '50', '60', '70', '80', '90']

/** A settled ring, in which the incarnation id of each node is its id. */
function ringOf(replicas: number): NodeView[] {
  return IDS.map((id, i) => {
    const start = IDS.at(i - 1)!
    const members = [...IDS, ...IDS].slice(i, i + replicas).map((one) => ({ id: one, life: one }))
    const views = [{ start, end: id, epoch: 1, members, state: 'serving' as const }]
    return { ...blankView({ id, address: '' }, 'running', 0), servedFrom: start, views }
  })
}

const victims = (nodes: NodeView[], replicas: number, ...killed: string[]) =>
  killable(nodes, replicas, new Set(killed)).map(({ id }) => id)

test.each([1, 2, 3, 5])('any node of a settled ring with %i copies may be killed', (replicas) => {
  expect(victims(ringOf(replicas), replicas)).toEqual(IDS)
})

test('a node that shares a view with a victim is spared, even before the lab has reported the death', () => {
  expect(victims(ringOf(3), 3, '40')).toEqual(['10', '90'])
})

test('a view that lists an earlier incarnation of a restarted node has a dead member', () => {
  const nodes = ringOf(3)
  nodes[0]!.views![0]!.members[2]!.life = 'earlier'
  expect(victims(nodes, 3, 'earlier')).toEqual(['50', '60', '70', '80', '90'])
})

test('the only member of a view is spared', () => {
  const nodes = ringOf(2)
  nodes[0]!.views![0]!.members.pop()
  expect(victims(nodes, 2)).not.toContain('10')
})
