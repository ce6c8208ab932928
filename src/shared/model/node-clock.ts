/** Converts lab time to the nodes' clock, which slow motion leaves behind. Durations about the ring use it. Pure. */
import { firstAbove } from '../ring/ids'
import type { Batch } from './schemas/stream'
import type { ClockView, LabState } from './types'

export type NodeClock = Pick<LabState, 'clock' | 'clockLag'>
type Lags = NonNullable<LabState['clockLag']>

/** Beyond this number, the reading that its neighbours predict best is dropped. */
const MAX_READINGS = 128

/** How far the nodes' clock was behind at a lab time. */
function lagAt({ clock, clockLag = [] }: NodeClock, atMs: number): number {
  const next = firstAbove(clockLag, atMs, (reading) => reading.atMs)
  const [before, after] = [clockLag[next - 1], clockLag[next]]
  if (before === undefined) return after?.lagMs ?? 0
  const rate =
    after === undefined ? 1 - (clock.slow?.speed ?? 1) : (after.lagMs - before.lagMs) / (after.atMs - before.atMs)
  return before.lagMs + (atMs - before.atMs) * rate
}

/** The time between two lab times on the nodes' clock; never negative. */
export const nodeMsBetween = (clock: NodeClock, fromMs: number, toMs: number): number =>
  Math.max(0, toMs - lagAt(clock, toMs) - (fromMs - lagAt(clock, fromMs)))

/** The readings after a batch at `atMs` has set the clock. */
export function lagsAfter(before: NodeClock, clock: ClockView, atMs: number): Pick<LabState, 'clockLag'> {
  const clockLag = readingsAfter(before, clock, atMs)
  return clockLag === undefined ? {} : { clockLag: thinned(clockLag) }
}

/** The clock after these batches. Unlike a state, it drops no reading, so it is exact for all of their span. */
export function clockAfter(before: NodeClock, batches: readonly Batch[]): NodeClock {
  return batches.reduce(
    (last, { clock, atMs }) =>
      clock === undefined ? last : { clock, clockLag: readingsAfter(last, clock, atMs) ?? last.clockLag },
    before
  )
}

function readingsAfter(before: NodeClock, { slow }: ClockView, atMs: number): Lags | undefined {
  const { clock, clockLag = [] } = before
  if (slow === undefined)
    return clock.slow === undefined ? undefined : [...clockLag, { atMs, lagMs: lagAt(before, atMs) }]
  const isSameRun = clock.slow?.sinceMs === slow.sinceMs
  const from = isSameRun ? (clock.slow ?? slow) : { atMs: slow.sinceMs, slowMs: 0 }
  const first = { atMs: from.atMs, lagMs: lagAt(before, from.atMs) }
  const reading = { atMs: slow.atMs, lagMs: first.lagMs + (slow.atMs - from.atMs) - (slow.slowMs - from.slowMs) }
  const earlier = [...clockLag, ...(isSameRun ? [] : [first])].filter((one) => one.atMs < reading.atMs)
  return [...earlier, reading]
}

function thinned(lags: Lags): Lags {
  if (lags.length <= MAX_READINGS) return lags
  const errors = lags.map(({ atMs, lagMs }, i) => {
    const [before, after] = [lags[i - 1], lags[i + 1]]
    if (before === undefined || after === undefined) return Infinity
    const share = (atMs - before.atMs) / (after.atMs - before.atMs || 1)
    return Math.abs(before.lagMs + share * (after.lagMs - before.lagMs) - lagMs)
  })
  const least = errors.indexOf(Math.min(...errors))
  return thinned(lags.filter((_, i) => i !== least))
}
