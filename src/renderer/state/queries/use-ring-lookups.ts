import type { LookupView } from '../../../shared/model/types'
import { ringLookups } from '../model/statistics'
import { shallowEqual, useLab } from '../window/lab'

/** The completed requests of the displayed ring, oldest first, without those of earlier rings. */
export function useRingLookups(): readonly LookupView[] {
  return useLab((lab) => ringLookups(lab.lookups, lab.ring), shallowEqual)
}
