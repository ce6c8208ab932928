import { nodeLabel, type Id, exactLabel, idLabel } from '../../shared/ring/ids'
import { isPaddingIn } from '../state/model/padding'
import { useLab } from '../state/window/lab'
import { hover, openContextMenu, selectNode } from '../actions/window'

/** A short node id that selects the node. An unknown id is plain text. */
export function NodeLink({ id, className = '' }: { id: Id; className?: string }) {
  const known = useLab((lab) => lab.byId.has(id) || lab.health.strangers?.some((one) => one.id === id) === true)
  if (!known)
    return (
      <span className={`mono ${className}`} title={`${exactLabel(id, idLabel)}: the lab lists no node with this id`}>
        {nodeLabel(id)}
      </span>
    )
  return (
    <button
      type="button"
      className={`link mono ${className}`}
      aria-label={`Node ${nodeLabel(id)}`}
      onClick={() => selectNode(id)}
      onPointerEnter={() => hover(id)}
      onPointerLeave={() => hover(null)}
      onContextMenu={(event) => {
        event.preventDefault()
        openContextMenu({ kind: 'node', id }, { x: event.clientX, y: event.clientY })
      }}
    >
      {nodeLabel(id)}
    </button>
  )
}

/** An entry of a successor list: a link to its node, or the word "padding". */
export function SuccessorLink({ id, className = '' }: { id: Id; className?: string }) {
  if (!useLab((lab) => isPaddingIn(lab, id))) return <NodeLink id={id} className={className} />
  return (
    <span className={className} title={`${exactLabel(id, idLabel)}: fills the list after a successor was dropped`}>
      padding
    </span>
  )
}
