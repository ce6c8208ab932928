import { expect, test } from 'vitest'
import { gapsOf } from './gaps'

const second = (atMs: number, dropped: number) => ({ atMs, dropped, rpcs: 0, requests: 0, bytes: 0 })

test('each gap has a reason: before the recording, reduced detail, or dropped events', () => {
  const spans = [
    { fromMs: 5000, toMs: 8000, detail: 'coarse' as const },
    { fromMs: 8000, toMs: 9000, detail: 'quiet' as const },
    { fromMs: 9000, toMs: 20_000, detail: 'whole' as const }
  ]
  const seconds = [second(8000, 9), second(10_000, 3), second(11_000, 4), second(12_000, 0), second(14_000, 1)]
  const gaps = gapsOf(spans, seconds)
  expect(gaps.map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual([
    [0, 5000],
    [5000, 8000],
    [8000, 9000],
    [10_000, 12_000],
    [14_000, 15_000]
  ])
  expect(gaps[0]?.reason).toContain('the recording starts at 00:05')
  expect(gaps[3]?.reason).toBe('7 events counted but not recorded')
})

test('a complete recording has no gaps', () => {
  expect(gapsOf([{ fromMs: 20, toMs: 9000, detail: 'whole' }], [second(0, 0)])).toEqual([])
  expect(gapsOf([], [])).toEqual([])
})
