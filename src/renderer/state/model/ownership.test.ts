import { expect, test } from 'vitest'
import type { NodeView } from '../../../shared/model/types'
import { nodeView } from '../../test/node-view'
import { keysWithoutQuorum, withoutReplacedClaims } from './ownership'

/** A node that owns 10 keys in (start, id], which it replicates on `others`. */
const owner = (id: string, start: string, others: string[], epoch = 1, more: Partial<NodeView> = {}): NodeView => {
  const members = [id, ...others].map((member) => ({ id: member, life: '' }))
  const views = [{ start, end: id, epoch, members, state: 'serving' as const }]
  return nodeView(id, { state: 'running', keys: 10, copies: 20, servedFrom: start, views, ...more })
}

const RING = [
  owner('10', '40', ['20', '30']),
  owner('20', '10', ['30', '40']),
  owner('30', '20', ['40', '10']),
  owner('40', '30', ['10', '20'])
]
const owned = (nodes: readonly NodeView[]): number[] => withoutReplacedClaims(nodes).map(({ keys }) => keys)

test.each(['hung', 'running'] as const)(
  'a %s owner keeps its keys only until a newer view covers its range',
  (state) => {
    const silent = RING.with(3, owner('40', '30', ['10', '20'], 1, { state }))
    expect(owned(silent)).toEqual([10, 10, 10, 10])
    const replaced = silent.with(0, owner('10', '30', ['20', '30'], 2, { keys: 20 }))
    expect(owned(replaced)).toEqual([20, 10, 10, 0])
    expect(withoutReplacedClaims(replaced)[3]).toMatchObject({ copies: 30, servedFrom: null })
    expect(owned(replaced.map((node) => ({ ...node, views: undefined }))), 'a file has no views').toEqual([
      20, 10, 10, 0
    ])
  }
)

test('without replication, both sides of a partition own the keys that they hold', () => {
  const alone = (id: string): NodeView => nodeView(id, { state: 'running', keys: 5, servedFrom: id })
  expect(owned([alone('10'), alone('20')])).toEqual([5, 5])
})

test('keys lose their quorum where most of their replicas are silent, including nodes that already hang', () => {
  expect(keysWithoutQuorum(RING, new Set(['20']))).toBe(0)
  expect(keysWithoutQuorum(RING, new Set(['20', '30']))).toBe(20)
  expect(keysWithoutQuorum(RING.with(2, owner('30', '20', ['40', '10'], 1, { state: 'hung' })), new Set(['20']))).toBe(
    20
  )
})
