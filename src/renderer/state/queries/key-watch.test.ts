import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { EMPTY_LAB } from '../model/lab-view'
import { windowStore } from '../window/lab'
import { initialWindow } from '../window/window-state'
import { KeyWatch } from './key-watch'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }))
afterEach(() => {
  vi.useRealTimers()
  windowStore.update(() => initialWindow())
})

const revise = (keyRevision: number): void =>
  windowStore.update((state) => ({ ...state, live: { ...state.live, keyRevision } }))

/** Watches a query whose result is the revision at the start of the read. */
function watchRevision(tookMs = 0) {
  const watch = new KeyWatch<string, number | undefined>()
  const read = vi.fn<() => Promise<number | undefined>>(async () => {
    const { keyRevision } = windowStore.get().live
    await new Promise((resolve) => setTimeout(resolve, tookMs))
    return keyRevision
  })
  return { read, stop: watch.watch('query', read), result: () => watch.latest.get()?.result }
}

test('changes that are not about keys cause no read', async () => {
  const { read, stop } = watchRevision()
  await vi.advanceTimersByTimeAsync(1000)
  windowStore.update((state) => ({ ...state, live: { ...state.live, atMs: 5000, seq: 9 } }))
  await vi.advanceTimersByTimeAsync(60_000)
  stop()
  expect(read).toHaveBeenCalledTimes(1)
})

test.each([
  { tookMs: 0, reads: 21 },
  { tookMs: 500, reads: 6 }
])(
  'constant changes cause $reads reads of $tookMs ms in 10 s, and the last is not missed',
  async ({ tookMs, reads }) => {
    const { read, stop, result } = watchRevision(tookMs)
    for (let revision = 1; revision <= 400; revision++) {
      revise(revision)
      await vi.advanceTimersByTimeAsync(25)
    }
    await vi.advanceTimersByTimeAsync(10_000)
    stop()
    expect([read.mock.calls.length, result()]).toEqual([reads, 400])
  }
)

test('a rewound window reads for each moment, and ignores the live ring', async () => {
  const rewind = (atMs: number): void =>
    windowStore.update((state) => ({
      ...state,
      rewound: { lab: EMPTY_LAB, atMs, detail: 'whole', rate: null, lanesToMs: 9000, jump: 1 }
    }))
  rewind(1000)
  const { read, stop } = watchRevision()
  await vi.advanceTimersByTimeAsync(1000)
  revise(1)
  await vi.advanceTimersByTimeAsync(1000)
  expect(read).toHaveBeenCalledTimes(1)
  rewind(2000)
  await vi.advanceTimersByTimeAsync(1000)
  stop()
  expect(read).toHaveBeenCalledTimes(2)
})

test('the reply to a query that is no longer watched is dropped', async () => {
  revise(1)
  const { stop, result } = watchRevision(500)
  await vi.advanceTimersByTimeAsync(100)
  stop()
  await vi.advanceTimersByTimeAsync(1000)
  expect(result()).toBeUndefined()
})
