import { expect, test } from 'vitest'
import type { LabEvent } from '../../../shared/model/events'
import type { NodeState } from '../../../shared/model/types'
import type { Update } from '../../../shared/model/schemas/stream'
import { Verdicts } from './false-suspicions'

const state = (node: string, after: NodeState): LabEvent => ({
  type: 'node-state',
  node,
  address: '127.0.0.1:1',
  before: null,
  after
})
const verdict = (node: string, peer: string, evidence: 'refused' | 'timeout' | 'told' = 'timeout'): LabEvent => ({
  type: 'peer-dead',
  node,
  peer,
  evidence
})
const pause = (node: string, phase: 'set' | 'began' | 'ended'): LabEvent => ({
  type: 'fault',
  phase,
  fault: 'f1',
  group: 'g1',
  title: 'paused',
  kind: 'pause',
  text: '',
  nodes: [node]
})

/** The counts after these events, each at its time in ms, over 20 calls. */
function counted(...events: [number, LabEvent][]) {
  const verdicts = new Verdicts()
  const recorded = events.map(([atMs, event], seq) => ({ ...event, atMs, seq }))
  verdicts.take({ kind: 'batch', events: recorded, rpcs: 20 } as unknown as Update)
  return verdicts.count()
}

test('suspecting a running node counts as a false suspicion', () => {
  expect(counted([0, state('b', 'running')], [9, verdict('a', 'b')])).toEqual({ calls: 20, wrong: 1, excused: 0 })
  expect(counted([9, verdict('a', 'b', 'refused')])).toMatchObject({ wrong: 1 })
  expect(counted([9, verdict('a', 'b', 'told')])).toMatchObject({ wrong: 0, excused: 0 })
})

test('suspecting a crashed node is not a false suspicion, until a while after it restarts', () => {
  const died: [number, LabEvent] = [10, state('b', 'crashed')]
  const back: [number, LabEvent] = [1000, state('b', 'joining')]
  expect(counted(died, [20, verdict('a', 'b')])).toMatchObject({ wrong: 0, excused: 0 })
  expect(counted(died, back, [2000, verdict('a', 'b')])).toMatchObject({ wrong: 0, excused: 0 })
  expect(counted(died, back, [9000, verdict('a', 'b')])).toMatchObject({ wrong: 1 })
})

test('suspicions of or by a paused node, and of a hung one, are excused', () => {
  const paused: [number, LabEvent][] = [
    [10, pause('b', 'set')],
    [10, pause('b', 'began')],
    [900, pause('b', 'ended')]
  ]
  expect(counted(...paused, [500, verdict('a', 'b')], [950, verdict('b', 'a')])).toMatchObject({ wrong: 0, excused: 2 })
  expect(counted(...paused, [9000, verdict('a', 'b')])).toMatchObject({ wrong: 1, excused: 0 })
  expect(counted([10, state('b', 'hung')], [500, verdict('a', 'b')])).toMatchObject({ wrong: 0, excused: 1 })
})
