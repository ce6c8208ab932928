import { expect, test } from 'vitest'
import { type Fault, presetFaults } from '../../../shared/model/fault'
import type { NodeView } from '../../../shared/model/types'
import { sidesOf } from '../../../shared/model/sides'
import { writableArcs } from './partitions'

const RING = ['1', '3', '5', '7', '9', 'b', 'd']
const on = (whats: Fault[], flap: { onMs: number; offMs: number } | null = null) =>
  whats.map((what) => ({ state: 'on' as const, what, flap }))

test('two-way cuts partition the ring into sides, largest first', () => {
  const halves = presetFaults('split-brain', ['1', '5', '9'], ['3', '7', 'b', 'd'])
  expect(sidesOf(RING, on(halves))).toEqual([
    ['3', '7', 'b', 'd'],
    ['1', '5', '9']
  ])
  const more = [...halves, ...presetFaults('isolated', ['3'], null)]
  expect(sidesOf(RING, on(more))).toEqual([['1', '5', '9'], ['7', 'b', 'd'], ['3']])
  expect(sidesOf(RING, on([{ kind: 'cut', from: null, to: null }]))).toHaveLength(7)
})

test('a node reachable indirectly is on the same side; one-way cuts, flapping cuts and cuts of dead nodes do not partition', () => {
  expect(sidesOf(RING, on(presetFaults('split-brain', ['1'], ['3', '5'])))).toBeNull()
  expect(sidesOf(RING, on([{ kind: 'cut', from: ['1', '3'], to: null }]))).toBeNull()
  expect(sidesOf(RING, on(presetFaults('flapping', ['1'], null), { onMs: 1, offMs: 1 }))).toBeNull()
  expect(sidesOf(RING, on(presetFaults('isolated', ['2'], null)))).toBeNull()
  expect(sidesOf(RING, [{ state: 'waiting', what: { kind: 'cut', from: null, to: null }, flap: null }])).toBeNull()
})

const node = (id: string, facts: Partial<NodeView>) => [id, { id, successors: [], servedFrom: null, ...facts }] as const
const nodes = (...all: ReturnType<typeof node>[]) => new Map(all) as unknown as ReadonlyMap<string, NodeView>

test('with one copy, a partition side can write the arcs that its nodes serve', () => {
  const ring = nodes(
    node('1', { servedFrom: 'd', successors: ['3'] }),
    node('3', { servedFrom: '1', successors: ['5'] }),
    node('5', { servedFrom: '3', successors: ['7'] }),
    node('d', { servedFrom: '7', successors: ['1'] })
  )
  // One arc over id 0.
  expect(writableArcs(['1', '3', '5', 'd'], ring)).toEqual([{ after: '7', upTo: '5' }])
  expect(writableArcs(['5'], ring)).toEqual([{ after: '3', upTo: '5' }])
})

test('with replication, a side can write the arcs where it has a view’s majority, merged without overlap', () => {
  const view = (start: string, end: string, ...ids: string[]) =>
    ({ start, end, epoch: 1, members: ids.map((id) => ({ id, life: '' })), state: 'serving' }) as const
  const ring = nodes(
    node('3', { views: [view('1', '3', '3', '5', '7'), view('d', '1', '3', '7', '9')] }),
    node('5', { views: [view('1', '5', '5', '3', '7')] })
  )
  expect(writableArcs(['3', '5'], ring)).toEqual([{ after: '1', upTo: '5' }])
  expect(writableArcs(['3', '5', '7'], ring)).toEqual([{ after: 'd', upTo: '5' }])
  expect(writableArcs(['3'], nodes(node('3', { views: [view('3', '3', '3')] })))).toEqual([{ after: '0', upTo: '0' }])
})
