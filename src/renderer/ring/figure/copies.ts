/** Where nobody can write, on the ring itself; and what a node keeps, its own and copies for others, as a second ring inside. */
import { idSpace, turnOf, type Id } from '../../../shared/ids'
import type { RangeView } from '../../../shared/model'
import type { WriterArc } from '../../state/writers'
import { trimmedArc } from '../geometry/arcs'
import type { DensityArc } from '../geometry/density'
import { shownTurn } from '../geometry/spacing'
import type { PlacedRing } from './ring-model'
import { circle, type Shape, stroked } from './shape'

/** The second ring lies so far inside of the first, px: clear of the arrows to the neighbours and of the names of the ticks. */
const INSIDE = 34

function shown({ model }: PlacedRing, { start, end }: { start: Id; end: Id }): DensityArc {
  const place = (id: Id) => shownTurn(model.spacing, turnOf(idSpace(model.bits), id))
  return { from: place(start), to: place(end) }
}

/** The parts of the ring that nobody takes writes for. */
export function darkFigure(ring: PlacedRing, stretches: readonly WriterArc[]): Shape[] {
  const { centre, radius } = ring.frame
  return stretches.map((one) =>
    stroked(trimmedArc(centre, radius, shown(ring, one), 2, 2), 'bad', 4, { 'stroke-dasharray': '3 4' })
  )
}

/** The arcs of which a node is a member: bright where it is the owner. */
export function copiesFigure(ring: PlacedRing, node: Id, views: readonly RangeView[]): Shape[] {
  const { centre, radius } = ring.frame
  const kept = views.filter(({ members }) => members.some(({ id }) => id === node))
  if (kept.length === 0) return []
  return [
    circle(centre, radius - INSIDE, { stroke: 'line-2' }),
    ...kept.map((view) => {
      const isOwner = view.members[0]?.id === node
      const line = trimmedArc(centre, radius - INSIDE, shown(ring, view), 1, 1)
      return stroked(line, 'accent', isOwner ? 4 : 3, isOwner ? {} : { 'stroke-opacity': 0.5 })
    })
  ]
}
