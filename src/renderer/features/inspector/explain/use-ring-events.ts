import { useMemo } from 'react'
import type { Recorded } from '../../../../shared/model/events'
import { eventsOfRing } from '../../../../shared/model/ring-start'
import { useLab } from '../../../state/window/lab'

/** The log of the displayed ring, oldest first, without the events of earlier rings. */
export function useRingEvents(): readonly Recorded[] {
  const log = useLab((lab) => lab.events)
  const ring = useLab((lab) => lab.ring)
  return useMemo(() => eventsOfRing(log, ring), [log, ring])
}
