/** Hit testing: finds whether a point on the stage is on a node, on the ring, or on neither. */
import { idSpace, toId, type Id } from '../../../shared/ring/ids'
import { KEY_LABEL, type RingLabel, ringLabels } from '../../picture/figure/ring-labels'
import type { PlacedNode, PlacedRing } from '../../picture/figure/ring-model'
import { distanceBetween, type Point, tooNear, turnAt } from '../../picture/geometry/polar'
import { trueTurn } from '../../picture/geometry/spacing'
import { isTouchScreen } from '../../ui/layout'

/** How far from a node's centre a click or a tap still hits it, px. */
const REACH = isTouchScreen() ? 22 : 12

/** The label under the point. */
function labelAt(ring: PlacedRing, { x, y }: Point): RingLabel | undefined {
  return ringLabels(ring).find(({ place }) => tooNear(place.box, { x, y, width: 0, height: 0 }, 3, 3))
}

/** The id that the label of a key under the point names. */
export function keyLabelAt(ring: PlacedRing, point: Point): Id | null {
  const [kind, id = ring.model.lookup?.target ?? null] = labelAt(ring, point)?.id.split(' ') ?? []
  return kind === KEY_LABEL ? id : null
}

/** The nearest node within reach of the point, or else the one whose label is there. */
export function nodeAt(ring: PlacedRing, point: Point): PlacedNode | null {
  let best: PlacedNode | null = null
  let nearest = REACH
  for (const placed of ring.nodes) {
    const away = distanceBetween(placed.point, point)
    if (away <= nearest && (away < nearest || best === null)) {
      best = placed
      nearest = away
    }
  }
  return best ?? ring.byId.get(labelAt(ring, point)?.id ?? '') ?? null
}

/** Whether the point lies on the ring or its key band. */
export function onRing(ring: PlacedRing, point: Point): boolean {
  const { centre, radius, sectorOuter } = ring.frame
  const away = distanceBetween(centre, point)
  return away >= radius - 16 && away <= sectorOuter
}

/** The id at the point's angle, under the current spacing. */
export function idAt(ring: PlacedRing, point: Point): Id {
  const { bits, spacing } = ring.model
  const space = idSpace(bits)
  const turn = trueTurn(spacing, turnAt(ring.frame.centre, point))
  const fine = BigInt(Math.floor(turn * 2 ** 48))
  return toId(space, bits >= 48 ? fine << BigInt(bits - 48) : fine >> BigInt(48 - bits))
}
