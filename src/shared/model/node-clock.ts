/** Converts lab time to the nodes' clock, which slow motion leaves behind. Durations about the ring use it. Pure. */
import { firstAbove } from '../ring/ids'
import type { Recorded } from './events'
import type { Batch } from './schemas/stream'
import type { ClockView, LabState } from './types'

export type NodeClock = Pick<LabState, 'clock' | 'clockLag'>
type Lags = NonNullable<LabState['clockLag']>

/** Beyond this number, the reading that its neighbours predict best is dropped. */
const MAX_READINGS = 256
/** The newest readings always stay, so that recent calls are exact. A crash in slow motion adds about 50. */
const EXACT_READINGS = 128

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
  Math.max(0, nodeTimeAt(clock, toMs) - nodeTimeAt(clock, fromMs))

/** The times of a call. Those of the callee follow each other, and are null or absent if unknown. */
interface CallTimes {
  startedMs: number
  tookMs: number
  thereMs?: number | null
  queueMs?: number | null
  handlerMs?: number | null
}

/** The reading of the nodes' clock at a lab time. Only differences between readings have a meaning. */
export const nodeTimeAt = (clock: NodeClock, atMs: number): number => atMs - lagAt(clock, atMs)

/** A call with its start and its durations on the nodes' clock. Calls are stored in lab time. */
export function callOnNodeClock<C extends CallTimes>(clock: NodeClock, call: C): C {
  if (clock.clockLag === undefined) return call
  const { startedMs, tookMs } = call
  const times: CallTimes = {
    startedMs: nodeTimeAt(clock, startedMs),
    tookMs: nodeMsBetween(clock, startedMs, startedMs + tookMs)
  }
  let fromMs = startedMs
  for (const part of ['thereMs', 'queueMs', 'handlerMs'] as const) {
    const ms = call[part]
    if (typeof ms !== 'number') continue
    times[part] = nodeMsBetween(clock, fromMs, fromMs + ms)
    fromMs += ms
  }
  return { ...call, ...times }
}

/** An event to put into words. Only a call's event has a duration in lab time. */
export const eventOnNodeClock = (clock: NodeClock, event: Recorded): Recorded =>
  event.type === 'rpc' ? callOnNodeClock(clock, event) : event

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
  const from = isSameRun ? (clock.slow ?? slow) : { atMs: slow.sinceMs, slowMs: 0, speed: 0 }
  const first = { atMs: from.atMs, lagMs: lagAt(before, from.atMs) }
  const reading = { atMs: slow.atMs, lagMs: first.lagMs + (slow.atMs - from.atMs) - (slow.slowMs - from.slowMs) }
  // A host may have stopped the clock by itself, some time before the lab set it again.
  const ranMs = (slow.slowMs - from.slowMs) / from.speed
  const stop = { atMs: from.atMs + ranMs, lagMs: first.lagMs + ranMs * (1 - from.speed) }
  const stops = ranMs > 0 && stop.atMs < slow.atMs - 1 ? [stop] : []
  const earlier = [...clockLag, ...(isSameRun ? stops : [first])].filter((one) => one.atMs < reading.atMs)
  return [...earlier, reading]
}

function thinned(lags: Lags): Lags {
  if (lags.length <= MAX_READINGS) return lags
  const errors = lags.map(({ atMs, lagMs }, i) => {
    const [before, after] = [lags[i - 1], lags[i + 1]]
    if (before === undefined || after === undefined || i >= lags.length - EXACT_READINGS) return Infinity
    const share = (atMs - before.atMs) / (after.atMs - before.atMs || 1)
    return Math.abs(before.lagMs + share * (after.lagMs - before.lagMs) - lagMs)
  })
  const least = errors.indexOf(Math.min(...errors))
  return thinned(lags.filter((_, i) => i !== least))
}
