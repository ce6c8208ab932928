import { memo, useMemo } from 'react'
import type { RingMemberState } from '../../../state/members'
import type { Glyph } from '../../../picture/figure/glyphs'
import { pathNodes } from '../../../picture/figure/lookup'
import { nodeFigure } from '../../../picture/figure/nodes'
import { isMarked, type PlacedRing } from '../../../picture/figure/ring-model'
import type { Token } from '../../../picture/figure/shape'
import { sideTones } from '../../../picture/figure/sides'
import { Shapes } from '../../../picture/shapes'

interface NodeProps {
  id: string
  state: RingMemberState
  x: number
  y: number
  glyph: Glyph
  r: number
  selected: boolean
  hovered: boolean
  onPath: boolean
  holds: boolean
  faded: boolean
  side: Token | undefined
  focused: boolean
}

const NodeView = memo(function NodeView(props: NodeProps) {
  const { id, state, x, y, glyph, r, selected, hovered, onPath, holds, faded, side, focused } = props
  const shapes = useMemo(
    () => nodeFigure({ glyph, r, selected, hovered, onPath, holds, faded, side }),
    [glyph, r, selected, hovered, onPath, holds, faded, side]
  )
  return (
    <g className="ring-node" data-node={id} data-state={state} data-look={glyph} transform={`translate(${x} ${y})`}>
      <g key={glyph} className="ring-glyph">
        <Shapes shapes={shapes} />
      </g>
      {focused ? <circle className="ring-focus" r={r + 9} /> : null}
    </g>
  )
})

const tenth = (value: number): number => Math.round(value * 10) / 10

/** The discs of all nodes. Each node keeps its DOM element for as long as it is on the ring. */
export function NodeLayer({ ring, focused }: { ring: PlacedRing; focused: string | null }) {
  const { model } = ring
  const path = useMemo(() => pathNodes(model.lookup), [model.lookup])
  const sides = useMemo(() => sideTones(model.sides ?? []), [model.sides])
  return (
    <g>
      {ring.nodes.map(({ node, point, glyph, r }) => (
        <NodeView
          key={node.id}
          id={node.id}
          state={node.state}
          x={tenth(point.x)}
          y={tenth(point.y)}
          glyph={glyph}
          r={r}
          selected={isMarked(model, node.id)}
          hovered={model.hovered === node.id}
          onPath={path.has(node.id)}
          holds={model.holders?.has(node.id) === true}
          faded={model.lookup !== null}
          side={sides.get(node.id)}
          focused={focused === node.id}
        />
      ))}
    </g>
  )
}
