/** The key that the window suggests for a first get. */
import { useWindow } from '../window/lab'
import { IS_VIEWER } from '../window/viewer'
import { sendRequest } from './session'
import { useKeyQuery } from './use-key-query'

const QUERY = { limit: 1, sort: 'key' } as const
/** Every window reads this all the time, and a suggestion need not be prompt. */
const INTERVAL_MS = IS_VIEWER ? 30_000 : 2000

/** A key of the live ring to suggest to the user; null if there is none. */
export function useExampleKey(): string | null {
  const hasKeys = useWindow((state) => state.live.keys > 0)
  return useKeyQuery(hasKeys ? QUERY : null, readFirstKey, { intervalMs: INTERVAL_MS })?.result ?? null
}

async function readFirstKey(query: typeof QUERY): Promise<string | null> {
  const answer = await sendRequest('key.list', query)
  return answer.ok ? (answer.value.rows[0]?.key ?? null) : null
}
