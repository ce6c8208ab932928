import type { LoadViolation } from '../../../shared/model/load'
import { clientLanes } from '../../../shared/recording/client-lanes'

/** Why a load is not linearizable: one sentence, and the contradicting requests beside the crashes and faults. */
export function LoadLanes({ violation }: { violation: LoadViolation }) {
  const { width, height, shapes, description, caption } = clientLanes(violation)
  return (
    <figure className="load-lanes" aria-label="First violation">
      <p>
        <span className="strong tone-bad">Not linearizable.</span> {violation.text}
      </p>
      <div tabIndex={0} role="img" aria-label={description}>
        <svg viewBox={`0 0 ${width} ${height}`} style={{ maxWidth: width, minWidth: width * 0.85 }} aria-hidden="true">
          {shapes.map(({ tag: Tag, role, attributes, text }, i) => (
            <Tag key={i} data-role={role} {...attributes}>
              {text}
            </Tag>
          ))}
        </svg>
      </div>
      <figcaption className="hint">{caption}</figcaption>
    </figure>
  )
}
