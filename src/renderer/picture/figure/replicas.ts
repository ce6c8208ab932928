/** Draws unwritable ranges on the ring, and the ranges that a node owns or replicates on a second, inner ring. */
import { idSpace, turnOf, type Id } from '../../../shared/ring/ids'
import type { RangeView } from '../../../shared/model/types'
import type { WriterArc } from '../../state/model/writers'
import { trimmedArc } from '../geometry/arcs'
import type { DensityArc } from '../geometry/density'
import { shownTurn } from '../geometry/spacing'
import type { PlacedRing } from './ring-model'
import { circle, type Shape, stroked } from './shape'

/** The inset of the second ring, px. It clears the neighbour arrows and the tick labels. */
const INSIDE = 34

function shown({ model }: PlacedRing, { start, end }: { start: Id; end: Id }): DensityArc {
  const position = (id: Id) => shownTurn(model.spacing, turnOf(idSpace(model.bits), id))
  return { from: position(start), to: position(end) }
}

/** The ranges for which no node accepts writes. */
export function darkFigure(ring: PlacedRing, arcs: readonly WriterArc[]): Shape[] {
  const { centre, radius } = ring.frame
  return arcs.map((one) =>
    stroked(trimmedArc(centre, radius, shown(ring, one), 2, 2), 'bad', 4, { 'stroke-dasharray': '3 4' })
  )
}

/** The ranges whose views include a node, brighter where it is the owner. */
export function replicasFigure(ring: PlacedRing, node: Id, views: readonly RangeView[]): Shape[] {
  const { centre, radius } = ring.frame
  const replicated = views.filter(({ members }) => members.some(({ id }) => id === node))
  if (replicated.length === 0) return []
  return [
    circle(centre, radius - INSIDE, { stroke: 'line-2' }),
    ...replicated.map((view) => {
      const isOwner = view.members[0]?.id === node
      const line = trimmedArc(centre, radius - INSIDE, shown(ring, view), 1, 1)
      return stroked(line, 'accent', isOwner ? 4 : 3, isOwner ? {} : { 'stroke-opacity': 0.5 })
    })
  ]
}
