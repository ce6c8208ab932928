import { useMemo } from 'react'
import type { NodeDetail } from '../../../../shared/api/responses'
import type { NodeView } from '../../../../shared/model/types'
import { shallowEqual, useLab } from '../../../state/window/lab'
import { clockTime } from '../../../state/text/format'
import { wrongBeliefs } from './stale-beliefs'
import { type Step, StepList } from './steps'

/** How many wrong pointers are listed. */
const MOST = 6

/** A node's wrong pointers, each with its time and cause. Renders nothing if all are correct. */
export function WrongSince({ node, detail }: { node: NodeView; detail: NodeDetail | null }) {
  const lab = useLab(({ nodes, events, settings }) => ({ nodes, events, settings }), shallowEqual)
  const wrong = useMemo(() => (detail === null ? [] : wrongBeliefs(node, detail.truth, lab)), [node, detail, lab])
  const first = wrong[0]
  if (first === undefined) return null
  const steps = wrong.map(({ label, text, sinceMs, event }): Step => ({
    atMs: sinceMs ?? 0,
    tone: 'warn',
    event,
    words: `${label} ${text}`,
    text: (
      <>
        {label} <span className="soft">{text}</span>
      </>
    )
  }))
  const since = first.sinceMs === null ? 'before the log begins' : `since ${clockTime(first.sinceMs)}`
  return (
    <section className="section" aria-label="Wrong since">
      <h3 className="row-head">
        <span className="strong">Wrong</span>
        <span className="end tone-warn">{since}</span>
      </h3>
      <StepList label="Wrong beliefs" steps={steps} most={MOST} />
    </section>
  )
}
