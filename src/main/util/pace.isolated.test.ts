import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Pacer, suspendPacing } from './pace'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** How long a pacer rests after a step of this length. */
async function restAfter(stepMs: number, pauses: boolean): Promise<number> {
  const pace = new Pacer({ pauses })
  vi.advanceTimersByTime(stepMs)
  const startMs = performance.now()
  const rested = pace.rest()
  await vi.runAllTimersAsync()
  await rested
  return performance.now() - startMs
}

test.each([
  [10, 0],
  [200, 400],
  [60_000, 1000]
])('a pacer with pauses follows a step of %i ms with a pause of %i ms', async (stepMs, pauseMs) => {
  expect(await restAfter(stepMs, true)).toBe(pauseMs)
})

test('a pacer does not pause by default, nor on virtual time', async () => {
  expect(await restAfter(200, false)).toBe(0)
  const resume = suspendPacing()
  expect(await restAfter(200, true).finally(resume)).toBe(0)
})
