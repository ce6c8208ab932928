/** Canvas drawing at the screen's pixel density. */
import type { Bars } from './figure/bars'
import { filled, type Shape, stroked } from './figure/shape'
import type { Palette } from './figure/standalone'
import { diamondPath } from './geometry/arcs'
import type { RingFrame } from './geometry/frame'
import { type Box, TAU } from './geometry/polar'
import { stageScale } from './geometry/stage-scale'
import { KEY_TONES, type KeyMark } from './sight'

/** Fits the canvas to its CSS size and the screen's density, and clears it. Null without a 2D context. */
export function cleared(canvas: HTMLCanvasElement, width: number, height: number): CanvasRenderingContext2D | null {
  const context = canvas.getContext('2d')
  if (context === null) return null
  const density = (globalThis.devicePixelRatio || 1) * stageScale()
  const [deviceWidth, deviceHeight] = [Math.round(width * density), Math.round(height * density)]
  if (canvas.width !== deviceWidth || canvas.height !== deviceHeight) {
    canvas.width = deviceWidth
    canvas.height = deviceHeight
  }
  context.setTransform(density, 0, 0, density, 0, 0)
  context.clearRect(0, 0, width, height)
  return context
}

/** Room around the key band for the widest stroke and a node's flash, px. */
const RING_MARGIN_PX = 8

/** The part of the stage that the ring and its key band cover. Its edges lie on whole pixels. */
export function ringBox({ centre, sectorOuter, width, height }: RingFrame): Box {
  const reach = sectorOuter + RING_MARGIN_PX
  const [x, y] = [Math.max(0, Math.floor(centre.x - reach)), Math.max(0, Math.floor(centre.y - reach))]
  const [right, bottom] = [Math.min(width, Math.ceil(centre.x + reach)), Math.min(height, Math.ceil(centre.y + reach))]
  return { x, y, width: Math.max(1, right - x), height: Math.max(1, bottom - y) }
}

/**
 * Like `cleared`, for a canvas that covers only `ringBox`. The context takes the stage's coordinates. Without a GPU, a
 * frame costs in proportion to the canvas's area.
 */
export function clearedRing(canvas: HTMLCanvasElement, frame: RingFrame): CanvasRenderingContext2D | null {
  const { x, y, width, height } = ringBox(frame)
  Object.assign(canvas.style, { left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` })
  const context = cleared(canvas, width, height)
  context?.translate(-x, -y)
  return context
}

/** Draws the key bars, one path per tone. */
export function drawBars(
  context: CanvasRenderingContext2D,
  frame: RingFrame,
  { bars, width }: Bars,
  palette: Palette
): void {
  const { centre, bandInner } = frame
  for (const tone of new Set(bars.map((bar) => bar.tone))) {
    context.fillStyle = palette[tone]
    context.beginPath()
    for (const bar of bars) {
      if (bar.tone !== tone) continue
      const [sin, cos] = [Math.sin(bar.turn * TAU), Math.cos(bar.turn * TAU)]
      const half = width / 2
      const corner = (along: number, out: number): [number, number] => [
        centre.x + (bandInner + out) * sin + along * cos,
        centre.y - (bandInner + out) * cos + along * sin
      ]
      context.moveTo(...corner(-half, 0))
      context.lineTo(...corner(half, 0))
      context.lineTo(...corner(half, bar.height))
      context.lineTo(...corner(-half, bar.height))
      context.closePath()
    }
    context.fill()
  }
}

const MARK = 3.5

/** What `drawKeys` draws, as shapes. */
export function marksFigure(marks: readonly KeyMark[]): Shape[] {
  return marks.map(({ point, state }) => {
    const path = diamondPath(point, 2 * MARK)
    return isSolid(state) ? filled(path, KEY_TONES[state]) : stroked(path, KEY_TONES[state], 1)
  })
}

const isSolid = (state: KeyMark['state']): boolean => state === 'held' || state === 'arrived'

/** Draws individual keys as diamonds: hollow if the key is waiting to move or misplaced, otherwise filled. */
export function drawKeys(context: CanvasRenderingContext2D, marks: readonly KeyMark[], palette: Palette): void {
  for (const { point, state } of marks) {
    const { x, y } = point
    context.beginPath()
    context.moveTo(x, y - MARK)
    context.lineTo(x + MARK, y)
    context.lineTo(x, y + MARK)
    context.lineTo(x - MARK, y)
    context.closePath()
    context.fillStyle = context.strokeStyle = palette[KEY_TONES[state]]
    if (isSolid(state)) context.fill()
    else context.stroke()
  }
}
