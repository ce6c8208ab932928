/**
 * Finds the events with which rings began. The log and the recording outlive a ring, and the next ring may have the same
 * nodes and keys, so the histories of both are cut there.
 */
import { isReset } from './episodes'
import type { Recorded } from './events'

export interface RingStarts {
  /** The first event of each ring, oldest first. */
  readonly events: readonly Recorded[]
  /** The newest ring was opened from its data folder, and none of its nodes has stopped since. */
  readonly isReopened: boolean
}

export const NO_RING_STARTS: RingStarts = { events: [], isReopened: false }

const MAX_RINGS = 2000

/** Folds further events into the starts. */
export function ringStartsAfter(before: RingStarts, events: readonly Recorded[]): RingStarts {
  return events.reduce(withEvent, before)
}

function withEvent(starts: RingStarts, event: Recorded): RingStarts {
  if (event.type === 'node-state' && (event.after === 'left' || event.after === 'crashed'))
    return { ...starts, isReopened: false }
  if (event.type !== 'user' || !isReset(event)) return starts
  // A parked ring returns from its folder, and then a restore adds what the folder lacks. A restore that replaces a
  // ring stops its nodes first.
  if (starts.isReopened && event.action === 'snapshot.restore') return { ...starts, isReopened: false }
  return { events: [...starts.events, event].slice(-MAX_RINGS), isReopened: event.action === 'lab.reopen' }
}

/** The events of the newest ring in a log. If the log has dropped the ring's start, that is the whole log. */
export function eventsOfNewestRing(log: readonly Recorded[]): readonly Recorded[] {
  const start = ringStartsAfter(NO_RING_STARTS, log).events.at(-1)
  return start === undefined ? log : log.slice(log.indexOf(start))
}
