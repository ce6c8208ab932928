/** Draws one step of a walkthrough: the ring as it was at that step, with the step's close-up or text in the middle. */
import type { Id } from '../../../shared/ring/ids'
import type { Scene, Step, Walkthrough } from '../../../shared/walkthrough/types'
import { ringFigure } from '../../picture/figure/ring-figure'
import { type PlacedRing, placeRing, type RingModel } from '../../picture/figure/ring-model'
import { ringNodes } from '../../picture/figure/ring-node'
import { circle, filled, type Shape, stroked, text } from '../../picture/figure/shape'
import { arcArrow, circlePath, sectorPath } from '../../picture/geometry/arcs'
import type { RingFrame } from '../../picture/geometry/frame'
import { clockwise, pointAt, px } from '../../picture/geometry/polar'
import { evenSpacing, TRUE_SPACING } from '../../picture/geometry/spacing'
import { isOnRing } from '../../state/model/members'
import { DEFAULT_PREFERENCES, type Spacing } from '../../state/window/preferences'
import { closeUpFigure, type Entering, type Figure } from '../../picture/figure/close-up'
import { fits, type Space } from '../../picture/figure/close-up-layout'
import { narrationFigure } from '../../picture/figure/narration-figure'
import {
  AXIS_RADIUS_PX,
  MIN_NARRATION_RADIUS_PX,
  narrationLayout,
  narrationSpaceIn
} from '../../picture/figure/narration-layout'
import { fingerFigure, flightFigure, messageFigure, rangeFigure, turnOn } from '../../picture/figure/scene-marks'

/** In a smaller ring, nothing is legible. The close-up then takes the whole stage, beside a thumbnail of the ring. */
export const MIN_CLOSE_UP_RADIUS_PX = 140
const THUMBNAIL_PX = 24
const LAYERS = { ...DEFAULT_PREFERENCES.layers, fingers: false, successors: false, predecessors: false, arcs: false }

/** What a step's ring takes from the live one: the keys that get a label, and the user's spacing. */
export interface LiveStyle {
  keyIds: readonly Id[]
  spacing: Spacing
}

/** The figure of a step, and the ring in it; null if only a thumbnail is drawn. `height` is the space above the caption. */
export function stepFigure(
  walkthrough: Walkthrough,
  step: Step,
  frame: RingFrame,
  height: number,
  style: LiveStyle
): Figure & { ring: PlacedRing | null } {
  const { scene } = step
  const ring = placeRing(modelOf(walkthrough, step, style), frame)
  const { centre, radius } = frame
  const isNarration = scene.closeUp?.range !== undefined
  const inside: Space = isNarration
    ? narrationSpaceIn(centre, radius)
    : { centre, halfWidth: radius * 0.8, halfHeight: radius * 0.6, reach: radius - 16 }
  const isTooSmall = isNarration
    ? radius < MIN_NARRATION_RADIUS_PX
    : radius < MIN_CLOSE_UP_RADIUS_PX || (scene.closeUp !== undefined && !fits(scene.closeUp, inside))
  const hasMiddle = hasCloseUp(scene)
  if (hasMiddle && isTooSmall) {
    const halfWidth = Math.min(300, (frame.to - frame.from) / 2 - 12)
    const space = {
      // Not the ring's centre, which stays put when a panel overlays the stage.
      centre: { x: (frame.from + frame.to) / 2, y: height / 2 + 8 },
      halfWidth,
      halfHeight: height / 2 - 12,
      reach: halfWidth - 48
    }
    const middle = middleFigure(scene, space)
    return { ring: null, still: [...thumbnail(ring, scene), ...middle.still], entering: middle.entering }
  }
  const middle = middleFigure(scene, inside)
  const around = sceneOnRing(ring, scene, hasMiddle)
  // The backdrop hides the line between the sides of a partition.
  const backdrop =
    scene.sides !== undefined && scene.closeUp !== undefined ? [circle(centre, radius - 12, { fill: 'bg' })] : []
  return {
    ring,
    still: [...around.still, ...backdrop, ...middle.still],
    entering: [...around.entering, ...middle.entering]
  }
}

/** The ring of a step without its close-up, for a stage that shows the two apart. */
export function stepRingFigure(
  walkthrough: Walkthrough,
  step: Step,
  frame: RingFrame,
  style: LiveStyle
): Figure & { ring: PlacedRing } {
  const ring = placeRing(modelOf(walkthrough, step, style), frame)
  return { ring, ...sceneOnRing(ring, step.scene, hasCloseUp(step.scene)) }
}

/** The close-up or text of a step, filling a box of its own. */
export function stepCloseUpFigure({ scene }: Step, width: number, height: number): Figure {
  const halfWidth = Math.min(300, width / 2 - 8)
  const centre = { x: width / 2, y: height / 2 }
  return middleFigure(scene, { centre, halfWidth, halfHeight: height / 2 - 12, reach: halfWidth - 16 })
}

export const hasCloseUp = ({ closeUp, text: lines }: Scene): boolean => closeUp !== undefined || lines !== undefined

function sceneOnRing(ring: PlacedRing, scene: Scene, hasMiddle: boolean): Figure {
  const still = [
    ...shadedArc(ring, scene),
    ...rangeFigure(ring, scene),
    ...fingerFigure(ring, scene),
    ...ringFigure(ring.model, ring.frame, {
      ticks: scene.closeUp?.range === undefined || ring.frame.radius >= AXIS_RADIUS_PX,
      sides: hasMiddle
    }),
    ...messageFigure(ring, scene),
    ...marks(ring, scene)
  ]
  return { still, entering: [...waveFigure(ring, scene), ...flightFigure(ring, scene)] }
}

