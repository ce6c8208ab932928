/** A histogram of lookup hops against Chord's expectation for the ring size, and the longest lookups. Pure. */
import { hopCount } from '../../../shared/model/hops'
import type { LookupView } from '../../../shared/model/types'
import { count } from '../../../shared/util/words'
import { filled, type Shape, stroked, text } from '../../picture/figure/shape'

export interface HopsView {
  /** How many lookups took 0, 1, 2, … hops to the key's predecessor. */
  bins: number[]
  total: number
  mean: number
  /** ½·log₂ N (Stoica et al., ToN §V). */
  expected: number
  /** The lookups with the most hops, then with timeouts, then the slowest. */
  outliers: LookupView[]
}

const OUTLIERS = 8

/** The hop distribution of the successful lookups. */
export function hopsOf(lookups: readonly LookupView[], liveNodes: number): HopsView {
  const found = lookups.filter((lookup) => lookup.ok)
  const counts = found.map(hopCount)
  const bins: number[] = Array.from({ length: Math.max(0, ...counts) + 1 }, () => 0)
  for (const hops of counts) bins[hops] = (bins[hops] ?? 0) + 1
  const sum = counts.reduce((all, hops) => all + hops, 0)
  const outliers = [...found]
    .sort((a, b) => hopCount(b) - hopCount(a) || b.timeouts - a.timeouts || b.tookMs - a.tookMs)
    .slice(0, OUTLIERS)
  return {
    bins: found.length === 0 ? [] : bins,
    total: found.length,
    mean: found.length === 0 ? 0 : sum / found.length,
    expected: liveNodes < 2 ? 0 : Math.log2(liveNodes) / 2,
    outliers
  }
}

/** One bar per hop count, with lines at the mean and at the expected value. */
export function hopsFigure({ bins, mean, expected }: HopsView, width: number, height: number): Shape[] {
  const [left, right, top, bottom] = [16, 16, 48, 22]
  const slots = Math.max(bins.length, Math.ceil(expected) + 2)
  const slot = (width - left - right) / slots
  const most = Math.max(1, ...bins)
  const xOf = (hops: number): number => left + (hops + 0.5) * slot
  const space = height - top - bottom
  const bar = (value: number, hops: number): Shape[] => {
    const tall = (value / most) * space
    const wide = Math.min(36, slot * 0.7)
    const d = `M${(xOf(hops) - wide / 2).toFixed(1)} ${(height - bottom - tall).toFixed(1)}h${wide.toFixed(1)}v${tall.toFixed(1)}h${(-wide).toFixed(1)}Z`
    const label = text({ x: xOf(hops), y: height - bottom - tall - 4 }, count(value), { size: 11, tone: 'fg-3' })
    return value === 0 ? [] : [filled(d, 'line-3'), label]
  }
  // The two labels point away from each other.
  const mark = (hops: number, tone: 'accent' | 'warn', words: string, isLeft: boolean): Shape[] => [
    stroked(`M${xOf(hops).toFixed(1)} ${isLeft ? 18 : 4}V${height - bottom}`, tone, 1.5, { 'stroke-dasharray': '4 3' }),
    text({ x: xOf(hops) + (isLeft ? -6 : 6), y: isLeft ? 26 : 12 }, words, {
      tone,
      size: 11,
      anchor: isLeft ? 'end' : 'start'
    })
  ]
  return [
    stroked(`M${left} ${height - bottom + 0.5}H${width - right}`, 'line-2', 1),
    ...bins.flatMap(bar),
    ...Array.from({ length: slots }, (_, hops) =>
      text({ x: xOf(hops), y: height - 6 }, String(hops), { size: 11, tone: 'fg-3' })
    ),
    ...mark(expected, 'accent', `½·log₂ N = ${expected.toFixed(2)}`, expected < mean),
    ...(bins.length === 0 ? [] : mark(mean, 'warn', `mean ${mean.toFixed(2)}`, mean <= expected))
  ]
}
