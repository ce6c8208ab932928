import { useMemo } from 'react'
import type { Recorded } from '../../shared/events'
import { count } from '../../shared/util/words'
import { shownLab, windowStore } from '../state/lab'
import { selectEvent } from '../actions/window'
import { eventWords } from '../text/events'
import { seconds } from '../text/format'
import { type Branch, effectTree, lastOf, otherEnd } from './repairs'
import { causesOf } from '../text/causes'
import './explain.css'

/** Branches deeper than this are counted. */
const DEEPEST = 6

/** Everything that an event set off, cause by cause, with the time since it. Nothing where nothing followed. */
export function RepairTree({ event, second }: { event: Recorded; second: number }) {
  const branches = useMemo(() => {
    const { events } = shownLab(windowStore.get())
    return effectTree(event.seq, events, causesOf(events))
    // oxlint-disable-next-line react/exhaustive-deps -- the second stands for the log, which changes far more often
  }, [event, second])
  if (branches.length === 0) return null
  return (
    <section className="section" aria-label="Tree of what followed">
      <h3 className="row-head">
        <span className="strong">One after the other</span>
        <span className="end hint">{`over after ${seconds(lastOf(branches, event.atMs) - event.atMs)}`}</span>
      </h3>
      <Branches branches={branches} fromMs={event.atMs} depth={0} />
    </section>
  )
}

function Branches({ branches, fromMs, depth }: { branches: readonly Branch[]; fromMs: number; depth: number }) {
  return (
    <ul className={depth === 0 ? 'repairs' : ''}>
      {branches.map(({ event, branches: more, count: times }) => {
        const { kind, text } = eventWords(event)
        return (
          <li key={event.seq}>
            <div className="row">
              <span className="hint num">{`+${seconds(event.atMs - fromMs)}`}</span>
              <button
                type="button"
                className="link"
                aria-label={`Event ${event.seq}: ${text}`}
                onClick={() => selectEvent(event)}
              >
                {times === 1 ? text : `${count(times)} × ${kind}: ${text} …`}
              </button>
            </div>
            {more.length === 0 ? null : depth < DEEPEST ? (
              <Branches branches={more} fromMs={fromMs} depth={depth + 1} />
            ) : (
              <p className="hint">{`and ${count(more.length)} more behind it`}</p>
            )}
          </li>
        )
      })}
    </ul>
  )
}

/** The other end of a predicate's fall, which its own event cannot know; undefined for all other events. */
export function useOtherEnd(event: Recorded, second: number): Recorded | undefined {
  return useMemo(() => {
    if (event.type !== 'invariant-broken' && event.type !== 'invariant-restored') return undefined
    return otherEnd(event, shownLab(windowStore.get()).events)
    // oxlint-disable-next-line react/exhaustive-deps -- as above
  }, [event, second])
}
