/** From one tree of calls to the next, as `[` and `]` go from event to event. */
import { sendRequest } from '../state/session'
import { labNowMs, recordShown, sessionLab, shownLab, windowStore } from '../state/lab'
import { goToEvent } from '../state/rewind'
import { nextTrace, type TraceEnd } from './trace-list'

/** So much of what follows is looked at for the next tree, ms. */
const AHEAD_MS = 10_000

/** Shows the lab as it was when the tree before (−1) or after (1) the one that is shown had ended, and that tree. */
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

/** The window remembers the newest calls alone; the record has those that followed on the moment that is shown. */
async function followingTrace(seq: number): Promise<TraceEnd | undefined> {
  const afterMs = shownLab(windowStore.get()).atMs
  const toMs = labNowMs() + AHEAD_MS
  const answer = await sendRequest('record.batches', { afterMs, toMs, limit: 100, ...recordShown() })
  const { traffic } = shownLab(windowStore.get())
  const events = answer.ok ? answer.value.batches.flatMap((batch) => batch.events) : []
  return nextTrace([...traffic, ...events], seq, 1)
}
