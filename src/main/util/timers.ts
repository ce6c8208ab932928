/** The source of time for hosts, links and the lab: real timers, or the virtual ones of sim/virtual-time.ts. */

type Cancel = () => void

export interface Timers {
  /** Monotonic time, in ms. */
  now(): number
  /** Unix time, in whole ms. */
  wall(): number
  /** Runs `task` after `delayMs`. */
  deadline(delayMs: number, task: () => void): Cancel
  /** Like `deadline`, but the timer does not keep the process alive. */
  background(delayMs: number, task: () => void): Cancel
  /** Runs `task` in the next tick of the event loop. Tasks run in the order of the calls. */
  soon(task: () => void): Cancel
}

export const REAL_TIME: Timers = {
  now: () => performance.now(),
  wall: () => Date.now(),
  deadline(delayMs, task) {
    const timer = setTimeout(task, delayMs)
    return () => clearTimeout(timer)
  },
  background(delayMs, task) {
    const timer = setTimeout(task, delayMs)
    // In a browser the timer is a number.
    if (typeof timer === 'object') timer.unref()
    return () => clearTimeout(timer)
  },
  soon(task) {
    const immediate = setImmediate(task)
    return () => clearImmediate(immediate)
  }
}

/** Resolves after `delayMs`, or in the next tick if that is not positive. */
export function sleep(timers: Timers, delayMs: number): Promise<void> {
  return new Promise((resolve) => (delayMs > 0 ? timers.deadline(delayMs, resolve) : timers.soon(resolve)))
}

/** Runs `task` every `periodMs`, on timers that `arm` creates. */
export function every(periodMs: number, task: () => void, arm: Timers['deadline']): Cancel {
  const run = (): void => {
    cancel = arm(periodMs, run)
    task()
  }
  let cancel = arm(periodMs, run)
  return () => cancel()
}
