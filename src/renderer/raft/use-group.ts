import { useMemo } from 'react'
import { useLab } from '../state/lab'
import { type GroupFigure, groupFigure } from './group-figure'

/** The Raft group of the displayed ring, or null. */
export function useGroup(): GroupFigure | null {
  const nodes = useLab((lab) => lab.nodes)
  return useMemo(() => groupFigure(nodes), [nodes])
}
