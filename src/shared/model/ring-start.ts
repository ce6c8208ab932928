/** The start of a ring. The log and the recording outlive a ring, and the next ring may have the same nodes and keys. */
import type { Recorded } from './events'
import type { RingStart } from './schemas/lab'

/** The start of a lab's first ring. */
export const FIRST_RING: RingStart = { afterSeq: 0, atMs: 0 }

/** Whether the event ends a ring's return from its data folder, if one is under way. */
export const endsReopening = (event: Recorded): boolean =>
  event.type === 'health-changed' && event.level !== 'none' && event.level !== 'starting'

/** Notes where a reopening begins or ends. Other events return the same object. */
export function withReopening(ring: RingStart, event: Recorded): RingStart {
  if (event.type === 'user' && event.action === 'lab.reopen') return { ...ring, reopening: { endSeq: null } }
  return ring.reopening?.endSeq === null && endsReopening(event) ? { ...ring, reopening: { endSeq: event.seq } } : ring
}

/** The events of a log that do not belong to an earlier ring. */
export const eventsOfRing = (log: readonly Recorded[], { afterSeq }: RingStart): readonly Recorded[] =>
  log.filter(({ seq }) => seq > afterSeq)
