import { afterEach, expect, test, vi } from 'vitest'
import { Backpressure } from './backpressure'

afterEach(() => vi.useRealTimers())

test('only readers that leave something unread time out, in whatever order the others read', () => {
  vi.useFakeTimers()
  const gone: number[] = []
  const readers = Array.from({ length: 6 }, (_, i) => new Backpressure(100, () => gone.push(i)))
  for (const reader of [...readers, ...readers.slice(4)]) reader.sent()
  for (const i of [0, 4, 2, 5, 5]) readers[i]?.taken()
  vi.advanceTimersByTime(200)
  expect(gone.sort((a, b) => a - b)).toEqual([1, 3, 4])
})
