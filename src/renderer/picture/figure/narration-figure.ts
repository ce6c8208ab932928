/** Draws the close-up of a narration, live and in the replay: pointers, roles, keys, votes and cuts. Pure. */
import { nodeLabel } from '../../../shared/ring/ids'
import { count } from '../../../shared/util/words'
import type { Arrow, CloseUp, Column, RangeNotes } from '../../../shared/narration/close-up-types'
import { arrowChord } from '../geometry/chords'
import { px } from '../geometry/polar'
import { ARROWS, dashed, type Figure, laidOutFigure, listFigure, pill } from './close-up'
import { circle, filled, type Shape, stroked, text } from './shape'
import type { NarrationLayout } from './narration-layout'

/** The words "successor" and "predecessor" need columns this far apart, px. */
const WORDS_SPACING_PX = 72

/** The smallest font of a role, px, and the mean width of a letter in font sizes. */
const MIN_ROLE_PX = 9
const LETTER = 0.58
/** The name of the range needs a column this wide, px. Otherwise it stands under the keys. */
const MIN_MARGIN_PX = 54

export function narrationFigure(closeUp: CloseUp, layout: NarrationLayout): Figure {
  const { columns, range = { cuts: [] }, list } = closeUp
  const isPointer = ({ label }: Arrow): boolean => label === 'successor' || label === 'predecessor'
  const arrows = closeUp.arrows.map((arrow) =>
    isPointer(arrow) && layout.spacing < WORDS_SPACING_PX ? { ...arrow, label: arrow.label.slice(0, 4) } : arrow
  )
  const messages = arrows.filter(({ lane }) => lane !== undefined)
  // The label of a failed call is drawn last, over the pointer that replaces it.
  const inner = arrows
    .filter(({ lane, outside }) => lane === undefined && outside === undefined)
    .sort((a, b) => Number(a.state === 'failed') - Number(b.state === 'failed'))
  const { still, entering } = laidOutFigure(
    { ...closeUp, arrows: inner, columns: columns.map((column) => ({ ...column, role: '' })) },
    layout
  )
  const lastLane = layout.lanes.length - 1
  const middle = middleOf(layout.xs)
  const clearOfCut = (shape: Shape): Shape => (range.cuts.length > 0 ? withHalo(shape) : shape)
  return {
    still: [
      ...columns.flatMap((column, i) => backdrop(column, layout.xs[i] ?? 0, range, layout)),
      ...range.cuts.flatMap((i) => cut((layout.xs[i] ?? 0) - layout.spacing / 2, layout)),
      ...[...still, ...arrows.flatMap((arrow) => stub(arrow, layout))].map(clearOfCut),
      ...columns.flatMap((column, i) => roleAndVote(column, layout.xs[i] ?? 0, layout)),
      ...notes(closeUp, range, layout),
      ...(list === undefined
        ? []
        : listFigure(
            messages.length === 0 ? list : { ...list, title: '' },
            { centre: { x: middle, y: 0 }, halfWidth: 0.55 * layout.spacing * Math.max(5, columns.length) },
            { ...layout, listY: (layout.lanes[1] ?? 0) - layout.font - 6 }
          ).map(clearOfCut))
    ],
    entering: [
      ...entering.map((part) => ({ ...part, shapes: part.shapes.map(clearOfCut) })),
      // A single message takes the lane next to the keys, unless a list is there.
      ...messages.map((arrow) =>
        message(arrow, messages.length === 1 && list === undefined ? lastLane : (arrow.lane ?? 0), layout)
      )
    ]
  }
}

const middleOf = (xs: readonly number[]): number => ((xs[0] ?? 0) + (xs.at(-1) ?? 0)) / 2

/** Keeps a label legible where a line passes behind it. */
const withHalo = (shape: Shape): Shape =>
  shape.tag === 'text' && shape.font === 'sans'
    ? { ...shape, stroke: 'bg', attrs: { ...shape.attrs, 'stroke-width': 5, 'paint-order': 'stroke' } }
    : shape

/** A band that ties a node to its keys, or else a lifeline for its messages. */
function backdrop({ role }: Column, x: number, { keys }: RangeNotes, layout: NarrationLayout): Shape[] {
  const { spacing, top, bottom, lanes, roleY, font } = layout
  if (keys === undefined) return [stroked(`M${px(x)},${px((lanes[0] ?? 0) - 10)}V${px(roleY - font - 2)}`, 'line-2', 1)]
  if (role === '') return []
  const gap = spacing < WORDS_SPACING_PX ? 2 : 4
  const box = { x: px(x - (spacing - gap) / 2), y: px(top), width: px(spacing - gap), height: px(bottom - top), rx: 8 }
  return [{ tag: 'rect', fill: 'fg', attrs: { ...box, 'fill-opacity': 0.04 } }]
}

function cut(x: number, { y, apex, font, bottom }: NarrationLayout): Shape[] {
  const top = y - apex(2)
  return [
    stroked(`M${px(x)},${px(top)}V${px(bottom)}`, 'bad', 2, dashed('6 4')),
    text({ x, y: top - 5 }, 'cut', { tone: 'bad', size: font, weight: 600 })
  ]
}

