import { expect, test } from 'vitest'
import type { FaultView } from '../../../shared/model/fault'
import type { HeldView } from '../../../shared/model/held-messages'
import { readScenario } from '../../scenario/read'
import { ScenarioRecorder } from './scenario-recorder'
import { faultStep } from './scenario-steps'

const [A, B] = ['1'.repeat(40), '9'.repeat(40)]
const SETTINGS = { bits: 160, successors: 8, stabilizeIntervalMs: 2000 }

const cut = { kind: 'cut', from: A, to: B } as const
const view: FaultView = {
  ...{ fault: 'f1', group: 'g1', title: 'cut', what: cut, state: 'on', setAtMs: 0, sinceMs: 40 },
  ...{ startsAtMs: null, endsAtMs: 140, when: { ring: 'ideal' }, flap: null }
}
const held: HeldView = {
  ...{ held: 'h1', from: A, to: B, method: 'notify', isAnswer: false, trace: null, fields: {}, sinceMs: 0 },
  ...{ frozen: true, caughtBy: null, deliverAtMs: null }
}

test('commands on selected faults and messages are recorded as such, and read back as a scenario', () => {
  const recorder = new ScenarioRecorder(SETTINGS, [A, B])
  const seen = {
    faults: [view, { ...view, fault: 'f2', what: { ...cut, from: B, to: A } }],
    held: [held],
    clock: { rate: 1, paused: false }
  }
  const waits = { faults: [cut], when: { ring: 'ideal' as const } }
  expect(recorder.stepsOf('fault.set', waits, seen)).toEqual([])
  recorder.add([faultStep(view, 40)], { ms: 40 })
  recorder.add(recorder.stepsOf('held.decide', { held: ['h1'], decision: 'delay', ms: 30 }, seen), { ms: 50 })
  recorder.add(recorder.stepsOf('fault.clear', { faults: ['f1'] }, seen), { ms: 60 })
  recorder.add(recorder.stepsOf('fault.clear', {}, seen), { ms: 70 })
  const { steps } = readScenario(recorder.text())
  const which = { method: 'notify', from: A, to: B, answers: false, count: 1 }
  expect(steps.slice(0, -1)).toEqual([
    { at: 40, faults: [cut], forMs: 100 },
    { at: 50, held: { decision: 'delay', ms: 30, ...which } },
    { at: 60, clear: [cut] },
    { at: 70, clear: true }
  ])
})
