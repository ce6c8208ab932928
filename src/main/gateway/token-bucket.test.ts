import { expect, it } from 'vitest'
import { TokenBucket } from './token-bucket'

it('allows a burst, then the rate, and works off a debt', () => {
  let nowMs = 0
  const bucket = new TokenBucket({ perSecond: 10, burst: 2 }, () => nowMs)
  expect([bucket.take(), bucket.take(), bucket.take()]).toEqual([0, 0, 100])
  nowMs = 60_000
  expect([bucket.take(), bucket.take(), bucket.take()]).toEqual([0, 0, 100])
  bucket.charge(5)
  expect(bucket.waitMs).toBe(600)
})
