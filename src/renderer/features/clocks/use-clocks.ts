import { useMemo } from 'react'
import { useNow } from '../../state/window/use-now'
import { useLab } from '../../state/window/lab'
import { type ClockRow, clockRows } from './clock-rows'

/** The clocks of the displayed ring. */
export function useClocks(): readonly ClockRow[] {
  const nodes = useLab((lab) => lab.nodes)
  const faults = useLab((lab) => lab.faults)
  const now = useNow()
  return useMemo(() => clockRows(nodes, faults, now), [nodes, faults, now])
}
