import * as Ariakit from '@ariakit/react'
import { X } from 'lucide-react'
import type { ReactNode } from 'react'
import { selectText } from './focus'

const notices = (): Iterable<Element> => document.querySelectorAll('.notices')

/** A modal dialog with a title and a close button. Unless it is an `alert`, the toasts stay usable beside it. */
export function Dialog(props: {
  open: boolean
  onClose: () => void
  title: string
  children: ReactNode
  size?: 'small' | 'wide' | 'settings'
  alert?: boolean
}) {
  const { open, onClose, title, children, size = 'small', alert = false } = props
  return (
    <Ariakit.Dialog
      open={open}
      onClose={onClose}
      unmountOnHide
      autoFocusOnShow={(field) => {
        selectText(field)
        return true
      }}
      className={`dialog ${size}`}
      backdrop={<div className={alert ? 'backdrop' : 'backdrop below-notices'} />}
      getPersistentElements={() => (alert ? [] : notices())}
      role={alert ? 'alertdialog' : 'dialog'}
    >
      <header className="dialog-head">
        <Ariakit.DialogHeading className="dialog-title" render={<h2 />}>
          {title}
        </Ariakit.DialogHeading>
      </header>
      {children}
      {/* Last, so that the first field gets the focus and Enter submits the dialog. */}
      <Ariakit.DialogDismiss className="button bare icon small dialog-close" aria-label="Close">
        <X size={16} strokeWidth={1.75} />
      </Ariakit.DialogDismiss>
    </Ariakit.Dialog>
  )
}
