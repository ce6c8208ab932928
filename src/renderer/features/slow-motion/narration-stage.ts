/** Places the live close-up on the stage, and draws what ties it to the ring. Pure. */
import type { Narration } from '../../../shared/model/schemas/narration'
import type { Space } from '../../picture/figure/close-up-layout'
import type { PlacedRing } from '../../picture/figure/ring-model'
import { circle, filled, type Shape } from '../../picture/figure/shape'
import { MIN_NARRATION_RADIUS_PX, NARRATION_HEIGHT_PX, narrationSpaceIn } from '../../picture/figure/narration-layout'
import { sectorPath } from '../../picture/geometry/arcs'
import { CAPTION_PX, type RingFrame } from '../../picture/geometry/frame'
import { clockwise, px } from '../../picture/geometry/polar'
import { markedRange } from '../../../shared/narration/keys'
import { turnOn } from '../../picture/figure/scene-marks'

const MAX_HALF_WIDTH_PX = 230
const MAX_HEIGHT_PX = 300

/** Where the ring has made room for the close-up, else `inside` the ring if that is large enough, else `over` it. */
export function placeOf({ radius, zoom, spaceBelow, spaceBeside }: RingFrame): 'inside' | 'below' | 'beside' | 'over' {
  if (spaceBeside > 0) return 'beside'
  return spaceBelow > 0 ? 'below' : radius >= MIN_NARRATION_RADIUS_PX && zoom === 1 ? 'inside' : 'over'
}

export function narrationSpace(frame: RingFrame): Space {
  const { centre, radius, from, to, height, spaceBelow, spaceBeside } = frame
  const place = placeOf(frame)
  if (place === 'inside') return narrationSpaceIn(centre, radius)
  const halfWidth = place === 'beside' ? spaceBeside / 2 - 8 : Math.min(MAX_HALF_WIDTH_PX, (to - from) / 2 - 8)
  const halfHeight = Math.min(place === 'beside' ? MAX_HEIGHT_PX : NARRATION_HEIGHT_PX, height - CAPTION_PX - 8) / 2
  const size = { halfWidth, halfHeight, reach: halfWidth }
  if (place === 'beside') return { centre: { x: to + spaceBeside / 2, y: centre.y }, ...size }
  if (place === 'below')
    return { centre: { x: (from + to) / 2, y: height - CAPTION_PX - spaceBelow / 2 - 14 }, ...size }
  // The middle of a zoomed ring may be off the stage. The nearest place to it covers the fewest nodes.
  const x = Math.max(from + halfWidth + 8, Math.min(to - halfWidth - 8, centre.x))
  const y = Math.max(halfHeight + 4, Math.min(height - CAPTION_PX - halfHeight - 4, centre.y))
  return { centre: { x, y }, ...size }
}

/** Whether the close-up covers the whole circle. Labels and messages around it would then belong to nothing. */
export const hidesRing = (frame: RingFrame): boolean =>
  placeOf(frame) === 'over' && frame.zoom === 1 && frame.radius <= narrationSpace(frame).halfHeight

/** The turns between which the narration's range is marked on the ring. */
export function rangeArc(ring: PlacedRing, narration: Narration): { from: number; to: number } {
  const [start, end] = markedRange(narration)
  const from = turnOn(ring, start)
  const share = start === end ? 1 : clockwise(from, turnOn(ring, end))
  return { from: from - 0.006, to: from + Math.min(0.98, share) + 0.006 }
}

/** Marks the narration's range on the ring, and hides what would cross the close-up. */
export function narrationBackdrop(ring: PlacedRing, narration: Narration, space: Space): Shape[] {
  const { frame, model } = ring
  const { centre, radius } = frame
  const range = filled(sectorPath(centre, radius - 11, radius - 2, rangeArc(ring, narration)), 'move', 0.25)
  const place = placeOf(frame)
  if (hidesRing(frame)) return [{ tag: 'rect', fill: 'bg', attrs: { width: frame.width, height: frame.height } }]
  if (place === 'inside') return model.sides.length > 0 ? [circle(centre, radius - 12, { fill: 'bg' }), range] : [range]
  if (place !== 'over') return [range]
  const [width, height] = [2 * space.halfWidth + 8, 2 * space.halfHeight + 4]
  const box = { x: px(space.centre.x - width / 2), y: px(space.centre.y - height / 2), width, height, rx: 8 }
  return [range, { tag: 'rect', fill: 'bg', stroke: 'line-2', attrs: box }]
}
