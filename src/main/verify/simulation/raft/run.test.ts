import { expect, test } from 'vitest'
import { runGroup } from './run'

test.each([
  [25_511, 'the only voter showed an entry as committed that a crash took back'],
  [63_560, 'the last voter was removed, and the learners could elect nobody']
])('seed %i, in which %s', async (seed) => {
  expect(await runGroup(seed)).toMatchObject({ failure: null })
})

test('whatever happens to a group, its clients see one registry, and it is well again afterwards', async () => {
  let answered = 0
  for (let seed = 1; seed <= 100; seed++) {
    const result = await runGroup(seed)
    expect(result).toMatchObject({ failure: null })
    answered += result.answered
  }
  expect(answered).toBeGreaterThan(2_500)
})
