/** Draws the SVG charts of `paper` and `measure`, on a white background of their own. */
import { scaleLinear, scaleLog } from 'd3-scale'
import { line } from 'd3-shape'
import { escape } from 'html-escaper'

export type Point = readonly [x: number, y: number]

/**
 * `paper`: hollow marks; `ours`, `other`: a line with filled marks; `formula`: a dashed line without marks; `varied`:
 * like `ours`, in a style of its own for each series.
 */
export type SeriesKind = 'paper' | 'ours' | 'other' | 'formula' | 'varied'

export interface Series {
  readonly name: string
  readonly kind: SeriesKind
  /** A point whose y is NaN leaves a gap. */
  readonly points: readonly Point[]
  /** A vertical bar for each point. */
  readonly spread?: readonly (readonly [low: number, high: number])[]
}

export interface Plot {
  readonly title: string
  readonly x: {
    readonly label: string
    readonly ticks: readonly number[]
    readonly log?: boolean
    /** The text of each tick, if it is not its number. */
    readonly names?: readonly string[]
  }
  readonly yLabel: string
  /** The corner that the lines leave free, or an area under the chart. */
  readonly legend: 'top left' | 'top right' | 'bottom left' | 'below'
  readonly series: readonly Series[]
}

const WIDTH = 720
const HEIGHT = 400
const EDGE = { left: 56, right: 16, top: 40, bottom: 52 }
const LEGEND_STEP = 18
const LEGEND_WIDTH = 220
const CHAR_WIDTH = 7
const COLOURS = ['#0b62c4', '#b4460f', '#1a7f4b', '#8e3fb0', '#1f2933', '#c2185b']
const DASHES = ['none', '8 4', '2 3', '10 3 2 3']

/** One colour scheme, because LibreOffice applies most rules of a media query unconditionally. */
const STYLE = `
  .ground { fill: #ffffff }
  .grid { stroke: #dde3ea }
  text { fill: #1f2933; font-size: 13px; font-family: system-ui, sans-serif }
  .title { font-size: 15px; font-weight: 600 }
  .line { fill: none; stroke-width: 2 }
  .paper { fill: none; stroke: #b4460f; stroke-width: 2 }
  .ours { stroke: #0b62c4 } .ours.mark { fill: #0b62c4 }
  .other { stroke: #1a7f4b } .other.mark { fill: #1a7f4b }
  .formula { stroke: #66717e; stroke-dasharray: 5 4 }`

type Scale = (value: number) => number

