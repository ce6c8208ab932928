import { useMemo } from 'react'
import { LIVE_STATES } from '../../../../shared/model/types'
import { useLab, usePreference } from '../../../state/window/lab'
import { unwritableArcs } from '../../../state/model/writers'
import { replicasFigure, darkFigure } from '../../../picture/figure/replicas'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { Shapes } from '../../../picture/shapes'

/** Shows unwritable ranges and, if enabled, the ranges that the selected node owns or replicates. */
export function ReplicasLayer({ ring }: { ring: PlacedRing }) {
  const { selected, lookup, moves } = ring.model
  const wanted = usePreference('layers').copies && lookup === null && moves.length === 0
  const nodes = useLab((lab) => lab.nodes)
  const dark = useMemo(() => darkFigure(ring, unwritableArcs(nodes)), [ring, nodes])
  const replicated = useMemo(() => {
    if (!wanted || selected === null) return []
    const live = nodes.filter(({ state }) => LIVE_STATES.includes(state))
    return replicasFigure(
      ring,
      selected,
      live.flatMap(({ views = [] }) => views)
    )
  }, [wanted, selected, ring, nodes])
  return (
    <g pointerEvents="none">
      {dark.length === 0 ? null : (
        <g data-testid="ring-dark">
          <Shapes shapes={dark} />
        </g>
      )}
      {replicated.length === 0 ? null : (
        <g data-testid="ring-copies">
          <Shapes shapes={replicated} />
        </g>
      )}
    </g>
  )
}
