import { expect, it } from 'vitest'
import { blankView } from './node-view'
import { type Depth, isIdeal, isSettled } from './settled'
import type { HealthView, NodeView } from './types'

type Ring = Parameters<typeof isSettled>[0]

const IDS = ['10', '20', '30', '40', '50']
const DEPTHS: Depth[] = ['pointers', 'owners', 'replicas', 'all']
const NOT_BEHIND = { node: '10', stale: [], missing: [], predecessorWrong: false, fingersWrong: 0 }
const LONG_LIST = { level: 'healing', behind: [{ ...NOT_BEHIND, stale: ['99'] }] }

const viewOf = (members: string[], state = 'serving') =>
  [{ start: '00', end: members[0], epoch: 1, members: members.map((id) => ({ id, life: 'a' })), state }] as never

/** Nodes that form a ring of their own, with up to three copies of each range. */
const closed = (ids: string[]): NodeView[] =>
  ids.map((id, i) => {
    const [predecessor, following] = [ids.at(i - 1)!, [...ids.slice(i + 1), ...ids.slice(0, i)]]
    const pointers = { predecessor, successors: following, servedFrom: predecessor }
    return {
      ...blankView({ id, address: '' }, 'running', 0),
      ...pointers,
      views: viewOf([id, ...following].slice(0, 3))
    }
  })

function ring(changes: Record<string, Partial<NodeView>> = {}, health: object = {}, nodes = closed(IDS)): Ring {
  return {
    nodes: nodes.map((node) => ({ ...node, ...changes[node.id] })),
    health: { level: 'ideal', joining: 0, behind: [], predicates: [], ...health } as unknown as HealthView,
    settings: { replicas: 3 } as Ring['settings'],
    faults: []
  }
}

function partitioned(changes: Record<string, Partial<NodeView>> = {}): Ring {
  const sides = [IDS.slice(0, 3), IDS.slice(3)]
  return ring(changes, { ...LONG_LIST, sides: sides.map((nodes) => ({ nodes })) }, sides.flatMap(closed))
}

const withoutOwner = ring({ 20: { servedFrom: null } })
const dropping = [{ what: { kind: 'drop' } }] as unknown as Ring['faults']
const crowded = { predicates: [{ name: 'M1', level: 'healing' }] }

it.each<[string, Ring, ideal: boolean, settled: string]>([
  ['a ring at rest', ring(), true, 'pointers owners replicas all'],
  ['an empty ring', ring({}, { level: 'none' }, []), true, 'pointers owners replicas all'],
  ['a ring with a notice of lost keys', ring({}, { level: 'lost' }), true, 'pointers owners replicas all'],
  ['a joining node', ring({ 20: { state: 'joining' } }, { level: 'starting', joining: 1 }), false, ''],
  ['a leaving node', ring({ 20: { state: 'leaving' } }), true, ''],
  ['a wrong first successor', ring({ 10: { successors: ['30'] } }, LONG_LIST), false, ''],
  ['a dead node late in a successor list', ring({}, LONG_LIST), false, 'owners replicas'],
  ['a wrong finger', ring({}, { behind: [{ ...NOT_BEHIND, fingersWrong: 1 }] }), true, 'pointers owners replicas'],
  ['a range without an owner', withoutOwner, true, 'pointers'],
  ['the same behind a lossy link', { ...withoutOwner, faults: dropping }, true, 'pointers all'],
  [
    'a program, which reports no range',
    ring({ 20: { servedFrom: null, required: { successors: 1, fingers: false } } }),
    true,
    'pointers owners replicas all'
  ],
  ['a range with two of three copies', ring({ 20: { views: viewOf(['20', '30']) } }), true, 'pointers owners'],
  ['a dead member of a view', ring({ 20: { views: viewOf(['20', '30', '99']) } }), true, 'pointers owners'],
  [
    'a view that is changing',
    ring({ 20: { views: viewOf(['20', '30', '40'], 'changing') } }),
    true,
    'pointers owners replicas'
  ],
  ['two copies on one machine', ring({}, crowded), true, 'pointers owners replicas'],
  ['a partition into two rings', partitioned(), false, 'pointers owners replicas all'],
  ['a pointer across the partition', partitioned({ 30: { successors: ['40'] } }), false, ''],
  [
    'a majority that has not replaced a member across the partition',
    partitioned({ 20: { views: viewOf(['20', '30', '40']) } }),
    false,
    'pointers owners'
  ],
  [
    'a minority, which can neither serve nor replace its members',
    partitioned({ 50: { servedFrom: null, views: viewOf(['50', '10', '20'], 'unreachable') } }),
    false,
    'pointers owners replicas all'
  ]
])('judges %s', (_, state, ideal, settled) => {
  expect(isIdeal(state.health)).toBe(ideal)
  expect(DEPTHS.filter((depth) => isSettled(state, depth)).join(' ')).toBe(settled)
})

it('ignores the nodes that it is not asked about', () => {
  expect(isSettled(withoutOwner, 'replicas', ['30', '40'])).toBe(true)
  expect(isSettled(withoutOwner, 'replicas', ['20'])).toBe(false)
})
