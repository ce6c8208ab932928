import { expect, onTestFinished, test, vi } from 'vitest'
import { endRun } from './ending'

/** Ends a run on a ring that settles, and answers, only after `restMs`. */
async function endAfter(restMs: number) {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const startMs = performance.now()
  const isAtRest = (): boolean => performance.now() >= startMs + restMs
  const model = { state: () => ({ health: { joining: isAtRest() ? 0 : 1, behind: [] }, transfers: [] }) }
  let reads = 0
  const clients = {
    keys: new Map([['k', { history: [], failingSinceMs: null, awayMs: 0 }]]),
    read: () => Promise.resolve(isAtRest() ? null : `timeout ${++reads}`),
    stop: () => Promise.resolve()
  }
  const notices: string[] = []
  const ending = endRun({ model } as never, clients, startMs, (notice) => notices.push(notice))
  await vi.advanceTimersByTimeAsync(20 * 60_000)
  return { ...(await ending), notices, reads }
}

test('a ring that settles in time is read at once', async () => {
  expect(await endAfter(1000)).toMatchObject({ rest: { missing: null }, lateRest: null, notices: [] })
})

test('the final reads wait for a ring that settles late', async () => {
  expect(await endAfter(200_000)).toMatchObject({
    rest: { missing: '0 nodes behind, 1 joining, 0 ranges in transfer' },
    lateRest: { tookMs: 200_000, missing: null },
    keys: [{ end: 'right' }],
    notices: [expect.stringContaining('15 minutes')]
  })
})

test('a key that never answers keeps its last error', async () => {
  const { keys, reads } = await endAfter(Number.POSITIVE_INFINITY)
  expect(reads).toBeGreaterThan(1)
  expect(keys).toMatchObject([{ end: 'unanswered', lastError: `timeout ${reads}` }])
})
