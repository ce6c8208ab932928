import { useMemo } from 'react'
import type { Recorded } from '../../../../shared/model/events'
import { nodeMsBetween } from '../../../../shared/model/node-clock'
import { count } from '../../../../shared/util/words'
import { isPadding, shownLab, windowStore } from '../../../state/window/lab'
import { useNodeClock } from '../../../state/window/use-now'
import { selectEvent } from '../../../actions/window'
import { eventWords } from '../../../../shared/wording/events'
import { seconds } from '../../../state/text/format'
import { type Branch, effectTree, lastOf, otherEnd } from './repairs'
import { causesOf } from '../../../state/text/causes'
import './explain.css'

/** Deeper branches are shown only as a count. */
const DEEPEST = 6

/** The causal tree of an event's effects, each with its delay. Renders nothing if there are none. */
export function RepairTree({ event, second }: { event: Recorded; second: number }) {
  const branches = useMemo(() => {
    const { events } = shownLab(windowStore.get())
    return effectTree(event.seq, events, causesOf(events))
    // oxlint-disable-next-line react/exhaustive-deps -- the second stands for the log, which changes far more often
  }, [event, second])
  const clock = useNodeClock()
  if (branches.length === 0) return null
  return (
    <section className="section" aria-label="Tree of effects">
      <h3 className="row-head">
        <span className="strong">Chain of effects</span>
        <span className="end hint">{`ended after ${seconds(nodeMsBetween(clock, event.atMs, lastOf(branches, event.atMs)))}`}</span>
      </h3>
      <Branches branches={branches} fromMs={event.atMs} depth={0} />
    </section>
  )
}

function Branches({ branches, fromMs, depth }: { branches: readonly Branch[]; fromMs: number; depth: number }) {
  const clock = useNodeClock()
  return (
    <ul className={depth === 0 ? 'repairs' : ''}>
      {branches.map(({ event, branches: more, count: times }) => {
        const { kind, text } = eventWords(event, isPadding)
        return (
          <li key={event.seq}>
            <div className="row">
              <span className="hint num">{`+${seconds(nodeMsBetween(clock, fromMs, event.atMs))}`}</span>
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
              <p className="hint">{`and ${count(more.length)} more after it`}</p>
            )}
          </li>
        )
      })}
    </ul>
  )
}

/** The matching event of a predicate violation, which the event itself cannot name. Undefined for other events. */
export function useOtherEnd(event: Recorded, second: number): Recorded | undefined {
  return useMemo(() => {
    if (event.type !== 'invariant-broken' && event.type !== 'invariant-restored') return undefined
    return otherEnd(event, shownLab(windowStore.get()).events)
    // oxlint-disable-next-line react/exhaustive-deps -- as above
  }, [event, second])
}
