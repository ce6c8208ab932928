import { X } from 'lucide-react'
import type { ReactNode } from 'react'
import { togglePin } from '../actions/window'

/** The header of a service panel or of the multi-node inspector: title, summary and close button. */
export function ServiceHead(props: {
  glyph: ReactNode
  title: string
  summary: string
  /** Overrides the label and the action of the close button. */
  out?: { words: string; run: () => void }
}) {
  const { glyph, title, summary, out = { words: `Close ${title}`, run: togglePin } } = props
  return (
    <header className="inspector-head plain">
      <span className="glyph">{glyph}</span>
      <h2 className="cut">{title}</h2>
      <button
        type="button"
        className="button bare icon small"
        aria-label={out.words}
        title={`${out.words} (Esc)`}
        onClick={out.run}
      >
        <X size={16} strokeWidth={1.75} />
      </button>
      <p className="sentence soft">{summary}</p>
    </header>
  )
}
