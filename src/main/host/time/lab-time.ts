/** Lab time: a clock that reads the same in all threads of a process. */
import { performance } from 'node:perf_hooks'
import type { HostOptions } from '../protocol/connection'

/** How often to sample both clocks. The tightest sample wins, because the thread may be preempted between two reads. */
const READINGS = 8

/** The machine's monotonic clock, in ms. */
function tick(): number {
  return Number(process.hrtime.bigint()) / 1e6
}

/** How far the machine's clock is ahead of this thread's, in ms. */
function ahead(): number {
  let [least, found] = [Infinity, 0]
  for (let i = 0; i < READINGS; i++) {
    const before = performance.now()
    const now = tick()
    const tookMs = performance.now() - before
    if (tookMs >= least) continue
    least = tookMs
    found = now - before - tookMs / 2
  }
  return found
}

/** The current wall time and monotonic time, which become a new lab's time zero. */
export function labStart(): Required<Pick<HostOptions, 'startedAt' | 'startedTick'>> {
  const now = performance.now()
  return { startedAt: performance.timeOrigin + now, startedTick: ahead() + now }
}

/**
 * Returns a lab's clock, in ms. Each thread knows its own time origin to tens of microseconds at best, which is enough
 * to make a call end before it begins. With `startedTick`, all threads agree.
 */
export function labTime({ startedAt, startedTick }: Pick<HostOptions, 'startedAt' | 'startedTick'>): () => number {
  const zeroMs = startedTick === undefined ? startedAt - performance.timeOrigin : startedTick - ahead()
  return () => performance.now() - zeroMs
}