/** The chart as a whole SVG document. */
export function svgOf({ title, x, yLabel, legend, series }: Plot): string {
  const ys = series
    .flatMap((one) => [...one.points.map(([, y]) => y), ...(one.spread?.flat() ?? [])])
    .filter(Number.isFinite)
  const height = HEIGHT + (legend === 'below' ? series.length * LEGEND_STEP : 0)
  // The bars of several series would hide each other.
  const shiftOf = (i: number): number => (i - (series.length - 1) / 2) * Math.min(5, 24 / series.length)
  const first = x.ticks[0] as number
  const last = x.ticks[x.ticks.length - 1] as number
  const plotRight = WIDTH - EDGE.right
  const inset = x.names === undefined ? 12 : (plotRight - EDGE.left) / x.ticks.length / 2
  const scaleX = (x.log === true ? scaleLog() : scaleLinear())
    .domain([first, last])
    .range([EDGE.left + inset, plotRight - inset])
  const scaleY = scaleLinear()
    .domain([0, Math.max(...ys) * 1.05 || 1])
    .nice()
    .range([HEIGHT - EDGE.bottom, EDGE.top])
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="${escape(title)}">`,
    `<style>${STYLE}\n</style>`,
    `<rect class="ground" width="${WIDTH}" height="${height}" rx="6"/>`,
    `<text class="title" x="${EDGE.left}" y="24">${escape(title)}</text>`,
    ...scaleY.ticks(6).flatMap((tick) => horizontal(tick, scaleY(tick))),
    ...tickLabels(x, scaleX),
    text((EDGE.left + plotRight) / 2, HEIGHT - 12, x.label, 'middle'),
    `<text transform="rotate(-90)" x="${-(HEIGHT - EDGE.bottom + EDGE.top) / 2}" y="16" text-anchor="middle">${escape(yLabel)}</text>`,
    ...series.flatMap((one, i) =>
      styled(
        one,
        i,
        drawn(one, (value) => scaleX(value) + (one.spread ? shiftOf(i) : 0), scaleY)
      )
    ),
    ...legendOf(series, legend),
    '</svg>',
    ''
  ].join('\n')
}

/** Leaves out a label that would overlap the one before it. */
function tickLabels({ ticks, names }: Plot['x'], x: Scale): string[] {
  let free = -Infinity
  return ticks.flatMap((tick, i) => {
    const label = names?.[i] ?? String(tick)
    const half = (label.length * CHAR_WIDTH) / 2
    if (x(tick) - half < free) return []
    free = x(tick) + half + CHAR_WIDTH / 2
    return text(x(tick), HEIGHT - EDGE.bottom + 20, label, 'middle')
  })
}

function styled({ kind }: Series, i: number, parts: string[]): string[] {
  if (kind !== 'varied') return parts
  const [colour, dashes] = [COLOURS[i % COLOURS.length], DASHES[Math.floor(i / COLOURS.length) % DASHES.length]]
  return [`<g stroke="${colour}" fill="${colour}" stroke-dasharray="${dashes}">`, ...parts, '</g>']
}

function horizontal(tick: number, y: number): string[] {
  const right = WIDTH - EDGE.right
  return [
    `<line class="grid" x1="${EDGE.left}" x2="${right}" y1="${round(y)}" y2="${round(y)}"/>`,
    text(EDGE.left - 8, y + 4, String(tick), 'end')
  ]
}

function drawn({ kind, points, spread = [] }: Series, x: Scale, y: Scale): string[] {
  const path =
    line<Point>(
      (point) => round(x(point[0])),
      (point) => round(y(point[1]))
    ).defined(([, py]) => !Number.isNaN(py))(points) ?? ''
  const marks = points.flatMap(([px, py], i) => {
    if (Number.isNaN(py)) return []
    const [low, high] = spread[i]?.map((value) => round(y(value))) ?? []
    const bar = `<path fill="none" stroke-dasharray="none" d="M${round(x(px) - 3)},${low}h6h-3V${high}h-3h6"/>`
    return [...(low === high ? [] : [bar]), mark(kind, x(px), y(py))]
  })
  return [...(kind === 'paper' ? [] : [`<path class="line ${kind}" d="${path}"/>`]), ...marks]
}

function mark(kind: SeriesKind, x: number, y: number): string {
  if (kind === 'formula') return ''
  return `<circle class="${kind} mark" cx="${round(x)}" cy="${round(y)}" r="${kind === 'paper' ? 6 : 3}"/>`
}

function legendOf(series: readonly Series[], corner: Plot['legend']): string[] {
  const x = corner === 'top right' ? WIDTH - EDGE.right - LEGEND_WIDTH : EDGE.left + 20
  const lowest = HEIGHT - EDGE.bottom - 8 - series.length * LEGEND_STEP
  const y = corner === 'below' ? HEIGHT + 4 : corner === 'bottom left' ? lowest : EDGE.top + 14
  return series.flatMap((one, i) => entry(one, i, x, y + i * LEGEND_STEP))
}

function entry(series: Series, i: number, x: number, y: number): string[] {
  const { name, kind } = series
  const sample = kind === 'paper' ? '' : `<path class="line ${kind}" d="M${x},${y}h24"/>`
  return [...styled(series, i, [sample, mark(kind, x + 12, y)]), text(x + 34, y + 4, name, 'start')]
}

function text(x: number, y: number, content: string, anchor: 'start' | 'middle' | 'end'): string {
  return `<text x="${round(x)}" y="${round(y)}" text-anchor="${anchor}">${escape(content)}</text>`
}

function round(value: number): number {
  return Math.round(value * 10) / 10
}
