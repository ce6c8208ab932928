import { expect, test } from 'vitest'
import { check } from '../../check'
import { MUTANTS } from '../../mutants/ring'

const caught = [...MUTANTS].filter(([, mutant]) => mutant.equivalent === undefined)
const equivalent = [...MUTANTS].filter(([, mutant]) => mutant.equivalent !== undefined)

test('there are at least 25 mutants', () => {
  expect(caught.length).toBeGreaterThanOrEqual(25)
})

test.each(caught)(
  '%s is caught',
  (_name, { rules }) => {
    const { outcome, schedule } = check({ ids: 5, r: 2, guard: 'window', rules })
    expect(['safety', 'liveness']).toContain(outcome)
    expect(schedule.length).toBeGreaterThan(0)
  },
  60_000
)

test.each(equivalent)(
  'the harmless mutant %s violates no invariant',
  (_name, { rules }) => {
    expect(check({ ids: 5, r: 2, guard: 'window', rules })).toMatchObject({ outcome: 'clean', stuck: 0 })
  },
  60_000
)

test('the guard of principals hides the loss of fault tolerance that the window guard shows', () => {
  const { rules } = MUTANTS.get('adopt-unasked')!
  expect(check({ ids: 5, r: 2, guard: 'window', rules }).broken[0]?.predicate).toBe('I1')
  expect(check({ ids: 5, r: 2, guard: 'principals', rules }).outcome).toBe('clean')
})
