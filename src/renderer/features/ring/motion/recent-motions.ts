/** The kinds of motion that the ring drew in the last few seconds, for the legend. */
import { createStore, useStore } from '../../../ui/store'
import type { Motion } from './narrate'

export type MotionMark = 'request' | 'maintenance' | 'lost' | 'round' | 'change' | 'write'

/** A motion lasts a fraction of a second, so its legend entry stays until it can be read, ms. */
const LISTED_MS = 5_000

const recent = createStore<readonly MotionMark[]>([])
const lastDrawnMs = new Map<MotionMark, number>()

function markOf({ kind, tone }: Pick<Motion, 'kind' | 'tone'>): MotionMark {
  if (kind === 'message') return tone === 'bad' ? 'lost' : tone === 'accent' ? 'request' : 'maintenance'
  return kind === 'tick' ? 'round' : kind === 'spark' ? 'write' : 'change'
}

/** Records that a motion was drawn. */
export function noteMotion(motion: Pick<Motion, 'kind' | 'tone'>, nowMs: number): void {
  const mark = markOf(motion)
  const isNew = !lastDrawnMs.has(mark)
  lastDrawnMs.set(mark, nowMs)
  if (isNew) recent.update(() => [...lastDrawnMs.keys()])
}

/** Forgets the kinds that were not drawn recently. */
export function expireMotions(nowMs: number): void {
  for (const [mark, atMs] of lastDrawnMs) if (nowMs - atMs > LISTED_MS) lastDrawnMs.delete(mark)
  recent.update((marks) => (marks.length === lastDrawnMs.size ? marks : [...lastDrawnMs.keys()]))
}

export const useRecentMotions = (): readonly MotionMark[] => useStore(recent, (marks) => marks)
