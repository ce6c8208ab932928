/** What just happened, told of the ring that is shown: folded out of its events as they come, or out of those of a moment. */
import { useEffect, useMemo } from 'react'
import { type Caption, captionOf } from '../../shared/caption'
import type { Recorded } from '../../shared/events'
import { NO_NARRATIVES, type Narratives, narrativesAfter, type Narrative } from '../../shared/narrative'
import { pacer } from './user-activity'
import { shownLab, useWindow, windowStore } from './lab'
import { subscribeTraffic } from './traffic'
import { createStore, useStore } from './store'

interface NarrativeState {
  /** Which ring, and which moment of it. */
  source: string
  lastSeq: number
  narratives: Narratives
}

const NOTHING: NarrativeState = { source: '', lastSeq: 0, narratives: NO_NARRATIVES }
const told = createStore<NarrativeState>(NOTHING)

/** Of a ring that is met anew, so many of the newest events are read. */
const MOST_EVENTS = 1_500

/** Hears what happens, for all who tell of it: for one place of the window, or what comes would count twice. */
export function useNarratives(): void {
  useEffect(listen, [])
  const past = useWindow((state) => state.rewound?.lab ?? state.snapshot?.lab ?? null)
  useEffect(() => grow([]), [past])
}

/** The newest story, and its caption; null where nothing has happened yet. */
export function useLatestNarrative(): { narrative: Narrative; caption: Caption } | null {
  const story = useStore(told, ({ narratives: stories }) => stories.all.at(-1))
  return useMemo(() => (story === undefined ? null : { narrative: story, caption: captionOf(story) }), [story])
}

function listen(): () => void {
  // Copies that are written are traffic, which the log does not keep: they are heard on the way.
  const heard: Recorded[] = []
  const deafen = subscribeTraffic(({ events }) => {
    for (const event of events) if (event.type === 'record-written' && event.cause === 'copy') heard.push(event)
  })
  const leave = pacer.subscribe(() => grow(heard.splice(0)))
  return () => {
    leave()
    deafen()
  }
}

function grow(heard: readonly Recorded[]): void {
  const state = windowStore.get()
  const { events, startedAt } = shownLab(state)
  const source = `${state.snapshot?.fileName ?? ''} ${startedAt} ${state.rewound?.atMs ?? ''}`
  told.update((before) => {
    const base = before.source === source ? before : NOTHING
    const fresh = [...heard, ...newerThan(events, base.lastSeq)].sort((a, b) => a.seq - b.seq)
    if (fresh.length === 0 && base === before) return before
    return {
      source,
      lastSeq: Math.max(base.lastSeq, events.at(-1)?.seq ?? 0),
      narratives: narrativesAfter(base.narratives, fresh)
    }
  })
}

/** Events are in order. */
function newerThan(events: readonly Recorded[], seq: number): readonly Recorded[] {
  let from = events.length
  while (from > 0 && events.length - from < MOST_EVENTS && (events[from - 1]?.seq ?? 0) > seq) from--
  return events.slice(from)
}
