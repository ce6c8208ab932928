/** The whole static ring as one figure, for exports and snapshot tests. */
import { isMarked, placeRing, type RingModel } from './ring-model'
import type { RingFrame } from '../geometry/frame'
import { axisFigure, emptyAxisFigure } from './axis'
import { barsFigure } from './bars'
import { ownedFigure, pointersFigure } from './focus'
import { linkFigure } from './links'
import { hopFigures, keyFigure, pathNodes } from './lookup'
import { movesFigure } from './moves'
import { nodeFigure } from './nodes'
import { labelFigure, leaderFigure, ringLabels } from './ring-labels'
import { filled, type Shape, stroked } from './shape'
import { sidesFigure, sideTones } from './sides'

/** Every layer of the ring, back to front. `omits` names the labels inside the ring that are to be left out. */
export function ringFigure(
  model: RingModel,
  frame: RingFrame,
  omits: { ticks?: boolean; sides?: boolean } = {}
): Shape[] {
  if (model.nodes.length === 0) return emptyAxisFigure(frame)
  const ring = placeRing(model, frame)
  const owned = ownedFigure(ring)
  const moves = movesFigure(ring)
  const hops = hopFigures(ring)
  const labels = ringLabels(ring)
  const path = pathNodes(model.lookup)
  const sides = sideTones(model.sides ?? [])
  return [
    ...sidesFigure(ring).filter(({ tag }) => omits.sides !== true || tag !== 'text'),
    ...owned.sector,
    ...moves.sector,
    ...axisFigure(frame, model.spacing, model.bits).filter(({ tag }) => omits.ticks !== true || tag !== 'text'),
    ...barsFigure(ring),
    ...labels.map(leaderFigure),
    ...linkFigure(ring),
    ...owned.line,
    ...moves.line,
    ...pointersFigure(ring),
    ...hops.flatMap((hop) => [
      stroked(hop.line, hop.ok ? 'accent' : 'bad', 2, hop.ok ? {} : { 'stroke-dasharray': '5 4' }),
      hop.ok ? filled(hop.head, 'accent') : stroked(hop.head, 'bad', 2)
    ]),
    ...keyFigure(ring),
    ...ring.nodes.map((placed): Shape => ({
      tag: 'g',
      attrs: { transform: `translate(${placed.point.x.toFixed(2)} ${placed.point.y.toFixed(2)})` },
      children: nodeFigure({
        glyph: placed.glyph,
        r: placed.r,
        selected: isMarked(model, placed.node.id),
        hovered: false,
        onPath: path.has(placed.node.id),
        faded: model.lookup !== null,
        side: sides.get(placed.node.id),
        holds: model.holders?.has(placed.node.id) === true
      })
    })),
    ...hops.flatMap((hop) => hop.pill),
    ...labels.flatMap(labelFigure)
  ]
}
