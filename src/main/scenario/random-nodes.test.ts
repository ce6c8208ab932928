/** `{"random": k}` in the simulator and on mutants. */
import { expect, test } from 'vitest'
import { playSimulated } from '../cli/commands/scenario-run'
import { playAgainstMutants } from './mutants'
import { RandomNodes } from './random-nodes'
import { readScenario } from './read'

const scenario = (steps: object[], more = {}) => readScenario(JSON.stringify({ name: 'x', nodes: 8, steps, ...more }))

test('the seed chooses distinct live nodes, and more of them include the fewer', () => {
  const nodes = [...'0123456789'].map((id) => ({ id, state: id < '2' ? 'crashed' : 'running' }) as const)
  const chosen = (seed: number, random: number) => new RandomNodes(seed).choose({ crash: { random } }, 'crash', nodes)
  expect(chosen(1, 8).sort().join('')).toBe('23456789')
  expect(chosen(1, 5).slice(0, 2)).toEqual(chosen(1, 2))
  expect(new Set(Array.from({ length: 100 }, (_, seed) => chosen(seed, 1)[0])).size).toBe(8)
})

test('each action chooses among the nodes that it applies to', async () => {
  const steps = [
    { crash: { random: 2 }, hang: { random: 2 }, expect: { live: 4 } },
    { resume: { random: 2 }, restart: { random: 2 }, expect: { live: 8, ring: 'ideal' } },
    { leave: { random: 1 }, expect: { live: 7 } },
    { crash: { random: 3 }, hang: { random: 5 } }
  ]
  expect((await playSimulated(scenario(steps), 'x')).failures).toEqual(['step 4: too few nodes can hang: 4 of 5'])
})

test('mutants lose random nodes too', () => {
  const steps = [{ crash: { random: 1 } }, { restart: { random: 2 } }]
  expect(playAgainstMutants(scenario(steps, { mutants: { 'original-2001': 'D4' } })).failures).toEqual([
    'mutant original-2001: step 2: too few nodes can restart: 1 of 2'
  ])
})
