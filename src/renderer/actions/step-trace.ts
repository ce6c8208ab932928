/** Steps from trace to trace, as `[` and `]` step from event to event. */
import { sendRequest } from '../state/queries/session'
import { labNowMs, recordShown, sessionLab, shownLab, windowStore } from '../state/window/lab'
import { goToEvent } from './rewind'
import { nextTrace, type TraceEnd } from '../state/model/trace-list'

/** How far ahead to search for the next trace, ms. */
const AHEAD_MS = 10_000

/** Selects the previous (−1) or next (1) trace, and shows the lab at the moment when it ended. */
export async function stepTrace(steps: -1 | 1): Promise<void> {
  const state = windowStore.get()
  const { traffic, seq: shownSeq } = shownLab(state)
  const seq = traffic.findLast((event) => event.type === 'rpc' && event.trace === state.trace)?.seq ?? shownSeq
  const known = nextTrace(traffic, seq, steps) ?? (steps > 0 ? nextTrace(sessionLab(state).traffic, seq, 1) : undefined)
  const end = steps > 0 && state.rewound !== null ? ((await followingTrace(seq)) ?? known) : known
  if (end === undefined) return
  goToEvent(end)
  windowStore.update((before) => ({ ...before, trace: end.trace }))
}

/** The window keeps only the latest calls, so read those after the displayed moment from the recording. */
async function followingTrace(seq: number): Promise<TraceEnd | undefined> {
  const afterMs = shownLab(windowStore.get()).atMs
  const toMs = labNowMs() + AHEAD_MS
  const answer = await sendRequest('record.batches', { afterMs, toMs, limit: 100, ...recordShown() })
  const { traffic } = shownLab(windowStore.get())
  const events = answer.ok ? answer.value.batches.flatMap((batch) => batch.events) : []
  return nextTrace([...traffic, ...events], seq, 1)
}
