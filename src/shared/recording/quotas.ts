/**
 * The events that are retained by kind, so that many of one kind never push out those of another. The recorder and the
 * window share these rules, so that they retain the same events.
 */
import { isReset } from '../model/episodes'
import type { LabEvent, Recorded } from '../model/events'
import type { LookupView } from '../model/types'

/** The events that the timeline draws. */
const MARK_TYPES: ReadonlySet<LabEvent['type']> = new Set([
  'user',
  'node-state',
  'health-changed',
  'keys-lost',
  'fault',
  'transfer'
])

/** Whether the timeline draws the event. */
export const isMark = ({ type }: Recorded): boolean => MARK_TYPES.has(type)

/** The last `most` marks of each kind. */
export const lastMarks = (marks: readonly Recorded[], most: number): Recorded[] => lastOfEach(marks, most, kindOfMark)

/** Resets are a kind of their own: without one, the marks of the ring before it would pass for those of the next. */
function kindOfMark(mark: Recorded): string {
  if (isReset(mark)) return 'reset'
  return mark.type === 'user' && mark.isSample === true ? 'sample' : mark.type
}

/** The last `most` samples, and as many other requests. */
export const lastRequests = <T>(
  all: readonly T[],
  most: number,
  requestOf: (one: T) => Pick<LookupView, 'isSample'>
): T[] => lastOfEach(all, most, (one) => requestOf(one).isSample)

function lastOfEach<T>(all: readonly T[], most: number, kindOf: (one: T) => unknown): T[] {
  const counts = new Map<unknown, number>()
  const fits = (one: T): boolean => {
    const kind = kindOf(one)
    const newer = counts.get(kind) ?? 0
    counts.set(kind, newer + 1)
    return newer < most
  }
  return all.toReversed().filter(fits).reverse()
}
