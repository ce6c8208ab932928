import { Dialog } from '../../ui/dialog'
import { useWindow } from '../../state/window/lab'
import { confirmFirst } from '../../actions/window'

/** The confirmation dialog for destructive actions. */
export function Confirm() {
  const confirmation = useWindow((state) => state.confirmation)
  const close = () => confirmFirst(null)
  const closeAnd = (run: (() => void) | undefined) => () => {
    close()
    run?.()
  }
  const other = confirmation?.other
  return (
    <Dialog open={confirmation !== null} onClose={close} title={confirmation?.title ?? ''} alert>
      <p className="dialog-text">{confirmation?.text}</p>
      <footer className="dialog-foot">
        <button type="button" className="button" onClick={close}>
          {confirmation?.close ?? 'Cancel'}
        </button>
        {other === undefined ? null : (
          <button type="button" className="button" onClick={closeAnd(other.run)}>
            {other.verb}
          </button>
        )}
        <button type="button" className="button danger" onClick={closeAnd(confirmation?.run)}>
          {confirmation?.verb}
        </button>
      </footer>
    </Dialog>
  )
}
