/** The captions' store: summaries of recent events on the displayed ring, folded from live or past events. */
import { useEffect, useMemo } from 'react'
import { disksOf, type SummaryCaption, summaryCaption } from '../../../shared/summary/caption'
import type { Recorded } from '../../../shared/model/events'
import {
  NO_SUMMARIES,
  type Summaries,
  summariesAfter,
  summariesOfTail,
  type Summary
} from '../../../shared/summary/fold'
import { useIsRaftView } from '../window/use-raft-view'
import { pacer } from '../window/user-activity'
import { shallowEqual, shownLab, shownScene, useLab, useWindow, windowStore } from '../window/lab'
import { createStore, type IsEqual, useStore } from '../../ui/store'
import { leaderlessCaption } from '../../../shared/summary/leaderless'

interface SummaryState {
  /** Identifies the ring and the moment. */
  source: string
  lastSeq: number
  summaries: Summaries
  /** The summary that was the newest when the captions were cleared. */
  cleared?: Summary | undefined
}

const NOTHING: SummaryState = { source: '', lastSeq: 0, summaries: NO_SUMMARIES }
const store = createStore<SummaryState>(NOTHING)

/** Keeps the summaries up to date. Call it from one component only, or events would count twice. */
export function useSummaries(): void {
  useEffect(() => pacer.subscribe(grow), [])
  const past = useWindow((state) => state.rewound?.lab ?? state.snapshot?.lab ?? null)
  useEffect(grow, [past])
}

/** Selects from the newest summary, so that the caller renders only when its part changes. */
export function useSummaryFact<T>(select: (summary: Summary | undefined) => T, isEqual?: IsEqual<T>): T {
  const isRaft = useIsRaftView()
  const selectNewest = ({ summaries: { all }, cleared }: SummaryState): T => {
    // The other kinds describe Chord's repair.
    const newest = all.findLast((one) => !isRaft || one === cleared || one.kind === 'service' || one.kind === 'request')
    return select(newest === cleared ? undefined : newest)
  }
  return useStore(store, selectNewest, isEqual)
}

/** The newest summary and its caption; null if nothing has happened yet. */
export function useLatestSummary(): { summary: Summary; caption: SummaryCaption } | null {
  const summary = useSummaryFact((newest) => newest)
  const disks = useLab(disksOf, shallowEqual)
  return useMemo(
    () => (summary === undefined ? null : { summary, caption: summaryCaption(summary, disks) }),
    [summary, disks]
  )
}

/** In Raft's view, the caption of a group without a leader. It replaces that of `newest`. */
export function useLeaderlessCaption(newest: Summary | undefined): SummaryCaption | null {
  const isRaft = useIsRaftView()
  const all = useStore(store, ({ summaries }) => (isRaft ? summaries.all : null))
  const nodes = useLab((lab) => (isRaft ? lab.nodes : null))
  return useMemo(() => all && nodes && leaderlessCaption(all, newest, nodes), [all, newest, nodes])
}

/** Hides the current caption until something happens or its summary continues. */
export function clearCaptions(): void {
  grow()
  store.update((state) => ({ ...state, cleared: state.summaries.all.at(-1) }))
}

function grow(): void {
  const state = windowStore.get()
  const { events, ring, marks, timelineReads } = shownLab(state)
  // The window may have missed the start of a reopening, and the lab's timeline brings the events that it has missed.
  const source = `${shownScene(state)} ${ring.afterSeq} ${ring.reopening !== undefined} ${timelineReads}`
  store.update((before) => {
    const base = before.source === source ? before : NOTHING
    const isNew = base.lastSeq === 0
    const fresh = newerThan(events, isNew ? ring.afterSeq : base.lastSeq)
    if (fresh.length === 0 && base === before) return before
    return {
      ...base,
      source,
      lastSeq: fresh.at(-1)?.seq ?? 0,
      summaries: isNew ? summariesOfTail(fresh, ring, marks) : summariesAfter(base.summaries, fresh)
    }
  })
}

/** `events` must be in order. */
function newerThan(events: readonly Recorded[], seq: number): readonly Recorded[] {
  let from = events.length
  while (from > 0 && (events[from - 1]?.seq ?? 0) > seq) from--
  return events.slice(from)
}
