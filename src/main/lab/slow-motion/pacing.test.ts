import { expect, test } from 'vitest'
import { blankView } from '../../../shared/model/node-view'
import { beginPacing, type Effect, pacingAfter } from './pacing'

const IDS = ['1', '4', '7', 'a', 'd'].map((digit) => digit.padEnd(40, '0'))
const [A, B, C] = IDS as [string, string, string]
const around = (i: number) => IDS[(i + IDS.length) % IDS.length]!

const RING = IDS.map((id, i) => ({
  ...blankView({ id, address: '' }, 'running', 0),
  predecessor: around(i - 1),
  successors: [around(i + 1), around(i + 2)],
  servedFrom: around(i - 1)
}))
const CRASHED = { nodes: RING.map((node) => (node.id === B ? { ...node, state: 'crashed', servedFrom: null } : node)) }
const AT_REST = {
  nodes: RING,
  health: { level: 'ideal', behind: [] },
  settings: { successors: 2, stabilizeIntervalMs: 1000, bits: 160 },
  faults: [],
  flights: [],
  followed: [],
  commands: 0,
  programCommands: 0,
  hasBulkWork: false,
  hasScenario: false
}

const choose = (request = {}) => ({ type: 'choose', request })
const batch = (...events: object[]) => ({ type: 'batch', events })
const TICK = { type: 'tick' }
const WATCH = choose({ automatic: true, paced: true })
const CRASH = batch({ type: 'node-state', node: B, before: 'running', after: 'crashed' })
const KEYS = { type: 'keys', query: 1, keys: { start: A, end: B, total: 0, keys: [] } }
const NEW_PREDECESSOR = batch({ type: 'predecessor-changed', node: C, before: B, after: A, cause: 'notify' })

/** An effect in words. A clock is given as a multiple of the default speed, with the beat that it shows. */
function wordsOf(effect: Effect): string {
  if (effect.do === 'end-step') return `step ${effect.changed ? 'changed' : 'unchanged'}`
  if (effect.do !== 'set-clock') return effect.do
  const { paused, slow, brakes } = effect.request
  const pace = paused ? 'paused' : `x${Math.round(slow!.speed * 16)}`
  return [pace, slow!.narration?.beat.kind, brakes && 'brakes'].filter(Boolean).join(' ')
}

/** Each row is a lab time, an input, its effects, and how the lab differs from one at rest. */
const TABLE: Record<
  string,
  [
    atMs: number,
    input: { type: string; events?: object[]; [field: string]: unknown },
    effects: string,
    facts?: object
  ][]
> = {
  'an automatic run without an action ends after 2 s': [
    [0, choose({ automatic: true }), 'x1'],
    [100, TICK, ''],
    [200, TICK, 'x4'],
    [1900, TICK, ''],
    [2000, TICK, 'end']
  ],
  'a run that is paused or not automatic goes on': [
    [0, choose({ automatic: true, paused: true }), 'paused'],
    [9000, TICK, ''],
    [9000, choose({ automatic: false, paused: false, messageMs: 400 }), 'x2'],
    [99_000, TICK, '']
  ],
  'an automatic run waits for a command of the window, and then shows its result for 1 s': [
    [0, choose({ automatic: true }), 'x1'],
    [5000, TICK, '', { commands: 1 }],
    [5050, { type: 'command-ended' }, ''],
    [6000, TICK, 'x4'],
    [6050, TICK, 'end']
  ],
  'an automatic run yields to other work': [
    [0, choose({ automatic: true }), 'x1'],
    [10, TICK, 'end', { programCommands: 1 }],
    [10, TICK, 'end', { hasBulkWork: true }],
    [10, { type: 'client-call' }, 'end']
  ],
  'a run that is not automatic yields only to a scenario and to an obstacle': [
    [0, choose(), 'x1'],
    [10, TICK, '', { programCommands: 1, hasBulkWork: true }],
    [10, { type: 'client-call' }, 'x1'],
    [10, TICK, 'end', { hasScenario: true }],
    [10, batch({ type: 'error', text: 'host ended: out of memory', reasonCode: 'host-ended' }), 'end']
  ],
  'a step pauses at the next change': [
    [0, choose({ paused: true }), 'paused'],
    [10, { type: 'step' }, 'x1'],
    [20, NEW_PREDECESSOR, 'paused, step changed']
  ],
  'a step on an idle ring ends after the time of one message': [
    [0, choose({ paused: true }), 'paused'],
    [0, { type: 'step' }, 'x1'],
    [800, TICK, ''],
    [801, TICK, 'paused, step unchanged']
  ],
  'a pause and a breakpoint each end a step': [
    [0, choose(), 'x1'],
    [0, { type: 'step' }, 'x1'],
    [10, choose({ paused: true }), 'paused, step unchanged'],
    [10, { type: 'breakpoint', atMs: 10 }, ''],
    [20, { type: 'step' }, 'x1'],
    [30, { type: 'breakpoint', atMs: 25 }, 'paused, step unchanged']
  ],
  'a brake is released although the speed is the same, unless it is from an earlier run': [
    [0, choose(), 'x1'],
    [10, { type: 'brake', brake: { atMs: -5, slowMs: 0 } }, ''],
    [10, TICK, ''],
    [20, { type: 'brake', brake: { atMs: 15, slowMs: 1 } }, ''],
    [20, TICK, 'x1']
  ],
  'a crash stops the clock until its keys are listed and its caption is read': [
    [0, WATCH, 'x1'],
    [10, CRASH, 'list-keys, x0', CRASHED],
    [20, { ...KEYS, query: 7 }, '', CRASHED],
    [20, KEYS, 'x0 began', CRASHED],
    [1810, TICK, '', CRASHED],
    [1820, TICK, 'x6 began brakes', CRASHED],
    [2400, TICK, 'x16 began brakes', CRASHED],
    [3100, TICK, 'x0 stale', CRASHED]
  ],
  'a narration does not stop a clock that is not paced': [
    [0, choose(), 'x1'],
    [10, CRASH, 'list-keys', CRASHED],
    [20, KEYS, 'x1 began', CRASHED]
  ],
  'a repair without progress is given up, and its last caption is read': [
    [0, WATCH, 'x1'],
    [10, CRASH, 'list-keys, x0', CRASHED],
    [10, KEYS, 'x0 began', CRASHED],
    [2000, TICK, 'x0 stuck', { ...CRASHED, nodeMs: 60_000 }],
    [4900, TICK, '', { ...CRASHED, nodeMs: 60_000 }],
    [5000, TICK, 'end', { ...CRASHED, nodeMs: 60_000 }]
  ]
}

test.each(Object.entries(TABLE))('%s', (_, rows) => {
  let { state } = beginPacing({ ...AT_REST, nowMs: 0, nodeMs: 0 } as never)
  const effects = rows.map(([atMs, input, , facts]) => {
    const events = input.events?.map((event: object) => ({ ...event, atMs }))
    const whole = events === undefined ? input : { type: 'batch', batch: { events, nodes: [], atMs } }
    const before = structuredClone(state)
    const next = pacingAfter(state, whole as never, { ...AT_REST, nowMs: atMs, nodeMs: 0, ...facts } as never)
    expect(state, 'the earlier state').toEqual(before)
    state = next.state
    return next.effects.map(wordsOf).join(', ')
  })
  expect(effects).toEqual(rows.map(([, , expected]) => expected))
})
