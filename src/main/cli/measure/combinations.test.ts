import { expect, test } from 'vitest'
import { readScenario } from '../../scenario/read'
import { combinationsOf, variedIn } from './combinations'

const SCENARIO = readScenario('{ "name": "x", "nodes": 8, "steps": [{ "hang": "n1" }, { "crash": { "random": 1 } }] }')
const combined = (...texts: string[]) => combinationsOf(SCENARIO, variedIn(SCENARIO, texts))

test('every combination is made, with the last field changing fastest', () => {
  const all = combined('settings.replicas=1,3', 'steps.1.crash.random=0, 2')
  expect(all.map(({ cells }) => cells.join())).toEqual(['1,0', '1,2', '3,0', '3,2'])
  expect(all[3]?.scenario).toMatchObject({ settings: { replicas: 3 }, steps: [{}, { crash: { random: 2 } }] })
})

test.each([
  ['steps.0.hang=40,n2', [{ hang: '40' }, { hang: 'n2' }]],
  ['steps.0.hang=["n1","n2"],{"random":2}', [{ hang: ['n1', 'n2'] }, { hang: { random: 2 } }]],
  ['steps.0.after=5', [{ after: 5 }]],
  ['steps.0.expect.ring=ideal', [{ expect: { ring: 'ideal' } }]]
])('%s sets values of the right type', (text, steps) => {
  expect(combined(text).map(({ scenario }) => scenario.steps[0])).toMatchObject(steps)
})

test.each([
  [['nodes'], '--vary is not PATH=VALUE,VALUE: nodes'],
  [['settings.copies=1'], 'with settings.copies=1: settings.copies: unknown field: "copies"'],
  [['settings.replicas=1,many'], /^with settings.replicas=many: settings.replicas: .*"many"$/],
  [['settings.replicas=1,'], /^with settings.replicas=: settings.replicas: /],
  [['steps.2.after=1'], '--vary: steps is a list, numbered from 0 to 1: steps.2.after'],
  [['steps.0.hang.random=1'], '--vary: steps.0.hang has no fields: steps.0.hang.random'],
  [
    ['steps.0.crash.random=1'],
    '--vary: steps.0 has no crash; paths count from 0, and it is in steps.1: steps.0.crash.random'
  ],
  [['steps.0.clear=true'], '--vary: steps.0 has no clear; add it to the file first: steps.0.clear'],
  [['steps.0.crsh=n1'], /unknown field: "crsh"/],
  [['steps.1.crash.randm=1'], /^with steps.1.crash.randm=1: .*randm/],
  [
    ['nodes=8,2', 'steps.1.crash.random=4'],
    "with nodes=2, steps.1.crash.random=4: steps.1.crash.random: more than the ring's 2 nodes: 4"
  ],
  [['nodes=4,4'], '--vary repeats a value: nodes=4,4'],
  [['settings={}', 'settings.bits=8'], '--vary sets a field twice: settings.bits'],
  [['nodes=[a]'], 'not JSON: [a]'],
  [['__proto__.x=1'], 'unknown field: "__proto__"']
])('%j is refused', (texts, message) => {
  expect(() => combined(...texts)).toThrow(message)
})
