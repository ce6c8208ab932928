/** Lays out a close-up in a box: the row of nodes, the height of the arrows, and how many chips fit. */
import type { CloseUp, Column } from '../../../shared/narration/close-up-types'
import type { Point } from '../geometry/polar'

/** The space for a close-up. The row of nodes may be `reach` wide on either side, since a circle is widest there. */
export interface Space {
  centre: Point
  halfWidth: number
  halfHeight: number
  reach: number
}

export interface Layout {
  /** The x of each column, by its index in the close-up; undefined if it is omitted. */
  xs: readonly (number | undefined)[]
  spacing: number
  /** The y of the row of nodes, and their radius. */
  y: number
  r: number
  font: number
  headingY: number
  /** How far an arrow over `span` columns rises above the row, or sinks below it. */
  apex(span: number): number
  /** The top of the first chip, and the height of a row of chips. */
  chipsY: number
  chipPitch: number
  chipRows: number
  listY: number
}

/** The narrowest column in which a chip is legible. */
const MIN_CHIP_PX = 78
const MAX_CHIP_PX = 104
const MAX_SPACING_PX = 170
/** The margin between a space and the edge of its box. */
const EDGE_PX = 12

export const hasChips = ({ columns }: CloseUp): boolean => columns.some(({ chips }) => chips.length > 0)

/** Whether the essential columns fit into the space. */
export const fits = ({ columns }: CloseUp, { halfWidth }: Space): boolean =>
  columns.filter(({ isOptional }) => isOptional !== true).length * MIN_CHIP_PX <= 2 * halfWidth

/** The columns that fit, dropping optional ones from the right. */
function shownColumns({ columns }: CloseUp, width: number): Column[] {
  const shown = [...columns]
  for (let i = shown.length - 1; i >= 0 && shown.length * MIN_CHIP_PX > width; i--)
    if (shown[i]?.isOptional === true) shown.splice(i, 1)
  return shown
}

export function layoutOf(closeUp: CloseUp, { centre, halfWidth, halfHeight, reach }: Space): Layout {
  const scale = Math.max(0.55, Math.min(1.1, halfWidth / 220, halfHeight / 165))
  const [r, font] = [Math.max(18, 26 * scale), Math.max(11, Math.round(13 * scale))]
  const isWide = closeUp.arrows.some(({ side }) => side !== 'above') || closeUp.heading === ''
  const isPointers = isWide && !hasChips(closeUp)
  const shown = shownColumns(closeUp, 2 * halfWidth)
  const spacing = isPointers
    ? Math.min(MAX_SPACING_PX, (2 * (reach - r)) / Math.max(1, shown.length - 1))
    : Math.min(shown.length < 4 ? 1.25 * MAX_CHIP_PX : MAX_CHIP_PX, (2 * halfWidth) / shown.length)
  const xs = closeUp.columns.map((column) => {
    const at = shown.indexOf(column)
    return at < 0 ? undefined : centre.x + (at - (shown.length - 1) / 2) * spacing
  })
  const rise = isPointers ? Math.max(32, 44 * scale) : 14 * scale
  const apex = (span: number): number => r + Math.max(12, 20 * scale) + (span - 1) * rise
  const spans = closeUp.arrows.filter(({ side }) => side === 'above').map(({ from, to }) => Math.abs(to - from))
  // Pointer steps reserve the same space whatever they draw, so that the nodes stay put from step to step.
  const above = isPointers ? apex(2) + font + 6 : spans.length === 0 ? r : apex(Math.max(...spans)) + font + 6
  const heading = closeUp.heading === '' ? 0 : font + 22 * scale
  const chipPitch = Math.max(20, 25 * scale)
  const chips = Math.max(0, ...closeUp.columns.map((column) => column.chips.length))
  const fixed = heading + above + r + font + 14
  const chipRows = Math.min(chips, Math.max(1, Math.floor((2 * halfHeight - fixed - font - 4) / chipPitch)))
  // Under the pointers lie a successor list or two messages, which must stay inside a small ring.
  const height = isPointers ? 2 * above + 68 : fixed + chipRows * chipPitch + font
  const top = centre.y - Math.min(height / 2, halfHeight + EDGE_PX)
  const y = top + heading + above
  return {
    xs,
    spacing,
    y,
    r,
    font,
    headingY: top + font,
    apex,
    chipsY: y + r + font + 14,
    chipPitch,
    chipRows,
    listY: y + above + font + 12 * scale
  }
}
