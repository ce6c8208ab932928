/** Fetches the individual keys of the visible part of the ring, when that part is small enough. */
import { useEffect, useMemo, useRef, useState } from 'react'
import type { KeyRow } from '../../../../shared/api/responses'
import { pastLab, useLab, useWindow } from '../../../state/window/lab'
import { keyPage } from '../../../state/queries/sources'
import type { RingFrame } from '../../../picture/geometry/frame'
import type { Spacing } from '../../../picture/geometry/spacing'
import { arcInSight, MOST_SINGLE_KEYS, sightKey } from '../../../picture/sight'
import type { Sight } from '../../../picture/sight-key'

/** The debounce delay after a zoom or a change in the ring, ms. */
const SETTLE_MS = 120

interface Rows {
  total: number
  rows: readonly KeyRow[]
}

/** The keys in view; null unless the ring is zoomed in. */
export function useSight(frame: RingFrame, spacing: Spacing): Sight | null {
  const bits = useLab((lab) => lab.settings.bits)
  const past = useWindow(pastLab)
  const transfers = useLab((lab) => lab.transfers)
  // Changes whenever keys may have changed holders.
  const mark = useLab(
    (lab) => `${lab.keys} ${lab.health.live} ${lab.transfers.map((one) => `${one.state}${one.moved}`).join()}`
  )
  const arc = useMemo(() => arcInSight(frame, spacing, bits), [frame, spacing, bits])
  const arcKey = arc === null ? '' : `${arc.after} ${arc.upTo}`
  const latest = useRef(arc)
  latest.current = arc
  const [rows, setRows] = useState<Rows | null>(null)
  useEffect(() => {
    if (arcKey === '') return setRows(null)
    let current = true
    const timer = setTimeout(() => {
      const within = latest.current
      if (within === null) return
      void keyPage({ sort: 'id', limit: MOST_SINGLE_KEYS, within }).then((answer) => {
        if (current && answer.ok) setRows(answer.value)
      })
    }, SETTLE_MS)
    return () => {
      current = false
      clearTimeout(timer)
    }
  }, [arcKey, mark, past])
  return useMemo(() => {
    if (rows === null || arcKey === '') return null
    if (rows.total > MOST_SINGLE_KEYS) return { total: rows.total, keys: null }
    return { total: rows.total, keys: rows.rows.map((row) => sightKey(row, transfers, bits)) }
  }, [rows, arcKey, transfers, bits])
}
