import { expect, test } from 'vitest'
import { checkViews } from '../../views/check'
import { UNHEARD_PROPOSAL, VIEW_MUTANTS, WRITE_IN_FLIGHT } from './view-table'

test.each([...VIEW_MUTANTS])(
  '%s is caught',
  (_name, { rules, world, after }) => {
    const { outcome, schedule } = checkViews({ budget: world, rules, ...(after && { after }), maxStates: 30_000 })
    expect(outcome).toBe('safety')
    expect(schedule.length).toBeGreaterThan(0)
  },
  120_000
)

test.each([
  [
    'two changes, a write and a lost answer',
    { changes: 2, writes: 1, crashes: 0, restarts: 0, losses: 1 },
    UNHEARD_PROPOSAL
  ],
  ['a change, a write and a crash', { changes: 1, writes: 1, crashes: 1, restarts: 0, losses: 0 }, WRITE_IN_FLIGHT]
])('%s lose nothing that was acknowledged or read', (_name, budget, after) => {
  expect(checkViews({ budget, after })).toMatchObject({ outcome: 'clean', broken: '' })
})
