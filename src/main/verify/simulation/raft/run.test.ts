import { expect, test } from 'vitest'
import { runGroup } from './run'

// These seeds failed once. The messages may have changed since, so they count only as random runs.
test.each([25_511, 63_560])('seed %i violates no invariant', async (seed) => {
  expect(await runGroup(seed)).toMatchObject({ failure: null })
})

test('a Raft group stays linearizable under any faults, and recovers afterwards', async () => {
  let answered = 0
  for (let seed = 1; seed <= 100; seed++) {
    const result = await runGroup(seed)
    expect(result).toMatchObject({ failure: null })
    answered += result.answered
  }
  expect(answered).toBeGreaterThan(2_500)
})