/** A pointer to a node that has no column. It leaves the row, and names its target. */
function stub({ from, side, state, label, outside }: Arrow, { xs, y, r, font, apex }: NarrationLayout): Shape[] {
  const x = xs[from]
  if (outside === undefined || x === undefined) return []
  const { tone, width, dash } = ARROWS[state]
  const direction = side === 'above' ? -1 : 1
  const [start, end] = [y + direction * (r + 2), y + direction * (apex(1) + apex(2)) * 0.52]
  const { line, head } = arrowChord(
    { from: { x, y: start }, control: { x, y: (start + end) / 2 }, to: { x, y: end } },
    8
  )
  const name = text({ x, y: end + (side === 'above' ? -4 : font + 1) }, `${label} ${nodeLabel(outside)}`, {
    tone,
    size: font
  })
  return [stroked(line, tone, width, dashed(dash)), filled(head, tone), name]
}

function message({ from, to, label, state }: Arrow, lane: number, layout: NarrationLayout): Figure['entering'][number] {
  const [left = 0, right = 0, y = 0] = [layout.xs[from], layout.xs[to], layout.lanes[lane]]
  const middle = { x: (left + right) / 2, y }
  const { line, head } = arrowChord({ from: { x: left, y }, control: middle, to: { x: right, y } }, 9)
  const { tone, width, dash } = ARROWS[state]
  const shapes = [
    stroked(line, tone, width, dashed(dash)),
    filled(head, tone),
    ...pill(middle, label, tone, layout.font)
  ]
  return { shapes, dx: 0, order: 4 * lane }
}

function roleAndVote({ role, tone = 'fg-2', chips, vote }: Column, x: number, layout: NarrationLayout): Shape[] {
  const { roleY, lanes, font, spacing } = layout
  // A role of two words takes two lines in a narrow column, where one line would be too small to read.
  const lines = role.length * MIN_ROLE_PX * LETTER > spacing ? role.split(' ') : [role]
  const longest = Math.max(lines.length > 1 ? 0 : 10, ...lines.map(({ length }) => length))
  const size = Math.min(font + 1, Math.max(MIN_ROLE_PX, spacing / (longest * LETTER)))
  const style = { size, tone, weight: role.endsWith('owner') && chips.length > 0 ? 600 : 400 }
  const name = lines.map((line, i) => text({ x, y: roleY - (lines.length - 1 - i) * size }, line, style))
  if (vote === undefined) return role === '' ? [] : name
  const [y, isSolid] = [lanes.at(lines.length > 1 ? -2 : -1) ?? 0, vote === 'accepted']
  return [
    ...name,
    circle({ x, y }, font * 0.75, { fill: isSolid ? 'ok' : 'bg', stroke: 'ok', width: 1.5 }),
    stroked(`M${px(x - 4)},${px(y)}l3,3l5,-6`, isSolid ? 'bg' : 'ok', 1.75)
  ]
}

/** The range's name, the count of the votes, and which side of a cut can serve. */
function notes(
  { columns, list }: CloseUp,
  { keys, agreement, tone = 'ok', wait, cuts }: RangeNotes,
  layout: NarrationLayout
): Shape[] {
  if (keys === undefined) return []
  const { xs, font, chipsY, chipRows, footY, lanes, spacing } = layout
  // The node before the range has none of its keys, unless the ring is very small.
  const hasMargin = columns[0]?.role === '' && spacing >= MIN_MARGIN_PX
  const x = xs[0] ?? 0
  const size = Math.min(font + 1, Math.max(MIN_ROLE_PX, spacing / 6.2))
  const title = { size, weight: 600, tone: keys.isLost ? 'bad' : 'fg' } as const
  const titleY = chipRows === 0 || spacing < 90 ? layout.roleY + 2 : chipsY + font + 4
  const middle = middleOf(xs.filter((_, i) => columns[i]?.role !== ''))
  const more = keys.total - chipRows
  const foot = !hasMargin ? `${keys.title} ${keys.arc}` : more > 0 ? `and ${count(more)} more` : ''
  const verdicts = [0, ...cuts].flatMap((first, i) => {
    const side = xs.slice(first, cuts[i]).filter((_, at) => columns[first + at]?.role !== '')
    const [words, colour] =
      keys.serving[first] === true ? (['can serve', 'ok'] as const) : (['cannot serve', 'bad'] as const)
    return side.length === 0 ? [] : [text({ x: middleOf(side), y: footY }, words, { size, tone: colour, weight: 600 })]
  })
  const tally = columns[0]?.role === '' ? { x, y: (lanes.at(-1) ?? 0) + 4 } : { x: middle, y: (lanes[0] ?? 0) + 4 }
  return [
    ...(hasMargin
      ? [
          text({ x, y: titleY }, keys.title, title),
          text({ x, y: titleY + font + 5 }, keys.arc, { size: size - 1, tone: 'move' })
        ]
      : []),
    ...(cuts.length > 0 ? verdicts : [text({ x: middle, y: footY }, foot, { size: font, tone: 'fg-3' })]),
    ...(wait === undefined || list !== undefined ? [] : [text(tally, wait, { size })]),
    ...(agreement === undefined ? [] : [text(tally, agreement, { size, tone, weight: 600 })])
  ]
}
