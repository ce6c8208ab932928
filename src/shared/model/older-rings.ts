/** Derives the start of a ring from events, for files that do not have it: plain snapshots, and recordings up to 0.9.0. */
import { isReset } from './episodes'
import type { Recorded } from './events'
import { FIRST_RING, withReopening } from './ring-start'
import type { RingStart } from './schemas/lab'
import type { Batch } from './schemas/stream'
import type { LabState } from './types'

export interface DerivedRing {
  readonly ring: RingStart
  /** The ring was opened from its data folder, and none of its nodes has stopped since. */
  readonly isReopened: boolean
}

/** The state of the derivation before any event. */
export const NOTHING_DERIVED: DerivedRing = { ring: FIRST_RING, isReopened: false }

/** Folds further events into the derivation. */
export const derivedAfter = (before: DerivedRing, events: readonly Recorded[]): DerivedRing =>
  events.reduce(withEvent, before)

function withEvent(before: DerivedRing, event: Recorded): DerivedRing {
  if (event.type === 'node-state' && (event.after === 'left' || event.after === 'crashed'))
    return { ...before, isReopened: false }
  if (event.type !== 'user' || !isReset(event)) return { ...before, ring: withReopening(before.ring, event) }
  // A parked ring returns from its folder, and then a restore adds what the folder lacks. A restore that replaces a
  // ring stops its nodes first.
  if (before.isReopened && event.action === 'snapshot.restore') return { ...before, isReopened: false }
  const ring = withReopening({ afterSeq: event.seq - 1, atMs: event.atMs }, event)
  return { ring, isReopened: event.action === 'lab.reopen' }
}

/** Adds the ring's start, in place, to a checkpoint that lacks it and to its batches. `before` covers earlier events. */
export function decodeOlderRing(checkpoint: Partial<LabState>, batches: readonly Batch[], before: DerivedRing): void {
  if (checkpoint.ring !== undefined) return
  checkpoint.ring = before.ring
  let last = before
  for (const batch of batches) {
    const next = derivedAfter(last, batch.events)
    if (next.ring !== last.ring) batch.ring = next.ring
    last = next
  }
}
