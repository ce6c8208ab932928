/** Reads a key from the lab's index or the open file, without a request into the ring. */
import type { KeyHistoryView, KeyRow } from '../../shared/api/responses'
import { failureMessage } from '../actions/lab'
import { keyDocument, keyHistory, keyRow, snapshotRecord } from '../state/queries/sources'
import { useKeyQuery } from '../state/queries/use-key-query'
import type { RawValue } from '../state/text/value'
import { labNowMs, shownLab, windowStore } from '../state/window/lab'
import { useHidesValues } from '../state/window/viewer'

/** A key at the displayed moment. */
export interface KeyState {
  /** Null unless the key exists. */
  row: KeyRow | null
  value: RawValue | null
  history: KeyHistoryView | null
  /** Why the key no longer exists, while nodes still hold a record of it. */
  ended: 'deleted' | 'expired' | null
  error: string | null
}

/** Moving through a list must not read every key. */
export const DEBOUNCE_MS = 150

const ABSENT: KeyState = { row: null, value: null, history: null, ended: null, error: null }

/** The key's current state; null until it has been read. */
export function useKeyState(key: string): KeyState | null {
  const hidesValues = useHidesValues()
  return useKeyQuery({ key, hidesValues }, readKey, { debounceMs: DEBOUNCE_MS })?.result ?? null
}

/** The nodes that hold a key; undefined until it has been read, or if `key` is null. */
export function useKeyHolders(key: string | null): KeyRow['holders'] | undefined {
  const hidesValues = useHidesValues()
  const latest = useKeyQuery(key === null ? null : { key, hidesValues }, readKey, { debounceMs: DEBOUNCE_MS })
  if (latest?.query.key !== key) return undefined
  const { row, history } = latest.result
  // A row names only live holders, but a hung node has its copy too.
  return row === null ? [] : (history?.copies?.map(({ node }) => node) ?? row.holders)
}

async function readKey({ key, hidesValues }: { key: string; hidesValues: boolean }): Promise<KeyState> {
  const file = keyDocument(windowStore.get())
  const answer = await keyHistory(key)
  if (answer === null) {
    const row = await keyRow(key)
    const record = file === null || row === null ? null : snapshotRecord(file, key)
    return { ...ABSENT, row, value: record === null ? null : { encoding: record.encoding, data: record.value } }
  }
  if (!answer.ok) return { ...ABSENT, error: failureMessage(answer.error) }
  const history = answer.value
  const ended = endOf(history, hidesValues)
  if (ended === null) return { ...ABSENT, row: history.row, value: history.value, history }
  return { ...ABSENT, ended, history: { ...history, row: null } }
}

/** A history has a row for a tombstone and for an expired record too. */
function endOf({ row, value, copies }: KeyHistoryView, hidesValues: boolean): KeyState['ended'] {
  if (row === null || value !== null) return null
  if (copies?.[0]?.deleted === true) return 'deleted'
  if (!hidesValues) return row.expiresAt === null ? 'deleted' : 'expired'
  const wallMs = shownLab(windowStore.get()).startedAt + labNowMs()
  return row.expiresAt !== null && row.expiresAt <= wallMs ? 'expired' : null
}
