import { useMemo } from 'react'
import { withoutReplacedClaims } from '../../../../shared/model/claims'
import { plural } from '../../../../shared/util/words'
import { useLab } from '../../../state/window/lab'
import { machinesOf, machineTitle, virtualNodesShown } from '../../../state/model/machines'
import { useHasNarration } from '../../../state/stage/slow-motion'
import { machineFigure } from '../../../picture/figure/machine'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { Shapes } from '../../../picture/shapes'

/** Highlights all virtual nodes of the selected machine. */
export function MachineLayer({ ring }: { ring: PlacedRing }) {
  const { selected, chosen, lookup, moves } = ring.model
  const nodes = useLab((lab) => withoutReplacedClaims(lab.nodes, lab.keys))
  const isQuiet = !useHasNarration() && lookup === null && moves.length === 0
  const shapes = useMemo(() => {
    const virtualNodes = isQuiet ? virtualNodesShown(nodes, selected, chosen ?? new Set()) : []
    const machine = machinesOf(nodes).find(({ name }) => name === virtualNodes[0]?.machine)
    if (machine === undefined) return []
    const ids = virtualNodes.map(({ id }) => id)
    return machineFigure(ring, ids, machineTitle(machine.name), plural(machine.keys, 'key'))
  }, [ring, nodes, selected, chosen, isQuiet])
  if (shapes.length === 0) return null
  return (
    <g pointerEvents="none" data-testid="ring-machine">
      <Shapes shapes={shapes} />
    </g>
  )
}
