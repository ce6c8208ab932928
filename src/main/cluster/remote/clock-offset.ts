/** Estimates the offset of another machine's clock from the timestamps of requests and replies. */
import type { ClockOffset } from '../../../shared/api/responses'

/** One probe: when it was sent and when the reply arrived, on our wall clock, and the peer's time in between. */
export interface ClockSample {
  sentMs: number
  theirMs: number
  gotMs: number
}

/** The estimate from the fastest probe. The peer read its clock within that round trip. */
export function offsetOf(samples: readonly ClockSample[]): ClockOffset {
  const [best = { sentMs: 0, theirMs: 0, gotMs: 0 }] = [...samples].sort(
    (a, b) => a.gotMs - a.sentMs - (b.gotMs - b.sentMs)
  )
  const { sentMs, theirMs, gotMs } = best
  return { aheadMs: theirMs - (sentMs + gotMs) / 2, withinMs: (gotMs - sentMs) / 2 }
}

/** The correction to apply to times. It stays as before, or becomes zero, if that is within the estimate's error. */
export function correctionOf({ aheadMs, withinMs }: ClockOffset, before: number): number {
  if (Math.abs(aheadMs - before) <= withinMs) return before
  return Math.abs(aheadMs) <= withinMs ? 0 : aheadMs
}
