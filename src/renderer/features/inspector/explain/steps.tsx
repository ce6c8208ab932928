/** Shows a history as a timeline and a list. Each step links to its event and its moment. */
import type { ReactNode } from 'react'
import type { Recorded } from '../../../../shared/model/events'
import { plural } from '../../../../shared/util/words'
import { MomentLink } from '../../../widgets/moment-link'
import { goTo } from '../../../actions/rewind'
import { selectEvent } from '../../../actions/window'
import { clockTime } from '../../../state/text/format'
import './explain.css'

export interface Step {
  atMs: number
  tone: 'plain' | 'ok' | 'warn' | 'bad' | 'move' | 'accent'
  text: ReactNode
  /** A plain-text version for screen readers. */
  words: string
  event: Recorded | null
}

const WIDTH = 1000

/** A timeline with one mark per step. A click shows the moment of the nearest step. */
export function HistoryLane({ label, steps, toMs }: { label: string; steps: readonly Step[]; toMs: number }) {
  const fromMs = steps.reduce((least, { atMs }) => Math.min(least, atMs), toMs)
  const span = Math.max(1, toMs - fromMs)
  const xOf = (atMs: number): number => 6 + ((atMs - fromMs) / span) * (WIDTH - 12)
  const onClick = (event: React.MouseEvent<HTMLDivElement>): void => {
    const box = event.currentTarget.getBoundingClientRect()
    const atMs = fromMs + ((event.clientX - box.left) / box.width) * span
    const nearest = [...steps].sort((a, b) => Math.abs(a.atMs - atMs) - Math.abs(b.atMs - atMs))[0]
    if (nearest !== undefined) goTo(nearest.atMs)
  }
  return (
    <div className="history-lane" onClick={onClick}>
      <svg
        role="img"
        aria-label={`${label}: ${plural(steps.length, 'change')} from ${clockTime(fromMs)} to ${clockTime(toMs)}`}
        viewBox={`0 0 ${WIDTH} 20`}
        preserveAspectRatio="none"
      >
        <path d={`M0 10H${WIDTH}`} className="history-line" />
        {steps.map(({ atMs, tone }, i) => (
          <path key={i} d={`M${xOf(atMs).toFixed(1)} 3V17`} className={`history-mark tone-${tone}`} />
        ))}
      </svg>
    </div>
  )
}

/** The steps, newest first. The time links to the moment, and the text to the event. */
export function StepList({ label, steps, most = 200 }: { label: string; steps: readonly Step[]; most?: number }) {
  const shown = steps.slice(-most).reverse()
  return (
    <>
      <ol className="history" aria-label={label}>
        {shown.map(({ atMs, tone, text, words, event }, i) => (
          <li key={`${atMs} ${i}`} className="history-step">
            <MomentLink atMs={atMs} className="mono hint" />
            <span className={`history-dot tone-${tone}`} aria-hidden="true" />
            {event === null ? (
              <span className="history-text">{text}</span>
            ) : (
              <button
                type="button"
                className="link history-text"
                aria-label={`Event ${event.seq}: ${words}`}
                onClick={() => selectEvent(event)}
              >
                {text}
              </button>
            )}
          </li>
        ))}
      </ol>
      {steps.length > shown.length ? (
        <p className="hint padded">{`and ${steps.length - shown.length} earlier`}</p>
      ) : null}
    </>
  )
}
