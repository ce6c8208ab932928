import { type Id, nodeLabel } from '../../shared/ring/ids'
import { restartNode } from '../actions/lab'
import { useReadOnlyReason } from '../state/window/lab'

/** Restarts a stopped node that has lost keys on disk. */
export function RestartButton({ node }: { node: Id }) {
  const readOnly = useReadOnlyReason()
  return (
    <button
      type="button"
      className="button small presenter-only"
      disabled={readOnly !== null}
      title={readOnly ?? 'It comes back with the keys saved on disk'}
      onClick={() => void restartNode(node)}
    >
      Restart {nodeLabel(node)}
    </button>
  )
}
