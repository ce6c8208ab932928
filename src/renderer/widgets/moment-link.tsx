import { isOneMoment, useWindow } from '../state/window/lab'
import { goTo, goToEvent } from '../actions/rewind'
import { clockTime } from '../state/text/format'

/** A lab time. A click rewinds to that time, or to just after event `seq`. */
export function MomentLink({ atMs, seq, className = '' }: { atMs: number; seq?: number; className?: string }) {
  const isAlone = useWindow(isOneMoment)
  const time = clockTime(atMs)
  // Unlike a button, plain text runs into what follows when it is copied or read aloud.
  if (isAlone) return <span className={className}>{`${time} `}</span>
  return (
    <button
      type="button"
      className={`link ${className}`}
      title="Show this moment"
      aria-label={`Show the moment ${time}`}
      onClick={() => (seq === undefined ? goTo(atMs) : goToEvent({ atMs, seq }))}
    >
      {time}
    </button>
  )
}
