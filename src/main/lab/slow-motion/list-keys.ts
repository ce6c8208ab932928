/** Answers a narration's query for its keys from the recording. */
import { type KeyListing, NAMED_KEYS } from '../../../shared/narration/keys'
import { pastOf, type RecordingSource } from '../history/moments'
import type { KeyQuery } from './named-keys'

export async function listKeys(source: RecordingSource, { start, end, atMs, followed }: KeyQuery): Promise<KeyListing> {
  const { past } = pastOf(source, atMs)
  const query = { within: { after: start, upTo: end }, limit: NAMED_KEYS, sort: 'key' } as const
  const [page, ...histories] = await Promise.all([
    source.keys.page({ ...query, search: '', node: null, offset: 0, descending: false }, past),
    ...followed.map(({ key }) => source.keys.historyOf(key, past, 1))
  ])
  return { ...page, followed: histories.flatMap(({ row }) => row ?? []) }
}
