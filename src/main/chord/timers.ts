/** Sleeps, timeouts and retries on a node's clock. */
import type { Clock } from './ports'

type Timer = Pick<Clock, 'deadline'>

/** Resolves after `ms`, also while protocol time is paused. */
export function pause(clock: Timer, ms: number): Promise<void> {
  return new Promise((resolve) => clock.deadline(Math.max(0, ms), resolve))
}

/** The result of `awaited`, or null if it takes longer than `ms`. */
export function withTimeout<T>(clock: Timer, awaited: Promise<T>, ms: number): Promise<T | null> {
  if (ms === Number.POSITIVE_INFINITY) return awaited
  return new Promise((resolve, reject) => {
    const cancel = clock.deadline(Math.max(0, ms), () => resolve(null))
    awaited.then(resolve, reject)
    awaited.then(cancel, cancel)
  })
}

/** Attempts per `insist`: enough that some get through even if one message in five is lost. */
const TRIES = 10

/**
 * Starts overlapping attempts until one yields a reply; resolves to null if none does within `ms`. `send` resolves to
 * null when it times out.
 */
export function insist<T>(clock: Timer, ms: number, send: (leftMs: number) => Promise<T | null>): Promise<T | null> {
  return new Promise((resolve, reject) => {
    // Start all attempts in the first half of the time: on a slow link, a later one could not be answered.
    const pauseMs = ms / 2 / TRIES
    let isOver = false
    let cancel = (): void => {}
    const end = (settle: () => void): void => {
      isOver = true
      cancel()
      settle()
    }
    const attempt = (tries: number): void => {
      const leftMs = ms - tries * pauseMs
      const answered = send(leftMs).then((answer) => {
        if (!isOver && answer !== null) end(() => resolve(answer))
      })
      answered.catch((cause: Error) => {
        if (!isOver) end(() => reject(cause))
      })
      if (tries + 1 < TRIES) cancel = clock.deadline(pauseMs, () => attempt(tries + 1))
      else cancel = clock.deadline(leftMs, () => end(() => resolve(null)))
    }
    attempt(0)
  })
}

/**
 * Runs work that no caller awaits. If it fails, the exception is thrown again from a timer of the node's clock, so that
 * the host can see which node it came from. An unhandled rejection would not show that.
 */
export function detach(clock: Timer, work: Promise<unknown>): void {
  work.catch((cause: unknown) =>
    clock.deadline(0, () => {
      throw cause
    })
  )
}
