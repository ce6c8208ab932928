import { useMemo } from 'react'
import { useLab } from '../../state/window/lab'
import { type Compared, comparedIn } from './compared'

/** The Chord and Kademlia lookups to compare, as of the displayed moment. */
export function useCompared(): Compared | null {
  const events = useLab((lab) => lab.events)
  const lookups = useLab((lab) => lab.lookups)
  const byId = useLab((lab) => lab.byId)
  return useMemo(() => comparedIn({ events, lookups, byId }), [events, lookups, byId])
}
