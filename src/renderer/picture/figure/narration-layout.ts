/** Lays out the close-up of a narration: pointers around a row of nodes, lanes for messages, and each node's keys. */
import type { CloseUp } from '../../../shared/narration/close-up-types'
import type { RingFrame } from '../geometry/frame'
import type { Point } from '../geometry/polar'
import type { Layout, Space } from './close-up-layout'

export interface NarrationLayout extends Layout {
  readonly xs: readonly number[]
  /** The y of each lane. */
  readonly lanes: readonly number[]
  /** The baseline of the roles. */
  readonly roleY: number
  /** The top and bottom of the columns, and the baseline of the line beneath them. */
  readonly top: number
  readonly bottom: number
  readonly footY: number
}

/** The smallest ring that holds a narration, and the height that a narration needs outside the ring, px. */
export const MIN_NARRATION_RADIUS_PX = 170
export const NARRATION_HEIGHT_PX = 250
/** In a smaller ring, the labels of the axis would collide with those of a narration. */
export const AXIS_RADIUS_PX = 290
/** The height at which a narration has its full size. */
const FULL_HEIGHT_PX = 375
const MAX_SPACING_PX = 112

/** In a narrower column, the name of a key is not legible, px. */
const MIN_SPACING_PX = 50
/** A close-up beside the ring takes this share of the free width, which must be at least this much, px. */
const BESIDE_SHARE = 0.56
const MIN_FREE_BESIDE_PX = 600

export const fitsInside = (radius: number, columns: number): boolean =>
  radius >= MIN_NARRATION_RADIUS_PX &&
  2 * narrationSpaceIn({ x: 0, y: 0 }, radius).halfWidth >= columns * MIN_SPACING_PX

/** How a ring that is too small for a close-up makes space for it: below itself, or else beside itself. */
export function spaceForCloseUp(
  columns: number,
  { radius, zoom, from, to, height }: RingFrame
): { wantedBelow?: number; spaceBeside?: number } {
  if (columns === 0 || zoom !== 1 || fitsInside(radius, columns)) return {}
  const free = to - from
  return free >= MIN_FREE_BESIDE_PX && free > height
    ? { spaceBeside: Math.round(free * BESIDE_SHARE) }
    : { wantedBelow: NARRATION_HEIGHT_PX }
}

/** The space inside a ring. The keys need its width at the bottom, where the arrows at the top do not. */
export const narrationSpaceIn = ({ x, y }: Point, radius: number): Space => ({
  centre: { x, y: y - 24 },
  halfWidth: radius * 0.83,
  halfHeight: Math.max(NARRATION_HEIGHT_PX / 2, radius * 0.64),
  reach: radius
})

export function narrationLayout({ columns }: CloseUp, { centre, halfWidth, halfHeight }: Space): NarrationLayout {
  const spacing = Math.min(MAX_SPACING_PX, (2 * halfWidth) / columns.length)
  const share = Math.min(
    (spacing - 60) / 36,
    (2 * halfHeight - NARRATION_HEIGHT_PX) / (FULL_HEIGHT_PX - NARRATION_HEIGHT_PX)
  )
  const sized = (least: number, most: number): number => least + Math.max(0, Math.min(1, share)) * (most - least)
  const [r, font, chipPitch, lanePitch] = [sized(16, 24), sized(10, 12), sized(18, 25), sized(19, 24)]
  // Longer arrows rise only a little more, so that they clear the lanes.
  const apex = (span: number): number => r + sized(9, 12) + (span > 1 ? sized(21, 40) + sized(1, 4) * (span - 2) : 0)
  const half = apex(2) + font + 4
  const chips = Math.max(...columns.map((column) => column.chips.length))
  const laneCount = chips === 0 && share > 0 ? 3 : 2
  const roleOffset = half + laneCount * lanePitch + font + 3
  const fixed = half + roleOffset + 7 + font + 4
  const chipRows = Math.min(chips, Math.max(1, Math.floor((2 * halfHeight - fixed) / chipPitch)))
  const y = centre.y - (fixed + chipRows * chipPitch) / 2 + half
  const chipsY = y + roleOffset + 7
  const bottom = chipsY + chipRows * chipPitch + 3
  return {
    xs: columns.map((_, i) => centre.x + (i - (columns.length - 1) / 2) * spacing),
    spacing,
    y,
    r,
    font,
    apex,
    lanes: Array.from({ length: laneCount }, (_, lane) => y + half + (lane + 0.5) * lanePitch),
    roleY: y + roleOffset,
    chipsY,
    chipPitch,
    chipRows,
    top: y - r - sized(4, 8),
    bottom,
    footY: bottom + font + sized(2, 5),
    headingY: 0,
    listY: y + half + font
  }
}
