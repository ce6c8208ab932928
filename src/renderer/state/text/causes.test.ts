import { expect, test } from 'vitest'
import type { LabEvent, Recorded } from '../../../shared/model/events'
import { causesOf, effectsOf } from './causes'

const [A, B, C] = ['a000', 'b07c', 'c6b2']

function logOf(...events: LabEvent[]): Recorded[] {
  return events.map((event, i) => ({ ...event, seq: i + 1, atMs: 100 * i }))
}

const crash = (node: string): LabEvent => ({
  type: 'node-state',
  node,
  address: '127.0.0.1:1',
  before: 'running',
  after: 'crashed'
})

test('a crash is traced back to the user, and forward to all its effects', () => {
  const log = logOf(
    { type: 'user', action: 'node.crash', text: 'crash b07c', nodes: [B] },
    crash(B),
    { type: 'keys-lost', node: B, cause: 'crashed', keys: 23, sample: ['k'] },
    { type: 'user', action: 'clock.set', text: 'pause', nodes: [] },
    { type: 'clock-changed', rate: 1, paused: true },
    { type: 'peer-dead', node: A, peer: B, evidence: 'refused' },
    { type: 'successors-changed', node: A, before: [B, C], after: [C], cause: 'dead' },
    { type: 'predecessor-changed', node: C, before: B, after: A, cause: 'notify' },
    { type: 'invariant-restored', name: 'L0', nodes: [], since: 0, cause: 8 }
  )
  const causes = causesOf(log)
  expect(Object.fromEntries(causes)).toEqual({ 2: 1, 3: 2, 5: 4, 6: 2, 7: 6, 8: 2, 9: 8 })
  expect(effectsOf(1, log, causes).map(({ seq }) => seq)).toEqual([2, 3, 6, 7, 8, 9])
  expect(effectsOf(6, log, causes).map(({ seq }) => seq)).toEqual([7])
  expect(effectsOf(5, log, causes)).toEqual([])
})

test('a join links the request, the state changes, the hand-off and the new range', () => {
  const transfer = { type: 'transfer', transfer: 't', cause: 'join', from: C, to: B, start: A, end: B } as const
  const figures = { total: 30, moved: 0, tookMs: 0 }
  const state = { type: 'node-state', node: B, address: '127.0.0.1:1' } as const
  const log = logOf(
    { type: 'user', action: 'node.add', text: 'add 1', nodes: [] },
    { ...state, before: null, after: 'starting' },
    { ...state, before: 'starting', after: 'joining' },
    { ...transfer, ...figures, phase: 'started' },
    { ...transfer, ...figures, phase: 'committed' },
    { type: 'served-changed', node: B, before: null, after: A, cause: 'join' },
    { ...state, before: 'joining', after: 'running' }
  )
  expect(Object.fromEntries(causesOf(log))).toEqual({ 2: 1, 3: 2, 4: 3, 5: 4, 6: 5, 7: 3 })
})

test('an unexplained event has no cause', () => {
  const log = logOf(crash(B), { type: 'node-error', node: A, text: 'x' })
  expect(causesOf(log).size).toBe(0)
})
