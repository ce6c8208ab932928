/** How far the clock of another machine is ahead of ours, from the times of questions and answers. */
import type { ClockOffset } from '../../../shared/api/responses'

/** One question: when it left and when its answer came, by our time of day, and the answer's own time between, ms. */
export interface ClockSample {
  sentMs: number
  theirMs: number
  gotMs: number
}

/** The estimate of the quickest question: the answer was given within its round trip. */
export function offsetOf(samples: readonly ClockSample[]): ClockOffset {
  const [best = { sentMs: 0, theirMs: 0, gotMs: 0 }] = [...samples].sort(
    (a, b) => a.gotMs - a.sentMs - (b.gotMs - b.sentMs)
  )
  const { sentMs, theirMs, gotMs } = best
  return { aheadMs: theirMs - (sentMs + gotMs) / 2, withinMs: (gotMs - sentMs) / 2 }
}

/** What times are to be corrected by: an estimate that could as well be none, or the one before, changes nothing. */
export function correctionOf({ aheadMs, withinMs }: ClockOffset, before: number): number {
  if (Math.abs(aheadMs - before) <= withinMs) return before
  return Math.abs(aheadMs) <= withinMs ? 0 : aheadMs
}
