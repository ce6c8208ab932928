import { useMemo } from 'react'
import type { KeyHistoryView } from '../../shared/api/responses'
import { shortId, type Id } from '../../shared/ids'
import { useLab } from '../state/lab'
import { clockTime } from '../text/format'
import { lifeOf, placementReason } from './key-history'
import { HistoryLane, type Step, StepList } from './steps'

/** Why a key is here: what became of its copies, as a lane and a list. */
export function KeyLife({ id, history }: { id: Id; history: KeyHistoryView }) {
  const events = useLab((lab) => lab.events)
  const atMs = useLab((lab) => lab.atMs)
  const life = useMemo(() => lifeOf(history, id, events), [history, id, events])
  const steps = useMemo(
    () =>
      life.map(({ atMs: at, tone, nodes, text, event }): Step => ({
        atMs: at,
        tone,
        event,
        words: `${nodes.map(shortId).join(' ')} ${text}`,
        text: (
          <>
            <span className="mono">{nodes.map(shortId).join(' ')}</span> <span className="soft">{text}</span>
          </>
        )
      })),
    [life]
  )
  return (
    <section className="section" aria-label="Why it is here">
      <h3 className="row-head">
        <span className="strong">Why it is here</span>
        <span className="hint">{history.fromMs > 0 ? `known from ${clockTime(history.fromMs)} on` : ''}</span>
      </h3>
      <p className="padded soft">{placementReason(history.row, life)}</p>
      {history.reason === undefined ? null : (
        <p className="padded hint">{`What was before that went with the nodes’ thread: ${history.reason}`}</p>
      )}
      {steps.length === 0 ? (
        <p className="hint padded">Nothing that is remembered happened to it.</p>
      ) : (
        <>
          <HistoryLane label="Life of the key" steps={steps} toMs={atMs} />
          <StepList label="Life of the key" steps={steps} />
        </>
      )}
    </section>
  )
}
