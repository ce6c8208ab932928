/** The captions' store: narratives of recent events on the displayed ring, folded from live or past events. */
import { useEffect, useMemo } from 'react'
import { type Caption, captionOf } from '../../../shared/summary/caption'
import type { Recorded } from '../../../shared/model/events'
import { NO_NARRATIVES, type Narratives, narrativesAfter, type Narrative } from '../../../shared/summary/fold'
import { useIsRaftView } from '../window/use-raft-view'
import { pacer } from '../window/user-activity'
import { shownLab, useWindow, windowStore } from '../window/lab'
import { createStore, type IsEqual, useStore } from '../../ui/store'

interface NarrativeState {
  /** Identifies the ring and the moment. */
  source: string
  lastSeq: number
  narratives: Narratives
  /** The narrative that was the newest when the captions were cleared. */
  cleared?: Narrative | undefined
}

const NOTHING: NarrativeState = { source: '', lastSeq: 0, narratives: NO_NARRATIVES }
const store = createStore<NarrativeState>(NOTHING)

/** How many recent events to read when the ring changes. */
const MOST_EVENTS = 1_500

/** Keeps the narratives up to date. Call it from one component only, or events would count twice. */
export function useNarratives(): void {
  useEffect(() => pacer.subscribe(grow), [])
  const past = useWindow((state) => state.rewound?.lab ?? state.snapshot?.lab ?? null)
  useEffect(grow, [past])
}

/** Selects from the newest narrative, so that the caller renders only when its part changes. */
export function useNarrativeFact<T>(select: (narrative: Narrative | undefined) => T, isEqual?: IsEqual<T>): T {
  const isRaft = useIsRaftView()
  const selectNewest = ({ narratives: { all }, cleared }: NarrativeState): T => {
    // The other kinds describe Chord's repair.
    const newest = all.findLast((one) => !isRaft || one === cleared || one.kind === 'service' || one.kind === 'request')
    return select(newest === cleared ? undefined : newest)
  }
  return useStore(store, selectNewest, isEqual)
}

/** The newest narrative and its caption; null if nothing has happened yet. */
export function useLatestNarrative(): { narrative: Narrative; caption: Caption } | null {
  const narrative = useNarrativeFact((newest) => newest)
  return useMemo(() => (narrative === undefined ? null : { narrative, caption: captionOf(narrative) }), [narrative])
}

/** Hides the current caption until something happens or its narrative continues. */
export function clearCaptions(): void {
  grow()
  store.update((state) => ({ ...state, cleared: state.narratives.all.at(-1) }))
}

function grow(): void {
  const state = windowStore.get()
  const { events, startedAt } = shownLab(state)
  const source = `${state.snapshot?.fileName ?? ''} ${startedAt} ${state.rewound?.atMs ?? ''}`
  store.update((before) => {
    const base = before.source === source ? before : NOTHING
    const fresh = newerThan(events, base.lastSeq, base === before ? Infinity : MOST_EVENTS)
    if (fresh.length === 0 && base === before) return before
    return {
      ...base,
      source,
      lastSeq: Math.max(base.lastSeq, events.at(-1)?.seq ?? 0),
      narratives: narrativesAfter(base.narratives, fresh)
    }
  })
}

/** `events` must be in order. */
function newerThan(events: readonly Recorded[], seq: number, most: number): readonly Recorded[] {
  let from = events.length
  while (from > 0 && events.length - from < most && (events[from - 1]?.seq ?? 0) > seq) from--
  return events.slice(from)
}
