import { X } from 'lucide-react'
import type { ReactNode } from 'react'
import { togglePin } from '../actions/window'

/** Head of the panel of a protocol beside the ring, or of several nodes: what it is, in a sentence, and the way out. */
export function ServiceHead(props: {
  glyph: ReactNode
  title: string
  summary: string
  /** Other words for the way out, and what it does. */
  out?: { words: string; run: () => void }
}) {
  const { glyph, title, summary: sentence, out = { words: `Close ${title}`, run: togglePin } } = props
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
      <p className="sentence soft">{sentence}</p>
    </header>
  )
}
