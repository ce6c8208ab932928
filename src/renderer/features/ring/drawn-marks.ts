/** Finds out which marks the ring draws. It inspects the figures where it can, so that the legend cannot disagree. */
import type { FaultView } from '../../../shared/model/fault'
import type { HeldView } from '../../../shared/model/held-messages'
import { isRouting } from '../../../shared/model/hops'
import { faultsDrawn } from '../../picture/figure/faults'
import { litArc, pointersFigure } from '../../picture/figure/focus'
import { linkFigure } from '../../picture/figure/links'
import { hopFigures, markedKeys } from '../../picture/figure/lookup'
import type { PlacedRing } from '../../picture/figure/ring-model'
import type { Shape, Token } from '../../picture/figure/shape'
import type { MarkName } from './legend-marks'

/** The names whose condition holds, in order. */
export const marksWhere = (conditions: Partial<Record<MarkName, boolean>>): MarkName[] =>
  (Object.keys(conditions) as MarkName[]).filter((name) => conditions[name] === true)

const hasStroke = (shapes: readonly Shape[], tone: Token, tag: Shape['tag'] = 'path'): boolean =>
  shapes.some((shape) => shape.stroke === tone && shape.tag === tag)

/** The marks of the selection, the pointers, the lookup, the transfers and a partition. */
export function ringMarks(ring: PlacedRing): MarkName[] {
  const { lookup, moves, selected, chosen, holders, sides } = ring.model
  const pointers = pointersFigure(ring)
  const hops = hopFigures(ring)
  const lit = litArc(ring)
  const isWhole = sides.length === 0
  return marksWhere({
    selected: ring.byId.has(selected ?? '') || chosen.size > 0,
    holder: holders.size > 0,
    owned: lit?.end.live === true,
    inherited: lit?.end.live === false,
    finger: hasStroke(pointers, 'accent'),
    neighbour: hasStroke(pointers, 'fg-2'),
    stale: hasStroke(pointers, 'warn') || hasStroke(linkFigure(ring), 'warn'),
    hop: hops.some(({ ok }) => ok),
    // The row stays until the drawing ends, because rows that came and went would distract.
    unchosen: ring.model.routeStep?.route.path.some(isRouting) === true,
    lostHop: hops.some(({ ok }) => !ok),
    key: lookup !== null,
    followed: markedKeys(ring.model).length > 0,
    stored: ring.model.stored !== null,
    handedOver: isWhole && moves.some(({ isHandedOver }) => isHandedOver),
    keyInTransit: moves.some(({ isHandedOver }) => isHandedOver),
    copyInTransit: moves.some(({ isHandedOver }) => !isHandedOver),
    partition: !isWhole
  })
}

/** The marks of injected faults and held messages. */
export function faultMarks(ring: PlacedRing, faults: readonly FaultView[], held: readonly HeldView[]): MarkName[] {
  const shapes = faultsDrawn(ring, faults)
  return marksWhere({
    cut: hasStroke(shapes, 'bad'),
    faultyLink: hasStroke(shapes, 'warn'),
    faultyNode: hasStroke(shapes, 'warn', 'circle'),
    heldMessage: held.length > 0
  })
}

/** The marks of the keys: single keys by state when zoomed in, otherwise the bars. */
export function keyMarkNames({ model: { layers, sight, density } }: PlacedRing): MarkName[] {
  if (!layers.keys) return []
  if (sight?.keys == null) return density.some((keys) => keys > 0) ? ['bars'] : []
  const states = new Set(sight.keys.map(({ state }) => state))
  return (['held', 'waiting', 'arrived', 'astray'] as const).filter((state) => states.has(state))
}
