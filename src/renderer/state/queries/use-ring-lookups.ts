import { useMemo } from 'react'
import type { LookupView } from '../../../shared/model/types'
import { ringStartMs } from '../model/statistics'
import { useLab } from '../window/lab'

/** The completed requests of the displayed ring, oldest first, without those of earlier rings. */
export function useRingLookups(): readonly LookupView[] {
  const lookups = useLab((lab) => lab.lookups)
  const sinceMs = useLab((lab) => ringStartMs(lab.nodes))
  return useMemo(() => lookups.filter(({ atMs }) => atMs >= sinceMs), [lookups, sinceMs])
}
