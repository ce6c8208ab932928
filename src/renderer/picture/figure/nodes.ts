/** Draws a node's disc with its halo and its selection and hover rings. */
import { GLYPH_TONES, type Glyph, glyphFigure } from './glyphs'
import { circle, type Shape, type Token } from './shape'

export interface NodeMark {
  glyph: Glyph
  r: number
  selected: boolean
  hovered: boolean
  onPath: boolean
  /** The colour of its side in a partition. */
  side?: Token | undefined
  /** Dimmed because the ring shows something else. */
  faded?: boolean
  /** It holds a replica of the selected key. */
  holds?: boolean
}

/** A node's colour: that of its state, or the accent while it is selected, hovered or on the lookup path. */
function nodeTone({ glyph, onPath, selected, hovered, faded, side }: NodeMark): Token {
  if (glyph === 'crashed' || glyph === 'hung' || glyph === 'left') return GLYPH_TONES[glyph]
  if (side !== undefined) return side
  if (glyph !== 'running' && glyph !== 'settling') return GLYPH_TONES[glyph]
  if (onPath || selected || hovered) return 'accent'
  return faded === true ? 'line-3' : GLYPH_TONES[glyph]
}

/** The node centred on the origin. The caller translates it to its position. */
export function nodeFigure(mark: NodeMark): Shape[] {
  const { r } = mark
  const origin = { x: 0, y: 0 }
  const around = mark.selected
    ? [circle(origin, r + 5, { fill: 'bg', stroke: 'accent', width: 1.5 })]
    : [circle(origin, r + (r < 4 ? 1 : 2), { fill: 'bg' })]
  if (mark.holds === true && !mark.selected)
    around.push(circle(origin, r + 5, { fill: 'bg', stroke: 'accent', width: 1.5, dash: '3 3' }))
  if (mark.hovered && !mark.selected) around.push(circle(origin, r + 5, { fill: 'bg', stroke: 'accent', width: 1.5 }))
  // In a partition every node is behind, so the colour of its side is more informative.
  const glyph = mark.side !== undefined && mark.glyph === 'behind' ? 'running' : mark.glyph
  return [...around, ...glyphFigure(glyph, r, nodeTone(mark))]
}
