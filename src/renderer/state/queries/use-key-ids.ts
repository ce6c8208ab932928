/** Fetches the ids of a small ring's keys, so that the picture can name them as the Chord paper's figures do. */
import { type Id, MAX_DECIMAL_BITS } from '../../../shared/ring/ids'
import { useLab, usePreference } from '../window/lab'
import { keyPage } from './sources'
import { useKeyQuery } from './use-key-query'

/** More labels than this would bury those of the nodes. */
const MAX_NAMED_KEYS = 12
const QUERY = { sort: 'id', limit: MAX_NAMED_KEYS } as const
const NONE: readonly Id[] = []

/** The distinct ids of the keys; none if the ring is large or has too many keys. */
export function useKeyIds(): readonly Id[] {
  const isShown = usePreference('layers').keys
  const isSmall = useLab(
    ({ settings, keys }) => settings.bits <= MAX_DECIMAL_BITS && keys > 0 && keys <= MAX_NAMED_KEYS
  )
  const query = isShown && isSmall ? QUERY : null
  return useKeyQuery(query, readIds)?.result ?? NONE
}

async function readIds(query: typeof QUERY): Promise<readonly Id[]> {
  const answer = await keyPage(query)
  return answer.ok ? [...new Set(answer.value.rows.map(({ id }) => id))] : NONE
}
