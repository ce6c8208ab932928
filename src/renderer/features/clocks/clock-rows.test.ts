import { expect, test } from 'vitest'
import type { FaultView } from '../../../shared/model/fault'
import { nodeView } from '../../test/node-view'
import { clockRows, clocksSummary, endOf, rangeOf, signed } from './clock-rows'

const fault = { what: { kind: 'clock', nodes: 'a', offsetMs: 90_000, driftPpm: 1000 }, state: 'on', sinceMs: 1000 }

test('a row has the offset of a clock and its error bound', () => {
  const time = { does: 'follow', nodes: ['b'], withinMs: 2, agoMs: 0, steeredMs: -90_001 } as const
  const nodes = [
    nodeView('a', { services: { time: { ...time, nodes: ['b'] } } }),
    nodeView('b'),
    nodeView('c', { state: 'left' })
  ]
  const rows = clockRows(nodes, [fault as unknown as FaultView], 2000)
  expect(rows).toEqual([
    { id: 'a', offMs: 0, sourceMs: 0, withinMs: 2 },
    { id: 'b', offMs: 0, sourceMs: 0, withinMs: null }
  ])
  expect(clockRows([nodeView('a')], [fault as unknown as FaultView], 2000)[0]?.offMs).toBe(90_001)
})

test('a clock whose source was forgotten stays inside its bound', () => {
  const time = { does: 'follow' as const, nodes: ['gone'], withinMs: 2, agoMs: 0, steeredMs: 9000 }
  const [row] = clockRows([nodeView('a', { services: { time } }), nodeView('b')], [], 2000)
  expect(row).toEqual({ id: 'a', offMs: 9000, sourceMs: 9000, withinMs: 2 })
})

test('one scale fits all clocks', () => {
  const row = (offMs: number, withinMs: number | null = null) => ({ id: '', offMs, sourceMs: 0, withinMs })
  expect(rangeOf([row(0.2)])).toBe(1)
  expect(rangeOf([row(-3), row(1, 14)])).toBe(20)
  expect(rangeOf([row(90_000)])).toBe(100_000)
  expect([signed(-1.44), signed(0), signed(90_000)]).toEqual(['−1.4 ms', '0.0 ms', '+90.0 s'])
  expect([endOf(-50), endOf(100_000)]).toEqual(['−50 ms', '+100 s'])
  expect(clocksSummary([row(-3), row(9.8)])).toBe('All within 12.8 ms')
})
