import { expect, it } from 'vitest'
import { readScenario } from '../../scenario/read'
import { textOf } from '../../scenario/report'
import { playSimulated } from './scenario-run'
import { shrunk } from './scenario-shrink'

it('shrinks a failed scenario to the steps that reproduce the failure', async () => {
  const scenario = readScenario(`{
    "name": "Too many go",
    "nodes": 5,
    "steps": [
      { "put": { "a": "1" } },
      { "crash": "n1" },
      { "add": 1 },
      { "after": 300, "crash": "n2" },
      { "delete": ["a"] },
      { "expect": { "state": { "n2": "running" }, "withinMs": 200 } },
      { "put": { "b": "2" } }
    ]
  }`)
  const run = await shrunk(await playSimulated(scenario, 'too-many.jsonc'), scenario)
  expect(run).toMatchObject({ outcome: 'failed', enough: [4, 6] })
  expect(textOf([run]).at(-1)).toBe('       steps that reproduce it: 4, 6')
  const passed = { ...scenario, steps: scenario.steps.slice(0, 2) }
  const good = await playSimulated(passed, 'two.jsonc')
  expect(await shrunk(good, passed)).toBe(good)
})

it('lists every step up to one that also fails on its own', async () => {
  const crash = { crash: 'owner:a' }
  const steps = [{ put: { a: '1' } }, crash, { expect: { value: { a: '1' }, withinMs: 2000 } }, { add: 1 }]
  const scenario = readScenario(JSON.stringify({ name: 'One copy', nodes: 4, settings: { replicas: 1 }, steps }))
  const run = await shrunk(await playSimulated(scenario, 'one-copy.jsonc'), scenario)
  expect(run).toMatchObject({ outcome: 'failed', enough: [1, 2, 3] })
})
