import { expect, test } from 'vitest'
import { SimClock } from '../sim/clock'
import { insist, withTimeout, pause } from './timers'

test('a pause ends on time, and a negative one immediately', async () => {
  const clock = new SimClock()
  const order: string[] = []
  void pause(clock, 20).then(() => order.push('20'))
  void pause(clock, -5).then(() => order.push('-5'))
  await clock.run(10)
  expect(order).toEqual(['-5'])
  await clock.run(10)
  expect(order).toEqual(['-5', '20'])
})

test('withTimeout passes on a timely result or error, and returns null otherwise', async () => {
  const clock = new SimClock()
  const { promise, resolve } = Promise.withResolvers<number>()
  const late = withTimeout(clock, promise, 50)
  const soon = withTimeout(clock, promise, 150)
  const ever = withTimeout(clock, promise, Number.POSITIVE_INFINITY)
  const failed = withTimeout(clock, Promise.reject(new Error('no way')), 50)
  await expect(failed).rejects.toThrow('no way')
  await clock.run(100)
  resolve(7)
  expect([await late, await soon, await ever]).toEqual([null, 7, 7])
})

test('on a slow link the last of ten attempts still has time for its reply', async () => {
  const clock = new SimClock()
  let attempts = 0
  const answer = insist(clock, 500, () => {
    const isLost = ++attempts < 10
    return pause(clock, 250).then(() => (isLost ? null : 'alive'))
  })
  await clock.run(1000)
  expect(await answer).toBe('alive')
})
