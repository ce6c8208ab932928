import { useEffect, useMemo, useState } from 'react'
import { nodeLabel } from '../../../../shared/ids'
import type { LabState, LookupView } from '../../../../shared/model'
import { plural } from '../../../../shared/util/words'
import { NodeLink } from '../../../widgets/node-link'
import { momentOf } from '../../../state/queries/sources'
import { contacts } from '../../../state/text/lookups'
import { bestPath, type HopTruth, hopTruths, hopVerdict, liveIds } from './hop-truth'
import './explain.css'

/** Each hop checked against the ideal ring, in order. Empty until that moment is loaded, or if it is unrecorded. */
export function useHopTruths(lookup: LookupView): { truths: readonly HopTruth[]; moment: LabState | null } {
  const [read, setRead] = useState<{ lookup: LookupView; moment: LabState | null } | null>(null)
  useEffect(() => {
    let current = true
    void momentOf(lookup.atMs).then((moment) => current && setRead({ lookup, moment }))
    return () => void (current = false)
  }, [lookup])
  const moment = read !== null && read.lookup === lookup ? read.moment : null
  const truths = useMemo(() => (moment === null ? [] : hopTruths(lookup, moment)), [lookup, moment])
  return { truths, moment }
}

/** Shows the correct choice for a hop that was not the best one. */
export function HopVerdict({ truth }: { truth: HopTruth | undefined }) {
  if (truth === undefined) return null
  const words = hopVerdict(truth)
  if (words === '') return null
  return <span className={`hop-truth tone-${truth.verdict === 'right' ? 'accent' : 'warn'}`}>{words}</span>
}

/** Compares the lookup's hop count with what it would be if all pointers were correct. */
export function WhyHops({ lookup, moment }: { lookup: LookupView; moment: LabState | null }) {
  const path = useMemo(
    () => (moment === null ? null : bestPath(liveIds(moment.nodes), lookup.origin, lookup.target, moment.settings)),
    [lookup, moment]
  )
  if (path === null || moment === null) return null
  const took = contacts(lookup)
  const live = liveIds(moment.nodes).length
  const usual = live > 1 ? (Math.log2(live) / 2).toFixed(1) : '0'
  // A lookup ends at the node that names the owner; only a request goes on to the owner itself.
  const endsEarly = lookup.op === 'lookup' && lookup.path.at(-1)?.to !== lookup.owner
  const needed = Math.max(0, path.length - (endsEarly ? 1 : 0))
  const verdict =
    took + lookup.timeouts === needed
      ? 'as with correct pointers'
      : took < needed
        ? 'fewer than the tables need'
        : `${plural(needed, 'hop')} with correct pointers`
  return (
    <section className="section" aria-label="Why these hops">
      <h3 className="row-head">
        <span className="strong">Why {plural(took, 'hop')}</span>
        <span className="end soft">{verdict}</span>
      </h3>
      <p className="why soft">
        {`${plural(live, 'node')} ${live === 1 ? 'was' : 'were'} live; ½·log₂ N is ${usual}. `}
        {path.length === 0 ? `${nodeLabel(lookup.origin)} is the owner.` : 'With correct pointers: '}
        {path.map((id, i) => (
          <span key={`${id} ${i}`}>
            {i === 0 ? '' : ' → '}
            <NodeLink id={id} />
          </span>
        ))}
      </p>
    </section>
  )
}
