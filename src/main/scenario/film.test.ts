import { expect, test } from 'vitest'
import { readScenario } from './read'
import { htmlOf } from './report'
import { playSimulated } from '../cli/commands/scenario-run'

test('a failed run has a film up to its failure, and the page shows it', async () => {
  const steps = [{ caption: 'It <crashes>.', crash: 'n1' }, { expect: { live: 3, withinMs: 500 } }]
  const scenario = readScenario(JSON.stringify({ name: 'x', nodes: ['2', '8', 'c'], settings: { bits: 4 }, steps }))
  const run = await playSimulated(scenario, 'x.jsonc')
  const frames = run.film?.frames ?? []
  expect(frames.length).toBeGreaterThan(2)
  const states = frames.map(({ nodes }) => nodes.map(({ state }) => state).join(' '))
  expect(states[0]).toBe('running running running')
  expect(states.at(-1)).toBe('running crashed running')
  // The last frame is taken when the expectation times out, not when the ring last changed.
  expect(frames.at(-1)).toMatchObject({ step: 2, condition: 'ring ideal · 2 live' })
  expect(frames.at(-1)!.atMs).toBeGreaterThanOrEqual(500)
  const page = htmlOf([run])
  expect(page.match(/failed here/g)).toHaveLength(1)
  expect(page).toContain('It &lt;crashes&gt;.')
  expect(page.match(/<svg /g)).toHaveLength(frames.length)
})

test('a passed run has no film', async () => {
  const scenario = readScenario(JSON.stringify({ name: 'x', nodes: 2, steps: [{ expect: { live: 2 } }] }))
  expect((await playSimulated(scenario, 'x.jsonc')).film).toBeUndefined()
})
