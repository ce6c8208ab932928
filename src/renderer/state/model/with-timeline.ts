/** Completes the window's history with the lab's timeline, after a reload, a gap in the stream or the opening of a file. */
import type { SecondSample, Timeline } from '../../../shared/recording/types'
import { joinedWrites } from '../../../shared/recording/writes'
import { MAX_LOGGED_EVENTS } from '../../../shared/ring/limits'
import { backfilled, idleSecond, type LabView, MAX_RATES, MAX_SECONDS, RATE_BUCKET_MS, withMarks } from './lab-view'

/** Merges in the lab's timeline. Its last `logged` events are consecutive; the others are older marks. Pure. */
export function withTimeline(before: LabView, timeline: Timeline, logged = MAX_LOGGED_EVENTS): LabView {
  const { events, lags, writes } = timeline
  const view = withMarks(backfilled(before, events.slice(-logged)), events)
  return {
    ...view,
    ...withSeconds(view, timeline.seconds),
    lags: [...byTime([...lags, ...view.lags]).values()].sort(inTimeOrder).slice(-MAX_SECONDS),
    // Both may have counted the same writes.
    writes: joinedWrites(writes, view.writes, Math.max),
    timelineReads: view.timelineReads + 1
  }
}

const byTime = <T extends { atMs: number }>(all: readonly T[]) => new Map(all.map((one) => [one.atMs, one]))
const inTimeOrder = (a: { atMs: number }, b: { atMs: number }): number => a.atMs - b.atMs

function withSeconds(
  view: LabView,
  recorded: readonly SecondSample[]
): Pick<LabView, 'seconds' | 'secondOpen' | 'rates'> {
  const { secondOpen: open } = view
  const [ours, labs] = [byTime([...view.seconds, open]), byTime(recorded)]
  const firstMs = Math.min(recorded[0]?.atMs ?? Infinity, view.seconds[0]?.atMs ?? open.atMs)
  const rates = byTime(view.rates)
  const seconds: SecondSample[] = []
  // The lab omits idle seconds.
  for (let atMs = Math.max(firstMs, open.atMs - MAX_SECONDS * 1000); atMs <= open.atMs; atMs += 1000) {
    const counted = ours.get(atMs) ?? idleSecond(atMs)
    const second = fuller(counted, labs.get(atMs) ?? counted)
    seconds.push(second)
    if (ours.has(atMs) && second.rpcs === counted.rpcs) continue
    for (let at = atMs; at < Math.min(atMs + 1000, view.rateOpen.atMs); at += RATE_BUCKET_MS)
      rates.set(at, { atMs: at, rpcs: (second.rpcs * RATE_BUCKET_MS) / 1000 })
  }
  const last = seconds.pop() ?? open
  // If the lab is a second ahead, the batches that it has counted have yet to arrive.
  const isLabAhead = (recorded.at(-1)?.atMs ?? 0) > open.atMs
  return {
    seconds,
    secondOpen: isLabAhead ? open : last,
    rates: [...rates.values()].sort(inTimeOrder).slice(-MAX_RATES)
  }
}

/** Both have counted the same batches, and either may lack some. */
const fuller = (a: SecondSample, b: SecondSample): SecondSample => ({
  atMs: a.atMs,
  rpcs: Math.max(a.rpcs, b.rpcs),
  requests: Math.max(a.requests, b.requests),
  bytes: Math.max(a.bytes, b.bytes),
  dropped: Math.max(a.dropped, b.dropped)
})
