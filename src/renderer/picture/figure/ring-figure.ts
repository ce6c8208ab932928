/** The whole static ring as one figure, for exports and snapshot tests. */
import type { RingFrame } from '../geometry/frame'
import { emptyAxisFigure } from './axis'
import { LAYER_NAMES, type LayerName, RING_LAYERS } from './ring-layers'
import { placeRing, type RingModel } from './ring-model'
import type { Shape } from './shape'

/** Every layer of the ring, back to front. `omits` names the labels inside the ring that are to be left out. */
export function ringFigure(
  model: RingModel,
  frame: RingFrame,
  omits: { ticks?: boolean; sides?: boolean } = {}
): Shape[] {
  if (model.nodes.length === 0) return emptyAxisFigure(frame)
  const ring = placeRing(model, frame)
  const omitsText: Partial<Record<LayerName, boolean | undefined>> = { axis: omits.ticks, sides: omits.sides }
  return LAYER_NAMES.flatMap((name) =>
    RING_LAYERS[name].figure(ring).filter(({ tag }) => omitsText[name] !== true || tag !== 'text')
  )
}
