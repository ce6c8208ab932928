import { useLassoArmed } from '../../actions/lasso'
import { usePlacing } from '../../state/stage/place-mode'
import { withKeyboard } from '../../ui/layout'

/** A hint for the pointer while the user places a node or draws a lasso. */
export function PlacingNote() {
  const placing = usePlacing()
  const lasso = useLassoArmed()
  if (!placing && !lasso) return null
  return (
    <p className="placing-note" role="status">
      {placing ? 'Click the ring to place a node.' : 'Draw around nodes to choose them.'}
      {withKeyboard(' Esc cancels.')}
    </p>
  )
}
