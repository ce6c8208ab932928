import { useMemo } from 'react'
import type { Recorded } from '../../../../shared/model/events'
import { eventsOfNewestRing } from '../../../../shared/model/ring-starts'
import { useLab } from '../../../state/window/lab'

/** The log of the displayed ring, oldest first, without the events of earlier rings. */
export function useRingEvents(): readonly Recorded[] {
  const log = useLab((lab) => lab.events)
  return useMemo(() => eventsOfNewestRing(log), [log])
}
