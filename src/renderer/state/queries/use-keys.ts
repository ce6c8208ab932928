/** Paged key loading for tables. Pages are fetched as they scroll into view, and again when the ring changes. */
import { useCallback, useEffect, useRef, useState } from 'react'
import type { KeyRow } from '../../../shared/api/responses'
import type { Id } from '../../../shared/ring/ids'
import { useLab, useWindow } from '../window/lab'
import { keyPage } from './sources'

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

const PAGE = 200
const REFRESH_MS = 500

interface Pages {
  query: string
  total: number | null
  error: string | null
  rows: ReadonlyMap<number, readonly KeyRow[]>
}

/** The keys that match a query. */
export function useKeys(query: KeyListQuery): KeyTable {
  const { search, node, sort, descending } = query
  const file = useWindow((state) => state.snapshot)
  const name = `${search}\n${node ?? ''}\n${sort}\n${descending}\n${file?.fileName ?? ''}`
  const [pages, setPages] = useState<Pages>({ query: name, total: null, error: null, rows: new Map() })
  const range = useRef({ from: 0, to: 0 })
  const lastRequest = useRef(0)
  const load = useCallback(
    async (page: number) => {
      const mine = ++lastRequest.current
      const request = {
        search,
        sort,
        descending,
        offset: page * PAGE,
        limit: PAGE,
        ...(node === undefined ? {} : { node })
      }
      const answer = await keyPage(request)
      setPages((before) => {
        if (mine < lastRequest.current && before.query !== name) return before
        const rows = before.query === name ? new Map(before.rows) : new Map<number, readonly KeyRow[]>()
        if (!answer.ok) return { query: name, total: before.total, error: answer.error.message, rows }
        rows.set(page, answer.value.rows)
        return { query: name, total: answer.value.total, error: null, rows }
      })
    },
    [search, node, sort, descending, name]
  )
  const refresh = useCallback(() => {
    const first = Math.floor(range.current.from / PAGE)
    const last = Math.floor(range.current.to / PAGE)
    for (let page = first; page <= last; page++) void load(page)
  }, [load])
  useEffect(() => {
    range.current = { from: 0, to: 0 }
    refresh()
  }, [refresh])
  useRefreshOnChange(refresh, node)
  const current =
    pages.query === name ? pages : { ...pages, rows: new Map<number, readonly KeyRow[]>(), total: pages.total }
  const onRange = useCallback(
    (from: number, to: number) => {
      range.current = { from, to }
      for (let page = Math.floor(from / PAGE); page <= Math.floor(to / PAGE); page++)
        if (pages.query === name && !pages.rows.has(page)) void load(page)
    },
    [load, pages, name]
  )
  const rowAt = (index: number) => current.rows.get(Math.floor(index / PAGE))?.[index % PAGE] ?? null
  return { total: current.total, error: current.error, rowAt, onRange }
}

/** Reloads, at most twice a second, when the key count, the node count or the displayed moment changes. */
function useRefreshOnChange(refresh: () => void, node: Id | undefined): void {
  const moment = useWindow((state) => state.rewound?.atMs ?? null)
  const mark = useLab(
    (lab) =>
      `${lab.keys} ${lab.nodes.length} ${node === undefined ? '' : (lab.byId.get(node)?.keys ?? 0)} ${lab.health.live}`
  )
  const latest = useRef(refresh)
  useEffect(() => {
    latest.current = refresh
  }, [refresh])
  const first = useRef(true)
  const timer = useRef<ReturnType<typeof setTimeout> | null>(null)
  useEffect(() => {
    if (first.current) {
      first.current = false
      return
    }
    // Do not restart a running timer: during playback the moment changes constantly.
    timer.current ??= setTimeout(() => {
      timer.current = null
      latest.current()
    }, REFRESH_MS)
  }, [mark, moment])
  useEffect(
    () => () => {
      if (timer.current !== null) clearTimeout(timer.current)
      timer.current = null
    },
    []
  )
}
