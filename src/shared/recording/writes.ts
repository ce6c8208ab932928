/** Counts written keys over time, for the timeline. The lab and the window share this, so that their counts agree. */
import type { Recorded } from '../model/events'
import type { WriteSample } from './types'

export const KEY_BUCKET_MS = 500
export const MAX_KEY_BUCKETS = 2_400

/** The start of the bucket that contains a time. */
export const keyBucketOf = (atMs: number): number => Math.floor(atMs / KEY_BUCKET_MS) * KEY_BUCKET_MS

/** Adds the puts and deletes among `events`. Without any, it returns the same list. */
export function writesAfter(writes: readonly WriteSample[], events: readonly Recorded[]): readonly WriteSample[] {
  const more = events
    .filter((event) => event.type === 'record-written' && (event.cause === 'put' || event.cause === 'delete'))
    .map(({ atMs }) => ({ atMs: keyBucketOf(atMs), written: 1 }))
  return joinedWrites(writes, more)
}

/** Merges `more` into samples that are in order. `combine` decides the count of a bucket that both have. */
export function joinedWrites(
  writes: readonly WriteSample[],
  more: readonly WriteSample[],
  combine = (a: number, b: number): number => a + b
): readonly WriteSample[] {
  if (more.length === 0) return writes
  const all = [...writes]
  for (const { atMs, written } of more) {
    let index = all.length
    while (index > 0 && (all[index - 1]?.atMs ?? 0) >= atMs) index--
    const old = all[index]
    if (old?.atMs === atMs) all[index] = { atMs, written: combine(old.written, written) }
    else all.splice(index, 0, { atMs, written })
  }
  return all.slice(-MAX_KEY_BUCKETS)
}
