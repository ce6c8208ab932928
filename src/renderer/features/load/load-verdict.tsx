import { Check, Minus, X } from 'lucide-react'
import { unjudgedWords, type WorkloadView } from '../../../shared/model/load'
import { plural } from '../../../shared/util/words'

/** The result of the linearizability check once it is known, or why the load is not judged. */
export function LoadVerdict({ workload }: { workload: WorkloadView }) {
  const { verdict } = workload
  const unjudged = unjudgedWords(workload)
  if (unjudged !== null)
    return (
      <p className="load-verdict" data-testid="load-verdict">
        <Minus size={14} className="soft" aria-hidden="true" />
        <span>Not judged: {unjudged}.</span>
      </p>
    )
  if (verdict === null) return null
  const { keys, operations, wrongReads, sample } = verdict
  const isGood = wrongReads === 0
  const where = sample.length === 0 ? '' : `, on ${sample.join(' ')}`
  const Glyph = isGood ? Check : X
  return (
    <p className="load-verdict" data-testid="load-verdict">
      <Glyph size={14} className={isGood ? 'tone-ok' : 'tone-bad'} aria-hidden="true" />
      <span>
        {isGood
          ? `Linearizable: one order explains the ${plural(operations, 'operation')} on ${plural(keys, 'key')}.`
          : `Not linearizable: no order explains ${plural(wrongReads, 'read')}${where}.`}
      </span>
    </p>
  )
}
