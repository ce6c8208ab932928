import { expect, test } from 'vitest'
import type { LevelFailure, ProgramState, ProgramStep } from '../../../shared/programs/level-result'
import type { Step } from '../../../shared/walkthrough/types'
import { nodeView } from '../../test/node-view'
import { failureSteps, WRONG_STEP } from './failure-steps'
import { spacedJson, stateRows } from './step-text'

const NODES = ['1000', '5000', '9000', 'd000'].map((id) => nodeView(id))

const state = (change: Partial<ProgramState> = {}): ProgramState => ({
  predecessor: 'd000',
  successors: ['5000'],
  fingers: [],
  keys: null,
  ...change
})

const NOTIFY: ProgramStep = {
  number: 214,
  atMs: 2100,
  trace: 7,
  node: '1000',
  received: { src: '9000', dest: '1000', type: 'notify', body: '{"type":"notify"}' },
  sent: [],
  before: state(),
  after: state({ predecessor: '9000' }),
  stderr: ''
}

const FAILURE: LevelFailure = {
  rule: 'dropped-predecessor',
  text: 'It dropped d000.',
  hint: '',
  step: NOTIFY,
  earlier: [],
  nodes: ['1000', 'd000', '9000'],
  pointer: { kind: 'predecessor', actual: '9000', expected: 'd000' }
}

const stepsOf = (change: Partial<LevelFailure> = {}): Step[] =>
  failureSteps({ ...FAILURE, ...change }, () => NODES, 9000)

function pictureOf(step: Step | undefined): string[] {
  const { columns = [], arrows = [] } = step?.scene.closeUp ?? {}
  const links = arrows.map(({ from, to, label }) => `${columns[from]?.node} > ${columns[to]?.node} ${label}`)
  return [columns.map(({ node }) => node).join(' '), ...links]
}

test('the wrong step shows the message, and the wrong pointer beside the correct one, in ring order across zero', () => {
  const [step, ...others] = stepsOf()
  expect(others).toEqual([])
  expect(step).toMatchObject({ id: WRONG_STEP, what: FAILURE.text })
  expect(pictureOf(step)).toEqual([
    '9000 d000 1000',
    '1000 > 9000 wrong predecessor',
    '1000 > d000 correct',
    '9000 > 1000 notify'
  ])
})

test('a pointer that the step did not leave behind is shown at the end of the run', () => {
  const [wrong, end] = stepsOf({ pointer: { kind: 'predecessor', actual: null, expected: 'd000' } })
  expect(pictureOf(wrong).join()).not.toContain('correct')
  expect(end).toMatchObject({ id: 'end', atMs: 9000 })
  expect(pictureOf(end)).toContain('1000 > d000 correct predecessor, not null')
})

test('a failure without a step or a node opens at the end of the run', () => {
  expect(stepsOf({ step: null, nodes: [] })).toMatchObject([{ id: WRONG_STEP, atMs: 9000, scene: { marked: [] } }])
})

test('an earlier step says what the node got and sent, and draws only nodes that exist', () => {
  const received = { src: 'lab', dest: '9000', type: 'tick', body: '{}' }
  const sent = ['<nobody>', '1000'].map((dest) => ({ src: '9000', dest, type: 'ping', body: '{}' }))
  const [first] = stepsOf({ earlier: [{ ...NOTIFY, node: '9000', received, sent, after: state() }] })
  expect(first?.what).toBe('9000 gets `tick` from the lab, and sends `ping` to <nobody> and 1 more.')
  expect(first?.scene.closeUp?.columns).toMatchObject([{ node: '9000', role: 'gets tick' }])
})

test('the state has the neighbours and the fingers that changed, and marks the wrong pointer', () => {
  const step = {
    ...NOTIFY,
    before: state({ fingers: ['5000', null] }),
    after: state({ predecessor: '9000', fingers: ['5000', '9000'] })
  }
  expect(stateRows(step, FAILURE.pointer)).toEqual([
    { name: 'predecessor', before: 'd000', after: '9000', expected: 'd000' },
    { name: 'successors', before: '5000', after: '5000' },
    { name: 'finger 1', before: 'null', after: '9000' }
  ])
  expect(stateRows({ ...NOTIFY, after: null }, FAILURE.pointer)[0]).toEqual({
    name: 'predecessor',
    before: 'd000',
    after: null
  })
})

test('spaces are added to JSON outside its strings, also if it is truncated', () => {
  expect(spacedJson(String.raw`{"key":"a:\",b","ids":[1,2],"value":"c,d:…`)).toBe(
    String.raw`{"key": "a:\",b", "ids": [1, 2], "value": "c,d:…`
  )
})
