/** Paged key loading for tables. Only the pages in view are held, so none can go stale out of view. */
import isEqual from 'fast-deep-equal'
import { useCallback, useState } from 'react'
import type { KeyRow } from '../../../shared/api/responses'
import type { Id } from '../../../shared/ring/ids'
import { useWindow } from '../window/lab'
import { isOffline } from './key-watch'
import { keyPage } from './sources'
import { useKeyQuery } from './use-key-query'

export interface KeyListQuery {
  search: string
  node?: Id
  sort: 'key' | 'id' | 'owner' | 'size'
  descending: boolean
}

export interface KeyTable {
  total: number | null
  error: string | null
  rowAt: (index: number) => KeyRow | null
  onRange: (from: number, to: number) => void
}

const PAGE = 100

/** The keys that match a query. */
export function useKeys(query: KeyListQuery): KeyTable {
  const [offset, setOffset] = useState(0)
  const [limit, setLimit] = useState(PAGE)
  const isLastKnown = useWindow(isOffline)
  const onRange = useCallback(
    (from: number, to: number) => {
      // No other page can be read, so scrolling must not discard the last known one.
      if (isLastKnown) return
      const [first, last] = [Math.floor(from / PAGE), Math.floor(to / PAGE)]
      setOffset(first * PAGE)
      setLimit((last - first + 1) * PAGE)
    },
    [isLastKnown]
  )
  const latest = useKeyQuery({ ...query, offset, limit }, keyPage)
  if (latest === null) return { total: null, error: null, rowAt: () => null, onRange }
  const { result } = latest
  if (!result.ok) return { total: null, error: result.error.message, rowAt: () => null, onRange }
  // While another page loads, the rows that are still in view stay.
  const isSameList = isEqual({ ...latest.query, offset, limit }, { ...query, offset, limit })
  const rowAt = (index: number): KeyRow | null =>
    isSameList ? (result.value.rows[index - latest.query.offset] ?? null) : null
  return { total: result.value.total, error: null, rowAt, onRange }
}
