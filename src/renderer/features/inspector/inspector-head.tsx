import { Link, Pin, PinOff, X } from 'lucide-react'
import type { ReactNode } from 'react'
import { WithTerms } from '../../ui/term'
import { useWindow, windowStore } from '../../state/window/lab'
import { copyLink } from '../../actions/links'
import { select, togglePin } from '../../actions/window'

/** The header of every inspector: glyph, title, summary, and the pin and close buttons. */
export function InspectorHead(props: { glyph: ReactNode; title: ReactNode; summary: ReactNode; tone?: string }) {
  const pinned = useWindow((state) => state.pinned !== null)
  const close = () => {
    if (windowStore.get().pinned !== null) togglePin()
    select(null)
  }
  return (
    <header className="inspector-head">
      <span className="glyph">{props.glyph}</span>
      <h2 className="mono cut">{props.title}</h2>
      <LinkButton />
      <button
        type="button"
        className="button bare icon small"
        aria-label={pinned ? 'Unpin the inspector' : 'Pin the inspector'}
        aria-pressed={pinned}
        title={pinned ? 'Unpin: follow the selection' : 'Pin: keep showing this'}
        onClick={togglePin}
      >
        {pinned ? (
          <PinOff size={14} strokeWidth={1.75} className="tone-accent" />
        ) : (
          <Pin size={14} strokeWidth={1.75} />
        )}
      </button>
      <button
        type="button"
        className="button bare icon small"
        aria-label="Close the inspector"
        title={pinned ? 'Close' : 'Close (Esc)'}
        onClick={close}
      >
        <X size={16} strokeWidth={1.75} />
      </button>
      <p className={`sentence ${props.tone ?? 'soft'}`}>
        {typeof props.summary === 'string' ? <WithTerms text={props.summary} /> : props.summary}
      </p>
    </header>
  )
}

function LinkButton() {
  return (
    <button
      type="button"
      className="button bare icon small"
      aria-label="Copy link"
      title="Copy a link to this"
      onClick={() => void copyLink()}
    >
      <Link size={14} strokeWidth={1.75} />
    </button>
  )
}
