import { expect, test } from 'vitest'
import { withoutReplacedClaims } from '../../../shared/model/claims'
import type { NodeView } from '../../../shared/model/types'
import { nodeView } from '../../test/node-view'
import { EMPTY_LAB, type LabView } from './lab-view'
import { keysWithoutQuorum, ownerOfKey, roleOfCopy } from './ownership'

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

test.each<[string, Record<string, string>, string[]]>([
  ['a node has joined within a replaced claim', { 20: '90', 30: '90', 50: '20', 90: '50' }, ['20', '50', '90']],
  ['the new node covers an older claim', { 10: '90', 20: '90', 30: '90', 50: '20', 90: '50' }, ['20', '50', '90']],
  ['two nodes have joined within it', { 10: '90', 20: '10', 30: '90', 50: '20', 90: '50' }, ['10', '20', '50', '90']],
  ['two claims cover each other', { 10: '20', 50: '60' }, []]
])('the owners in a file do not depend on the order of its nodes when %s', (_, starts, expected) => {
  const nodes = Object.entries(starts).map(([id, start]) => owner(id, start, [], 1, { views: undefined }))
  const rotations = nodes.map((_node, i) => [...nodes.slice(i), ...nodes.slice(0, i)])
  for (const order of [...rotations, ...rotations.map((rotation) => rotation.toReversed())]) {
    const owners = withoutReplacedClaims(order).filter(({ keys }) => keys > 0)
    expect(owners.map(({ id }) => id).sort()).toEqual(expected)
  }
})

test.each([
  ['hung', '90', [0, 10, 0, 10, 10]],
  ['crashed', null, [0, 0, 0, 10, 10]]
] as const)(
  'in a file, an old claim stays replaced when the node that took over is %s',
  (state, servedFrom, expected) => {
    const inFile = (id: string, start: string) => owner(id, start, [], 1, { views: undefined })
    const failed = { ...inFile('20', '90'), state, servedFrom, keys: servedFrom === null ? 0 : 10 }
    const nodes = [inFile('10', '90'), failed, inFile('30', '90'), inFile('50', '20'), inFile('90', '50')]
    expect(owned(nodes)).toEqual(expected)
  }
)

test('keys lose their quorum where most of their replicas are silent, including nodes that already hang', () => {
  expect(keysWithoutQuorum(RING, new Set(['20']))).toBe(0)
  expect(keysWithoutQuorum(RING, new Set(['20', '30']))).toBe(20)
  expect(keysWithoutQuorum(RING.with(2, owner('30', '20', ['40', '10'], 1, { state: 'hung' })), new Set(['20']))).toBe(
    20
  )
})

test('a node that has lost one of its two ranges owns only the keys of the other', () => {
  const both = owner('20', '10', ['30', '40'], 1, { keys: 20, servedFrom: '40' })
  both.views?.push(...(RING[0]?.views ?? []))
  const nodes = [owner('10', '40', ['30', '40'], 2), both, ...RING.slice(2)]
  expect(withoutReplacedClaims(nodes, 40)[1]).toMatchObject({ keys: 10, copies: 30, servedFrom: '10' })
})

const labOf = (nodes: NodeView[]): LabView => ({
  ...EMPTY_LAB,
  nodes,
  byId: new Map(nodes.map((node) => [node.id, node])),
  settings: { ...EMPTY_LAB.settings, replicas: 3 }
})
const rangeless = (id: string, state: NodeView['state']): NodeView =>
  nodeView(id, { state, servedFrom: null, views: [] })

test.each<[string, NodeView[], string | null]>([
  ['a node joins', [...RING, rangeless('18', 'joining')], '20'],
  [
    'its leaving owner has handed it over',
    RING.with(1, rangeless('20', 'leaving')).with(2, owner('30', '10', ['40', '10'], 2)),
    '30'
  ],
  ['its owner has crashed', RING.with(1, rangeless('20', 'crashed')), null],
  ['its owner hangs', RING.with(1, owner('20', '10', ['30', '40'], 1, { state: 'hung' })), null]
])('a key has the same owner live and in a file when %s', (_, nodes, expected) => {
  expect(ownerOfKey(labOf(nodes), '15')).toBe(expected)
  expect(ownerOfKey(labOf(nodes.map((node) => ({ ...node, views: undefined }))), '15')).toBe(expected)
})

test('a coordinator without a majority is no working owner', () => {
  const nodes = RING.with(2, rangeless('30', 'crashed'))
  expect(ownerOfKey(labOf(nodes), '15')).toBe('20')
  expect(ownerOfKey(labOf(nodes.with(3, rangeless('40', 'crashed'))), '15')).toBeNull()
})

test('a copy outside the view is new if its node is due to hold the key, and otherwise spare', () => {
  const lab = labOf([...RING, rangeless('18', 'joining')])
  expect(['18', '20', '30', '10'].map((id) => roleOfCopy(lab, '15', id))).toEqual([
    'new copy',
    'owner',
    'replica',
    'spare copy'
  ])
})