function modelOf(
  { bits, density, followed = [], nodeClock }: Walkthrough,
  { nodes, atMs, scene }: Step,
  { keyIds, spacing }: LiveStyle
): RingModel {
  const members = ringNodes(
    nodes.filter((node) => isOnRing(node, atMs)),
    bits,
    []
  )
  return {
    nodes: members,
    keyIds,
    behind: new Map(),
    selected: null,
    hovered: null,
    lookup: scene.route ?? null,
    moves: [],
    sides: scene.sides ?? [],
    layers: LAYERS,
    spacing: spacing === 'even' ? evenSpacing(members.map(({ turn }) => turn)) : TRUE_SPACING,
    density,
    followed,
    ...(nodeClock && { nodeClock }),
    atMs,
    bits
  }
}

function middleFigure({ closeUp, text: lines }: Scene, space: Space): Figure {
  if (closeUp?.range !== undefined) return narrationFigure(closeUp, narrationLayout(closeUp, space))
  if (closeUp !== undefined) return closeUpFigure(closeUp, space)
  if (lines === undefined) return { still: [], entering: [] }
  const longest = Math.max(...lines.map(({ length }) => length))
  const size = Math.max(11, Math.min(15, Math.floor((2 * space.halfWidth) / (longest * 0.56))))
  const pitch = size * 1.7
  const { x, y } = space.centre
  const top = y - (lines.length * pitch) / 2
  const width = longest * size * 0.56 + 16
  // The backdrop hides the line between the sides of a partition.
  const attrs = { x: px(x - width / 2), y: px(top - 6), width: px(width), height: px(lines.length * pitch + 12), rx: 8 }
  const isNumbered = /^\d\. /.test(lines[1] ?? '')
  const rows = lines.map((line, i) => {
    const style =
      i === 0
        ? ({ tone: 'fg', size: size + 2, weight: 600 } as const)
        : { size, anchor: isNumbered ? ('start' as const) : ('middle' as const) }
    return text(
      { x: i > 0 && isNumbered ? x - (longest * size * 0.5) / 2 : x, y: top + (i + 0.7) * pitch },
      line,
      style
    )
  })
  return { still: [{ tag: 'rect', fill: 'bg', attrs }, ...rows], entering: [] }
}

function arcOf(ring: PlacedRing, { ranges, arc = ranges?.[0] }: Scene): { from: number; length: number } | null {
  const [from, to] = (arc ?? []).map((id) => turnOn(ring, id))
  if (from === undefined || to === undefined) return null
  return { from, length: clockwise(from, to) || 0.9999 }
}

/** Shades the part of the ring that the close-up magnifies, and a little more, so that a sliver is visible too. */
function shadedArc(ring: PlacedRing, scene: Scene): Shape[] {
  const arc = arcOf(ring, scene)
  if (arc === null || scene.arc === undefined) return []
  const { centre, radius } = ring.frame
  const margin = Math.min(0.006, (0.9999 - arc.length) / 2)
  const shaded = { from: arc.from - margin, to: arc.from + arc.length + margin }
  return [filled(sectorPath(centre, radius - 11, radius + 11, shaded), 'accent', 0.2)]
}

function marks(ring: PlacedRing, { marked, route, sides, closeUp }: Scene): Shape[] {
  if ((route?.path.length ?? 0) > 0 || (sides !== undefined && closeUp === undefined)) return []
  return [...new Set(marked)].flatMap((id) => {
    const placed = ring.byId.get(id)
    return placed?.glyph === 'running' ? [circle(placed.point, placed.r + 1, { fill: 'fg' })] : []
  })
}

function waveFigure(ring: PlacedRing, { wave = [] }: Scene): Entering[] {
  return wave.flatMap(([sender, receiver], index) => {
    const [from, to] = [ring.byId.get(sender), ring.byId.get(receiver)]
    if (from === undefined || to === undefined) return []
    const options = { atStart: 4, atEnd: 4, head: 8, sweep: -clockwise(to.turn, from.turn) }
    const arrow = arcArrow(ring.frame.centre, ring.frame.radius - 16, from.turn, to.turn, options)
    const order = (index * 8) / Math.max(8, wave.length)
    return arrow === null ? [] : [{ shapes: [stroked(arrow.line, 'ok', 2), filled(arrow.head, 'ok')], dx: 0, order }]
  })
}

function thumbnail(ring: PlacedRing, scene: Scene): Shape[] {
  // Under Add node. The player's buttons take the other corner.
  const centre = { x: ring.frame.from + THUMBNAIL_PX + 16, y: THUMBNAIL_PX + 60 }
  const arc = arcOf(ring, scene)
  const shade =
    arc === null
      ? []
      : [stroked(circlePath(centre, THUMBNAIL_PX, arc.from, arc.length), 'accent', 7, { 'stroke-opacity': 0.4 })]
  const dots = ring.nodes.map(({ node, turn }) =>
    circle(pointAt(centre, THUMBNAIL_PX, turn), 2, { fill: scene.marked.includes(node.id) ? 'fg' : 'line-3' })
  )
  return [circle(centre, THUMBNAIL_PX, { stroke: 'line-3' }), ...shade, ...dots]
}
