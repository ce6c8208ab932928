import { Check, Minus, X } from 'lucide-react'
import { unjudgedWords, type WorkloadView } from '../../shared/api/load'
import { plural } from '../../shared/util/words'

/** The result of the linearizability check once it is known, or why nothing could be checked. */
export function LoadVerdict({ workload }: { workload: WorkloadView }) {
  const { verdict } = workload
  const unjudged = unjudgedWords(workload)
  if (unjudged !== null)
    return (
      <p className="load-verdict" data-testid="load-verdict">
        <Minus size={14} className="soft" aria-hidden="true" />
        <span>Not checked: {unjudged}.</span>
      </p>
    )
  if (verdict === null) return null
  const { keys, operations, wrongReads, undecidedKeys, sample } = verdict
  const isGood = wrongReads === 0
  const Glyph = isGood ? Check : X
  return (
    <p className="load-verdict" data-testid="load-verdict">
      <Glyph size={14} className={isGood ? 'tone-ok' : 'tone-bad'} aria-hidden="true" />
      <span>
        {isGood
          ? `Linearizable: one order explains the ${plural(operations, 'operation')} on ${plural(keys, 'key')}.`
          : `Not linearizable: no order explains ${plural(wrongReads, 'read')}, on ${sample.join(' ')}.`}
        {undecidedKeys === 0 ? '' : ` ${plural(undecidedKeys, 'key')} too contended to check fully.`}
      </span>
    </p>
  )
}
