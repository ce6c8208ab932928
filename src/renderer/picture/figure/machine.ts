/** Draws a machine's virtual nodes, each with a spoke to the centre and the arc that it serves. */
import type { Id } from '../../../shared/ring/ids'
import { trimmedArc } from '../geometry/arcs'
import { pointAt } from '../geometry/polar'
import { shownTurn } from '../geometry/spacing'
import { idSpace, turnOf } from '../../../shared/ring/ids'
import type { PlacedRing } from './ring-model'
import { circle, type Shape, stroked, text } from './shape'

/** The card in the middle. */
const CARD = { width: 112, height: 50, radius: 8 }

/** The spokes stop short of the discs. `title` and `words` go on the card in the centre. */
export function machineFigure(ring: PlacedRing, ids: readonly Id[], title: string, words: string): Shape[] {
  const { frame, model, byId } = ring
  const { centre, radius } = frame
  const virtualNodes = ids.flatMap((id) => byId.get(id) ?? [])
  const ties = virtualNodes.map(({ turn, distance, r }) => {
    const end = pointAt(centre, distance - r - 5, turn)
    return stroked(`M${centre.x} ${centre.y}L${end.x.toFixed(1)} ${end.y.toFixed(1)}`, 'accent', 1, {
      'stroke-opacity': 0.6
    })
  })
  const space = idSpace(model.bits)
  const arcs = virtualNodes.flatMap(({ node, turn }) => {
    if (node.servedFrom === null) return []
    const from = shownTurn(model.spacing, turnOf(space, node.servedFrom))
    return [stroked(trimmedArc(centre, radius, { from, to: turn }, 7, 7), 'accent', 3)]
  })
  const marks = virtualNodes.map(({ point, r }) => circle(point, r + 5, { stroke: 'accent', width: 1.5 }))
  const { width, height, radius: corner } = CARD
  const card: Shape = {
    tag: 'rect',
    fill: 'panel',
    stroke: 'accent',
    attrs: { x: centre.x - width / 2, y: centre.y - height / 2, width, height, rx: corner, 'stroke-width': 1 }
  }
  return [
    ...arcs,
    ...ties,
    ...marks,
    card,
    text({ x: centre.x, y: centre.y - 4 }, title, { tone: 'fg', size: 13, weight: 600 }),
    text({ x: centre.x, y: centre.y + 14 }, words)
  ]
}
