/** Draws a node's disc with its halo and its selection and hover rings. */
import { GLYPH_TONES, type Glyph, glyphFigure } from './glyphs'
import { pathNodes } from './lookup'
import { isMarked, type PlacedNode, type PlacedRing } from './ring-model'
import { circle, type Shape, type Token } from './shape'
import { sideTones } from './sides'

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

/** The inputs of the nodes' discs. */
export const NODE_INPUTS = ['selected', 'chosen', 'hovered', 'focused', 'holders', 'lookup', 'stored', 'sides'] as const
export type NodeInput = (typeof NODE_INPUTS)[number]

/** How each node of the ring is drawn. */
export function nodeMarks({ nodes, model }: PlacedRing<NodeInput>): { placed: PlacedNode; mark: NodeMark }[] {
  const path = pathNodes(model)
  const sides = sideTones(model.sides)
  return nodes.map((placed) => {
    const {
      node: { id },
      glyph,
      r
    } = placed
    const mark = {
      glyph,
      r,
      selected: isMarked(model, id),
      hovered: model.hovered === id,
      onPath: path.has(id),
      faded: model.lookup !== null,
      side: sides.get(id),
      holds: model.holders.has(id)
    }
    return { placed, mark }
  })
}

/** The discs of all nodes, each at its position. */
export function nodesFigure(ring: PlacedRing<NodeInput>): Shape[] {
  return nodeMarks(ring).map(({ placed: { point }, mark }) => ({
    tag: 'g',
    attrs: { transform: `translate(${point.x.toFixed(2)} ${point.y.toFixed(2)})` },
    children: nodeFigure(mark)
  }))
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
