import { expect, test } from 'vitest'
import { majorityOf, overlap, promise } from './consistency'

test('a majority is more than half', () => {
  expect([1, 2, 3, 4, 5, 8].map(majorityOf)).toEqual([1, 2, 2, 3, 3, 5])
})

test('the guarantee depends on whether read and write quorums overlap', () => {
  expect(overlap('two', 'two', 3)).toBe(true)
  expect(overlap('one', 'two', 3)).toBe(false)
  expect(overlap('one', 'eight', 3)).toBe(true)
  expect(overlap('quorum', 'quorum', 4)).toBe(true)
  expect(promise('two', 'two', 3)).toContain('W 2 + R 2 > 3: they overlap')
  expect(promise('one', 'two', 3)).toContain('W 1 + R 2 ≤ 3: they do not overlap')
  expect(promise('two', 'all', 3)).toContain('Stale reads and lost updates are possible')
  expect(promise('one', 'one', 3)).toContain('Stale reads and lost updates are possible')
  expect(promise('quorum', 'quorum', 3)).toContain('Fails if 2 of 3 copies')
  expect(promise('quorum', 'quorum', 5)).toContain('Fails if 3 of 5 copies')
  expect(promise('all', 'quorum', 3)).toContain('fails while one is unreachable')
})
