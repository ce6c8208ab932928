import { nodeLabel } from '../../../../shared/ring/ids'
import { usePreview } from '../../../state/stage/preview'
import type { PlacedRing } from '../../../picture/figure/ring-model'

/** Highlights the nodes that a hovered experiment would affect. */
export function PreviewLayer({ ring }: { ring: PlacedRing }) {
  const preview = usePreview()
  if (preview === null) return null
  const nodes = preview.nodes.flatMap((id) => ring.byId.get(id) ?? [])
  const [only, ...others] = nodes
  return (
    <g className="ring-preview" pointerEvents="none">
      {nodes.map(({ node, point, r }) => (
        <circle key={node.id} cx={point.x} cy={point.y} r={r + 7} />
      ))}
      {only === undefined || others.length > 0 ? null : (
        <text x={ring.frame.centre.x} y={ring.frame.centre.y}>
          {`${nodeLabel(only.node.id)} ${preview.words}`}
        </text>
      )}
    </g>
  )
}
