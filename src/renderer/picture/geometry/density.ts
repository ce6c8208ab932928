/** Folds the key density of the whole circle into the bins that are drawn as bars. */
import type { RingFrame } from './frame'
import { clockwise, TAU, wrapTurn } from './polar'
import { shownTurn, type Spacing } from './spacing'

/** An arc of the picture, clockwise from `from` to `to`, in turns. */
export interface DensityArc {
  from: number
  to: number
}

export interface Bar {
  /** The middle of the bar, in display turns. */
  turn: number
  height: number
  keys: number
}

const BASE_BINS = 180
const MAX_BINS = 1440
const LEAST_HEIGHT = 3

/** 180 bins of 2 degrees, and more when zoomed in, as far as space and data allow. */
export function binCount(zoom: number): number {
  let bins = BASE_BINS
  while (bins < MAX_BINS && bins * 2 <= BASE_BINS * zoom) bins *= 2
  return bins
}

/** Sums `density` into `bins` display bins. With even spacing, each source bin goes where its middle is drawn. */
export function foldDensity(density: readonly number[], bins: number, spacing: Spacing): number[] {
  const folded = new Array<number>(bins).fill(0)
  for (let index = 0; index < density.length; index++) {
    const keys = density[index] ?? 0
    if (keys === 0) continue
    const shown = shownTurn(spacing, (index + 0.5) / density.length)
    const bin = Math.min(bins - 1, Math.floor(shown * bins))
    folded[bin] = (folded[bin] ?? 0) + keys
  }
  return folded
}

/** One bar per non-empty bin. The fullest bin fills the band's height, unless it holds very few keys. */
export function densityBars(folded: readonly number[], frame: RingFrame): Bar[] {
  const most = Math.max(4, ...folded)
  return folded.flatMap((keys, index) =>
    keys === 0
      ? []
      : [
          {
            turn: (index + 0.5) / folded.length,
            height: Math.max(LEAST_HEIGHT, (keys / most) * frame.bandHeight),
            keys
          }
        ]
  )
}

/** Bars are 6 px wide, 3.5 px on a short stage, and narrower when bins are closer together. */
export function barWidth(frame: RingFrame, bins: number): number {
  return Math.min(frame.small ? 3.5 : 6, ((TAU * frame.bandInner) / bins) * 0.62)
}

/** Whether `turn` lies in the arc; an arc that ends where it starts is the whole circle. */
export function arcHolds(arc: DensityArc, turn: number): boolean {
  const length = arcLength(arc)
  return length >= 1 || clockwise(arc.from, turn) <= length
}

/** Length of the arc in turns, 0 < length ≤ 1. */
export function arcLength(arc: DensityArc): number {
  const length = wrapTurn(arc.to - arc.from)
  return length === 0 ? 1 : length
}
