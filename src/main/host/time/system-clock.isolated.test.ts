import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { SystemClock } from './system-clock'

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'clearImmediate', 'performance', 'Date'] })
})
afterEach(() => {
  vi.useRealTimers()
})

describe('SystemClock', () => {
  test('runs a task after its delay, once', () => {
    const task = vi.fn<() => void>()
    new SystemClock().schedule(100, task)
    vi.advanceTimersByTime(99)
    expect(task).not.toHaveBeenCalled()
    vi.advanceTimersByTime(1000)
    expect(task).toHaveBeenCalledTimes(1)
  })

  test('runs a task without delay in the next tick, without a timer', () => {
    const task = vi.fn<() => void>()
    new SystemClock().schedule(0, task)
    expect(task).not.toHaveBeenCalled()
    vi.advanceTimersByTime(0)
    expect(task).toHaveBeenCalledTimes(1)
  })

  test('runs a deadline of 0 in the next tick, even while it is stopped', () => {
    const task = vi.fn<() => void>()
    const clock = new SystemClock()
    clock.setSlow(0, 0)
    clock.deadline(0, task)
    expect(task).not.toHaveBeenCalled()
    vi.advanceTimersByTime(0)
    expect(task).toHaveBeenCalledTimes(1)
  })

  test.each([
    [16, 2000, 1],
    [256, 2000, 4],
    [16, 10_000, 1]
  ])(
    'at rest, %i nodes with a period of %i ms wake up %i times per period, and keep that period',
    (nodes, periodMs, phases) => {
      const clock = new SystemClock()
      clock.rest = () => ({ periodMs, nodes })
      let wakeUps = 0
      let lastMs = -Infinity
      let rounds = 0
      const pause = (): void => {
        clock.schedule(periodMs * (0.8 + 0.4 * ((rounds++ * 0.618) % 1)), () => {
          // With fake timers, a turn of the event loop takes 1 ms.
          if (clock.now() - lastMs > 1) wakeUps++
          lastMs = clock.now()
          pause()
        })
      }
      for (let i = 0; i < nodes; i++) pause()
      vi.advanceTimersByTime(100 * periodMs)
      expect(wakeUps).toBeLessThanOrEqual(100 * phases + 1)
      expect(wakeUps).toBeGreaterThan(80 * phases)
      expect(Math.abs(rounds / nodes - 100.5)).toBeLessThan(1.5)
    }
  )

  test.each([
    ['at rest', { periodMs: 2000, nodes: 64 }, 8],
    ['once the rest has ended', null, 1]
  ])('a phase lets other work run between its tasks %s', (_, rest, perTurn) => {
    const clock = new SystemClock()
    clock.rest = () => ({ periodMs: 2000, nodes: 64 })
    const ran: number[] = []
    let ranBeforeOther = 0
    const cancels = Array.from({ length: 64 }, (_, i) =>
      clock.schedule(2000, () => {
        ran.push(i)
        if (i > 0) return
        cancels[63]!()
        setImmediate(() => (ranBeforeOther = ran.length))
      })
    )
    clock.rest = () => rest
    vi.runAllTimers()
    // The next turn was queued before the other work.
    expect(ranBeforeOther).toBe(2 * perTurn)
    expect(ran).toEqual([...Array(63).keys()])
  })

  test('forgets a cancelled task, and a second cancel does nothing', () => {
    const clock = new SystemClock()
    const task = vi.fn<() => void>()
    const other = vi.fn<() => void>()
    const cancel = clock.schedule(100, task)
    clock.schedule(100, other)
    cancel()
    cancel()
    clock.setRate(0.5, false)
    vi.advanceTimersByTime(1000)
    expect(task).not.toHaveBeenCalled()
    expect(other).toHaveBeenCalledTimes(1)
    cancel()
  })

  test('coalesces long deadlines: each fires once, never early, and not if cancelled', () => {
    const clock = new SystemClock()
    const ended: number[] = []
    const wait = (ms: number) => clock.deadline(ms, () => ended.push(performance.now()))
    const startMs = performance.now()
    const cancels = [2000, 2003, 2040, 2090].map(wait)
    const timers = vi.getTimerCount()
    expect(timers).toBeLessThanOrEqual(2)
    cancels[1]!()
    vi.advanceTimersByTime(1999)
    expect(ended).toEqual([])
    vi.advanceTimersByTime(300)
    expect(ended).toHaveLength(3)
    for (const [i, ms] of [2000, 2040, 2090].entries()) {
      expect(ended[i]! - startMs).toBeGreaterThanOrEqual(ms)
      expect(ended[i]! - startMs).toBeLessThanOrEqual(ms + 101)
    }
    expect(vi.getTimerCount()).toBe(0)
  })

  test('leaves no timer when all coalesced deadlines are cancelled', () => {
    const clock = new SystemClock()
    for (const cancel of [500, 501, 5000].map((ms) => clock.deadline(ms, () => undefined))) cancel()
    expect(vi.getTimerCount()).toBe(0)
  })

  test('stretches delays in slow motion, and counts no delay as a tick', () => {
    const clock = new SystemClock()
    clock.setRate(0.01, false)
    const delayed = vi.fn<() => void>()
    const immediate = vi.fn<() => void>()
    clock.schedule(10, delayed)
    clock.schedule(0, immediate)
    vi.advanceTimersByTime(99)
    expect(immediate).not.toHaveBeenCalled()
    vi.advanceTimersByTime(1)
    expect(immediate).toHaveBeenCalledTimes(1)
    vi.advanceTimersByTime(899)
    expect(delayed).not.toHaveBeenCalled()
    vi.advanceTimersByTime(1)
    expect(delayed).toHaveBeenCalledTimes(1)
  })

  test('applies a rate change only to the remainder of a delay', () => {
    const clock = new SystemClock()
    const task = vi.fn<() => void>()
    clock.schedule(100, task)
    vi.advanceTimersByTime(60)
    clock.setRate(0.1, false)
    vi.advanceTimersByTime(399)
    expect(task).not.toHaveBeenCalled()
    vi.advanceTimersByTime(1)
    expect(task).toHaveBeenCalledTimes(1)
  })

  test('holds everything while paused, and resumes where it stopped', () => {
    const clock = new SystemClock()
    const delayed = vi.fn<() => void>()
    const immediate = vi.fn<() => void>()
    const later = vi.fn<() => void>()
    clock.schedule(100, delayed)
    clock.schedule(0, immediate)
    vi.advanceTimersByTime(0)
    expect(immediate).toHaveBeenCalledTimes(1)
    vi.advanceTimersByTime(60)
    clock.schedule(0, immediate)
    clock.setRate(1, true)
    expect(clock.paused).toBe(true)
    clock.schedule(0, later)
    vi.advanceTimersByTime(10_000)
    expect(delayed).not.toHaveBeenCalled()
    expect(immediate).toHaveBeenCalledTimes(1)
    expect(later).not.toHaveBeenCalled()
    clock.setRate(1, false)
    vi.advanceTimersByTime(0)
    expect(immediate).toHaveBeenCalledTimes(2)
    expect(later).toHaveBeenCalledTimes(1)
    vi.advanceTimersByTime(39)
    expect(delayed).not.toHaveBeenCalled()
    vi.advanceTimersByTime(1)
    expect(delayed).toHaveBeenCalledTimes(1)
  })

  test('a task may be cancelled while paused', () => {
    const clock = new SystemClock()
    clock.setRate(1, true)
    const task = vi.fn<() => void>()
    clock.schedule(10, task)()
    clock.setRate(1, false)
    vi.advanceTimersByTime(100)
    expect(task).not.toHaveBeenCalled()
  })

  test('deadlines ignore rate and pause', () => {
    const clock = new SystemClock()
    clock.setRate(0.01, true)
    const task = vi.fn<() => void>()
    const cancelled = vi.fn<() => void>()
    clock.deadline(100, task)
    clock.deadline(100, cancelled)()
    clock.deadline(Infinity, cancelled)
    vi.advanceTimersByTime(99)
    expect(task).not.toHaveBeenCalled()
    vi.advanceTimersByTime(1)
    expect(task).toHaveBeenCalledTimes(1)
    expect(cancelled).not.toHaveBeenCalled()
  })

  test.each([0, -1, 1.5, Number.NaN])('refuses the rate %d and keeps its own', (rate) => {
    const clock = new SystemClock()
    expect(() => clock.setRate(rate, true)).toThrow(`clock rate not in 0..1: ${rate}`)
    expect([clock.rate, clock.paused]).toEqual([1, false])
  })
})
