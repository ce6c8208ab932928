/** Answers a narration's query for its keys from the recording. */
import type { FollowedKey } from '../../../shared/model/types'
import { type KeyListing, MAX_LISTED_KEYS } from '../../../shared/narration/placement'
import type { Arc } from '../../../shared/narration/topic'
import { listedKey } from '../../../shared/walkthrough/reader'
import { pastOf, type RecordingSource } from '../history/moments'

/** Asks for the keys in (start, end] at a lab time. Queries are numbered, so that a late answer is ignored. */
export interface KeyQuery extends Arc {
  readonly number: number
  readonly whole?: readonly Arc[] | undefined
  readonly atMs: number
  readonly followed: readonly FollowedKey[]
}

export async function listKeys(source: RecordingSource, request: KeyQuery): Promise<KeyListing> {
  const { number, start, end, atMs, followed } = request
  const { past, nodes } = pastOf(source, atMs)
  const query = { within: { after: start, upTo: end }, limit: MAX_LISTED_KEYS, sort: 'key' } as const
  // A row names only the holders that count as live, and those that hang are wanted too.
  const live = [...nodes.keys()].sort()
  const [{ total, rows }, keys, whole] = await Promise.all([
    source.keys.page({ ...query, search: '', node: null, offset: 0, descending: false }, { ...past, live }),
    Promise.all(followed.map(async (one) => listedKey(one, await source.keys.historyOf(one.key, past, 1)))),
    request.whole && Promise.all(request.whole.map((arc) => listKeys(source, { ...arc, number, atMs, followed: [] })))
  ])
  return { start, end, total, keys: rows, followed: keys, whole }
}
