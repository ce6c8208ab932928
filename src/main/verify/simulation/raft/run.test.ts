import { expect, test } from 'vitest'
import { runGroup } from './run'

test.each([
  [25_511, 'the only voter showed an entry as committed that a crash undid'],
  [63_560, 'the last voter was removed, and the learners could not elect a leader']
])('seed %i, in which %s', async (seed) => {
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
