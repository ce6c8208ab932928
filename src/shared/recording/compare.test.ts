import { expect, test } from 'vitest'
import { type ComparedRecord, compareRecords } from './compare'
import type { LabState, NodeView } from '../model/types'
import { type FaultView, steadyDelay } from '../model/fault'

/** A recording made of states, by time since its start. */
function record(fromMs: number, states: [atMs: number, state: Partial<LabState>][]): ComparedRecord {
  const last = states.at(-1)?.[0] ?? 0
  const at = (atMs: number): LabState => {
    const [, state] = states.filter(([ms]) => ms <= atMs - fromMs).at(-1) ?? [0, {}]
    const clock = { rate: 1, paused: false }
    return {
      nodes: [],
      faults: [],
      keys: 0,
      clock,
      health: { level: 'ideal', lostKeys: 0 },
      ...state
    } as unknown as LabState
  }
  return { fromMs, toMs: fromMs + last, changesMs: states.map(([ms]) => fromMs + ms), at }
}

const node = (id: string, state: string, keys = 0): NodeView =>
  ({ id, state, keys, predecessor: id, successors: [], fingers: [], servedFrom: null }) as unknown as NodeView

test('identical recordings do not differ, whenever they began', () => {
  const states: [number, Partial<LabState>][] = [
    [0, { keys: 1 }],
    [50, { keys: 2 }]
  ]
  expect(compareRecords(record(10, states), record(900, states))).toEqual({
    firstMs: null,
    differences: [],
    comparedMs: 50,
    more: false
  })
})

test('a difference has both values, a start and an end', () => {
  const a = record(0, [
    [0, { nodes: [node('1', 'running'), node('2', 'running')] }],
    [100, { nodes: [node('1', 'running')] }]
  ])
  const b = record(0, [
    [0, { nodes: [node('1', 'running'), node('2', 'running')] }],
    [20, { nodes: [node('1', 'running', 7), node('2', 'crashed')] }],
    [60, { nodes: [node('1', 'running'), node('2', 'crashed')] }],
    [100, { nodes: [node('1', 'running')] }]
  ])
  const { firstMs, differences } = compareRecords(a, b)
  expect(firstMs).toBe(20)
  expect(differences).toEqual([
    { node: '1', field: 'keys', a: '0', b: '7', sinceMs: 20, untilMs: 60 },
    { node: '2', field: 'state', a: 'running', b: 'crashed', sinceMs: 20, untilMs: 100 }
  ])
})

test('a node that only one of them has differs, and so do settings', () => {
  const a = record(0, [[0, { nodes: [node('1', 'running')], settings: { bits: 8 } as LabState['settings'] }]])
  const b = record(0, [[0, { nodes: [], settings: { bits: 16 } as LabState['settings'] }]])
  expect(compareRecords(a, b).differences).toEqual([
    { node: null, field: 'settings', a: '{"bits":8}', b: '{"bits":16}', sinceMs: 0, untilMs: null },
    { node: '1', field: 'state', a: 'running', b: null, sinceMs: 0, untilMs: null }
  ])
})

test('recordings that differ only in slow motion compare as equal', () => {
  const slow = { messageMs: 800, automatic: false, sinceMs: 0, atMs: 0, slowMs: 0, speed: 0 }
  const watched = record(0, [[0, { clock: { rate: 1, paused: true, slow } }]])
  expect(compareRecords(watched, record(0, [[0, {}]])).differences).toEqual([])
})

test('the order of fields makes no difference', () => {
  const withSettings = (settings: LabState['settings']) => record(0, [[0, { settings }]])
  const a = withSettings({ bits: 160, successors: 8, stabilizeIntervalMs: 2000 })
  const b = withSettings({ stabilizeIntervalMs: 2000, successors: 8, bits: 160 })
  expect(compareRecords(a, b).differences).toEqual([])
  const c = withSettings({ stabilizeIntervalMs: 2000, successors: 4, bits: 160 })
  expect(compareRecords(a, c).differences).toMatchObject([{ field: 'settings' }])
})

test('faults differ by what they do, not by their ids, times, counters or order', () => {
  const delay = (ms: number, n: number): FaultView => ({
    ...{ fault: `f${n}`, group: `g${n}`, title: 'delay', what: steadyDelay(null, null, ms), state: 'on' },
    ...{ setAtMs: n, sinceMs: n, startsAtMs: null, endsAtMs: 100 * n, when: null, flap: null },
    touched: { messages: n, of: n }
  })
  const withFaults = (...faults: FaultView[]) => record(0, [[0, { faults }]])
  const first = withFaults(delay(20, 1), delay(50, 2))
  expect(compareRecords(first, withFaults(delay(50, 3), delay(20, 4))).differences).toEqual([])
  expect(compareRecords(first, withFaults(delay(20, 1), delay(60, 2))).differences).toMatchObject([{ field: 'faults' }])
})
