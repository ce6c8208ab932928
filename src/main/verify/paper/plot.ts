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
  /** A text above each point, or at the foot of its gap. */
  readonly labels?: readonly (string | null)[]
}

export interface Plot {
  readonly title: string
  /** Sentences under the title. */
  readonly notes?: readonly string[]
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
const DIGIT_WIDTH = 8
const LINE_HEIGHT = 16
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
export function svgOf({ title, notes = [], x, yLabel, legend, series }: Plot): string {
  const ys = series
    .flatMap((one) => [...one.points.map(([, y]) => y), ...(one.spread?.flat() ?? [])])
    .filter(Number.isFinite)
  const noteLines = notes.flatMap((note) => wrapped(note, WIDTH - EDGE.left - EDGE.right))
  const notesHeight = noteLines.length * LINE_HEIGHT
  const scaleY = scaleLinear()
    .domain([0, Math.max(...ys) * 1.05 || 1])
    .nice()
    .range([HEIGHT - EDGE.bottom + notesHeight, EDGE.top + notesHeight])
  const yTicks = scaleY.ticks(6)
  const left = EDGE.left + DIGIT_WIDTH * Math.max(0, ...yTicks.map((tick) => String(tick).length - 3))
  // The bars of several series would hide each other.
  const shiftOf = (i: number): number => (i - (series.length - 1) / 2) * Math.min(5, 24 / series.length)
  const first = x.ticks[0] as number
  const last = x.ticks[x.ticks.length - 1] as number
  const plotRight = WIDTH - EDGE.right
  const inset = x.names === undefined ? 12 : (plotRight - left) / x.ticks.length / 2
  const names = x.names?.map((name) => wrapped(name, 2 * inset - CHAR_WIDTH))
  const bottom = scaleY(0) + EDGE.bottom + LINE_HEIGHT * Math.max(0, ...(names ?? []).map(({ length }) => length - 1))
  const height = bottom + (legend === 'below' ? series.length * LEGEND_STEP : 0)
  const scaleX = (x.log === true ? scaleLog() : scaleLinear())
    .domain([first, last])
    .range([left + inset, plotRight - inset])
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="${escape(title)}">`,
    `<style>${STYLE}\n</style>`,
    `<rect class="ground" width="${WIDTH}" height="${height}" rx="6"/>`,
    `<text class="title" x="${EDGE.left}" y="24">${escape(title)}</text>`,
    ...noteLines.map((note, i) => text(EDGE.left, 26 + (i + 1) * LINE_HEIGHT, note, 'start')),
    ...yTicks.flatMap((tick) => horizontal(tick, left, scaleY(tick))),
    ...(names?.flatMap((lines, i) =>
      lines.map((name, row) => text(scaleX(x.ticks[i] as number), scaleY(0) + 20 + row * LINE_HEIGHT, name, 'middle'))
    ) ?? numberLabels(x.ticks, scaleX, scaleY(0) + 20)),
    text((left + plotRight) / 2, bottom - 12, x.label, 'middle'),
    `<text transform="rotate(-90)" x="${-(HEIGHT - EDGE.bottom + EDGE.top) / 2 - notesHeight}" y="16" text-anchor="middle">${escape(yLabel)}</text>`,
    ...series.flatMap((one, i) =>
      styled(
        one,
        i,
        drawn(one, (value) => scaleX(value) + (one.spread ? shiftOf(i) : 0), scaleY)
      )
    ),
    ...pointLabels(series, scaleX, scaleY),
    ...legendOf(series, legend, bottom),
    '</svg>',
    ''
  ].join('\n')
}

/** Breaks a text into lines of at most `width`, after a space or a comma if there is one. */
function wrapped(content: string, width: number): string[] {
  const chars = Math.max(1, Math.floor(width / CHAR_WIDTH))
  return content.match(new RegExp(`.{1,${chars}}(?:(?<=[ ,])|$)|.{1,${chars}}`, 'gsu')) ?? []
}

/** Draws each label in the colour of its series, and above any label that it would cover. */
function pointLabels(series: readonly Series[], x: Scale, y: Scale): string[] {
  const taken: Point[] = []
  return series.flatMap(({ points, labels = [] }, i) =>
    points.flatMap(([px, py], n) => {
      const label = labels[n]
      if (label == null) return []
      const width = label.length * CHAR_WIDTH
      const atX = Math.min(x(px), WIDTH - width / 2 - CHAR_WIDTH)
      let atY = y(Number.isNaN(py) ? 0 : py) - 8
      const isCovered = ([tx, ty]: Point): boolean => Math.abs(tx - atX) < width && Math.abs(ty - atY) < LINE_HEIGHT - 2
      while (taken.some(isCovered)) atY -= 2
      taken.push([atX, atY])
      return text(atX, atY, label, 'middle', ` style="fill: ${COLOURS[i % COLOURS.length]}"`)
    })
  )
}

/** Leaves out a number that would overlap the one before it. */
function numberLabels(ticks: readonly number[], x: Scale, y: number): string[] {
  let free = -Infinity
  return ticks.flatMap((tick) => {
    const label = String(tick)
    const half = (label.length * CHAR_WIDTH) / 2
    if (x(tick) - half < free) return []
    free = x(tick) + half + CHAR_WIDTH / 2
    return text(x(tick), y, label, 'middle')
  })
}

function styled({ kind }: Series, i: number, parts: string[]): string[] {
  if (kind !== 'varied') return parts
  const [colour, dashes] = [COLOURS[i % COLOURS.length], DASHES[Math.floor(i / COLOURS.length) % DASHES.length]]
  return [`<g stroke="${colour}" fill="${colour}" stroke-dasharray="${dashes}">`, ...parts, '</g>']
}

function horizontal(tick: number, left: number, y: number): string[] {
  const right = WIDTH - EDGE.right
  return [
    `<line class="grid" x1="${left}" x2="${right}" y1="${round(y)}" y2="${round(y)}"/>`,
    text(left - 8, y + 4, String(tick), 'end')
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

function legendOf(series: readonly Series[], corner: Plot['legend'], bottom: number): string[] {
  const x = corner === 'top right' ? WIDTH - EDGE.right - LEGEND_WIDTH : EDGE.left + 20
  const lowest = bottom - EDGE.bottom - 8 - series.length * LEGEND_STEP
  const y = corner === 'below' ? bottom + 4 : corner === 'bottom left' ? lowest : EDGE.top + 14
  return series.flatMap((one, i) => entry(one, i, x, y + i * LEGEND_STEP))
}

function entry(series: Series, i: number, x: number, y: number): string[] {
  const { name, kind } = series
  const sample = kind === 'paper' ? '' : `<path class="line ${kind}" d="M${x},${y}h24"/>`
  return [...styled(series, i, [sample, mark(kind, x + 12, y)]), text(x + 34, y + 4, name, 'start')]
}

function text(x: number, y: number, content: string, anchor: 'start' | 'middle' | 'end', style = ''): string {
  return `<text x="${round(x)}" y="${round(y)}" text-anchor="${anchor}"${style}>${escape(content)}</text>`
}

function round(value: number): number {
  return Math.round(value * 10) / 10
}
