/** Chooses the events that a file of limited size keeps. */
import { type LabEvent, type Recorded, TRAFFIC_TYPES } from '../../shared/model/events'

/** What the user did, and what became of the nodes, the keys and the ring. The other events are their details. */
const MAIN_TYPES: ReadonlySet<LabEvent['type']> = new Set([
  'user',
  'fault',
  'break',
  'clock-changed',
  'node-state',
  'health-changed',
  'invariant-broken',
  'invariant-restored',
  'keys-put',
  'keys-lost',
  'keys-found',
  'error',
  'node-error'
])

const rankOf = ({ type }: Recorded): number => (MAIN_TYPES.has(type) ? 2 : TRAFFIC_TYPES.has(type) ? 0 : 1)

/** At most `limit` of the events, in order. It drops traffic first and then details, and the oldest of each first. */
export function mostNotable(events: readonly Recorded[], limit: number): Recorded[] {
  const ranked = [...events].sort((a, b) => rankOf(b) - rankOf(a) || b.seq - a.seq)
  return ranked.slice(0, limit).sort((a, b) => a.seq - b.seq)
}
