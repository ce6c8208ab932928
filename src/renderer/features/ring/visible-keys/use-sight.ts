/** Fetches the individual keys of the visible part of the ring, when that part is small enough. */
import { useMemo } from 'react'
import { ownerOfKey } from '../../../state/model/ownership'
import { shallowEqual, useLab } from '../../../state/window/lab'
import { keyPage } from '../../../state/queries/sources'
import { useKeyQuery } from '../../../state/queries/use-key-query'
import type { RingFrame } from '../../../picture/geometry/frame'
import type { Spacing } from '../../../picture/geometry/spacing'
import { arcInSight, MOST_SINGLE_KEYS, sightKey } from '../../../picture/sight'
import type { Sight } from '../../../picture/sight-key'

/** The debounce delay after a zoom, ms. */
const DEBOUNCE_MS = 120

/** The keys in view; null unless the ring is zoomed in. */
export function useSight(frame: RingFrame, spacing: Spacing): Sight | null {
  const bits = useLab((lab) => lab.settings.bits)
  const transfers = useLab((lab) => lab.transfers)
  const within = useMemo(() => arcInSight(frame, spacing, bits), [frame, spacing, bits])
  const query = within === null ? null : ({ sort: 'id', limit: MOST_SINGLE_KEYS, within } as const)
  const answer = useKeyQuery(query, keyPage, { debounceMs: DEBOUNCE_MS })?.result
  const page = query !== null && answer?.ok === true ? answer.value : null
  // A row names the ideal owner. A key that has not reached it yet may still be at its actual owner.
  const owners = useLab(
    (lab) =>
      (page?.rows ?? []).map(({ id, owner, holders }) =>
        holders.includes(owner) ? owner : ownerOfKey(lab, id, holders)
      ),
    shallowEqual
  )
  return useMemo(() => {
    if (page === null) return null
    if (page.total > MOST_SINGLE_KEYS) return { total: page.total, keys: null }
    return {
      total: page.total,
      keys: page.rows.map((row, i) => sightKey({ ...row, owner: owners[i] ?? row.owner }, transfers, bits))
    }
  }, [page, owners, transfers, bits])
}
