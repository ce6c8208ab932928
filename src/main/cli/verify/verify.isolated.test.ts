import { expect, test, vi } from 'vitest'
import { ran } from '../test/testing'
import { checkGroup } from '../../model-check/raft/check'
import { NOTHING } from '../../model-check/raft/world'
import { verifyAll } from './verify-runs'

const run = (...argv: string[]) => ran('verify', ...argv)

test.each([
  [['--mutant', 'adopt-everything'], 'unknown mutant: adopt-everything'],
  [['--ids', '12'], '--ids is not a whole number from 3 to 6: 12'],
  [['--r', '5'], '--r is not a whole number from 1 to 4: 5'],
  [['-r', '9'], '--r is not a whole number from 1 to 4: 9'],
  [['--guard', 'none'], '--guard is not one of principals, window, invariant, joins: none'],
  [['--start', '0,0,1'], '--start names a node twice: 0,0,1'],
  [['--start', '0'], 'start has fewer than r + 1 nodes, which needs --guard joins: 0']
])('a bad option is named: %j', async (argv, message) => {
  expect(await run(...argv)).toEqual({ code: 2, out: '', err: `torus-lab: ${message}\n` })
})

test('an option that does not exist is named', async () => {
  const { code, err } = await run('--depth', '3')
  expect(code).toBe(2)
  expect(err).toContain('--depth')
})

test('a clean check prints its figures and exits with 0', async () => {
  const { code, out } = await run('--guard', 'window')
  expect(code).toBe(0)
  expect(out).toContain('184,136 states (as known)')
  expect(out).toContain('every state can reach Ideal')
})

test('a broken invariant exits with 1, an unreachable Ideal with 3, each with its schedule', async () => {
  const safety = await run('--mutant', 'pad-self', '--guard', 'window')
  expect(safety.code).toBe(1)
  expect(safety.out).toContain('stabilize 3 from dead 0')
  const liveness = await run('--mutant', 'ask-nobody', '--guard', 'window', '--json')
  expect(liveness.code).toBe(3)
  expect(JSON.parse(liveness.out)).toMatchObject([
    { outcome: 'liveness', mutant: 'ask-nobody', schedule: ['join 2@1'] }
  ])
})

test('a search that reaches its bound exits with 2, after the remaining searches', () => {
  const check = vi.fn<(budget: typeof NOTHING) => ReturnType<typeof checkGroup>>((budget) =>
    checkGroup({ budget, after: ['a stands'], maxStates: 10 })
  )
  const budgets = [
    { ...NOTHING, terms: 2, crashes: 1 },
    { ...NOTHING, terms: 2, late: 1 }
  ]
  expect(verifyAll({ budgets, check, of: 'a Raft group' }, false)).toBe(2)
  expect(check).toHaveBeenCalledTimes(2)
})
