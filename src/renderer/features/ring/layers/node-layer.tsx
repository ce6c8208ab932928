import { memo } from 'react'
import type { RingMemberState } from '../../../state/model/members'
import { nodeFigure, type NodeInput, type NodeMark, nodeMarks } from '../../../picture/figure/nodes'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { Shapes } from '../../../picture/shapes'

interface NodeProps extends NodeMark {
  id: string
  state: RingMemberState
  x: number
  y: number
  focused: boolean
}

const NodeView = memo(function NodeView({ id, state, x, y, focused, ...mark }: NodeProps) {
  const { glyph, r } = mark
  return (
    <g className="ring-node" data-node={id} data-state={state} data-look={glyph} transform={`translate(${x} ${y})`}>
      {/* It fades in when it mounts, so a key would hide the node at every change of its status. */}
      <g className="ring-glyph">
        <Shapes shapes={nodeFigure(mark)} />
      </g>
      {focused ? <circle className="ring-focus" r={r + 9} /> : null}
    </g>
  )
})

const tenth = (value: number): number => Math.round(value * 10) / 10

/** The discs of all nodes. Each node keeps its DOM element for as long as it is on the ring. */
export function NodeLayer({ ring }: { ring: PlacedRing<NodeInput> }) {
  return (
    <g>
      {nodeMarks(ring).map(({ placed: { node, point }, mark }) => (
        <NodeView
          key={node.id}
          id={node.id}
          state={node.state}
          x={tenth(point.x)}
          y={tenth(point.y)}
          focused={ring.model.focused === node.id}
          {...mark}
        />
      ))}
    </g>
  )
}
