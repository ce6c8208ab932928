import { idLabel } from '../../../../shared/ring/ids'
import { useWindow } from '../../../state/window/lab'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { type Point, pointAt, turnAt } from '../../../picture/geometry/polar'
import { fromWindow } from '../../../picture/geometry/stage-scale'
import { idAt } from '../ring-pointer'

/** A preview of a new node: under the pointer while placing, or at the position of an open context menu. */
export function Ghost({ ring, at }: { ring: PlacedRing; at: Point | null }) {
  const menu = useWindow((state) => (state.contextMenu?.target.kind === 'arc' ? state.contextMenu : null))
  const { centre, radius, disc, labelLine } = ring.frame
  const point = at ?? menuPoint(menu)
  if (point === null) return null
  const turn = turnAt(centre, point)
  const spot = pointAt(centre, radius, turn)
  const label = pointAt(centre, labelLine + 12, turn)
  return (
    <g className="ring-ghost" data-testid="ghost">
      <circle cx={spot.x} cy={spot.y} r={disc + 2} />
      <text className="ring-mono" x={label.x} y={label.y + 4}>
        {idLabel(idAt(ring, point))}
      </text>
    </g>
  )
}

function menuPoint(menu: { x: number; y: number } | null): Point | null {
  return menu === null ? null : fromWindow(document.querySelector('[data-testid="ring"]'), menu)
}
