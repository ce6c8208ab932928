/** Detects an overloaded host from sustained event-loop lag. Pure. */
import type { LagView } from '../../../shared/model/types'

/** A second counts as late if its maximum lag reaches `WORST_MS` or its median reaches `OFTEN_MS`. */
const WORST_MS = 250
const OFTEN_MS = 50
/** Older samples say nothing about the present, ms. */
const STALE_MS = 5_000
/** Hysteresis: this many consecutive seconds start or end an overload. */
const LASTING = 5

/** The lag to report during an overload; otherwise null. */
export function overloadMs(lags: readonly LagView[], nowMs: number): number | null {
  let isOn = false
  let row: LagView[] = []
  for (const lag of lags) {
    const isLate = lag.maxMs >= WORST_MS || lag.p50Ms >= OFTEN_MS
    row = isLate === isOn ? [] : [...row, lag]
    if (row.length < LASTING) continue
    isOn = !isOn
    row = []
  }
  const recent = lags.slice(-LASTING)
  const last = recent.at(-1)
  if (!isOn || last === undefined || nowMs - last.atMs >= STALE_MS) return null
  return Math.max(...recent.map((lag) => lag.maxMs))
}
