import { X } from 'lucide-react'
import type { ReactNode } from 'react'

/** The header of a left panel: its title and a close button labelled "Close `what`". */
export function PanelHead(props: { title: string; glyph?: ReactNode; what: string; onClose: () => void }) {
  const { title, glyph, what, onClose } = props
  return (
    <header className="panel-head">
      {glyph}
      <h2 className="cut">{title}</h2>
      <button
        type="button"
        className="button bare icon small end"
        aria-label={`Close ${what}`}
        title={`Close ${what}`}
        onClick={onClose}
      >
        <X size={16} strokeWidth={1.75} />
      </button>
    </header>
  )
}
