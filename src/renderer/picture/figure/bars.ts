/** Key density bars, coloured by whether they lie in the selected arc, in a moving arc, or in neither. */
import { arcHolds, type Bar, barWidth, binCount, densityBars, foldDensity } from '../geometry/density'
import { pointAt, px } from '../geometry/polar'
import { movedArc } from './moves'
import { LIT_ARC_INPUTS, litArc } from './focus'
import type { PlacedRing } from './ring-model'
import type { Shape, Token } from './shape'

export interface TonedBar extends Bar {
  tone: Token
}

export interface Bars {
  bars: readonly TonedBar[]
  width: number
}

/** The inputs of the bars. */
export const BARS_INPUTS = [...LIT_ARC_INPUTS, 'density', 'sight'] as const
type BarsInput = (typeof BARS_INPUTS)[number]

/** The bars of the displayed ring. */
export function ringBars(ring: PlacedRing<BarsInput>): Bars {
  const { frame, model } = ring
  // Bars are redundant when keys are drawn individually.
  if (!model.layers.keys || model.density.length === 0 || model.sight?.keys != null) return { bars: [], width: 0 }
  const bins = binCount(frame.zoom)
  const moving = model.moves.filter((move) => move.isHandedOver).map((move) => movedArc(ring, move))
  const owned = litArc(ring)?.arc ?? null
  const toneAt = (turn: number): Token => {
    if (moving.some((arc) => arcHolds(arc, turn))) return 'move'
    if (model.lookup !== null) return 'line-2'
    return owned !== null && arcHolds(owned, turn) ? 'accent' : 'line-3'
  }
  const bars = densityBars(foldDensity(model.density, bins, model.spacing), frame)
  return { bars: bars.map((bar) => ({ ...bar, tone: toneAt(bar.turn) })), width: barWidth(frame, bins) }
}

/** The bars as shapes, for the export; the window draws them on a canvas. */
export function barsFigure(ring: PlacedRing<BarsInput>): Shape[] {
  const { bars, width } = ringBars(ring)
  const { centre, bandInner } = ring.frame
  return bars.map((bar) => {
    const foot = pointAt(centre, bandInner, bar.turn)
    return {
      tag: 'rect',
      fill: bar.tone,
      attrs: {
        x: px(-width / 2),
        y: px(-bar.height),
        width: px(width),
        height: px(bar.height),
        transform: `translate(${px(foot.x)} ${px(foot.y)}) rotate(${px(bar.turn * 360)})`
      }
    }
  })
}
