import { useEffect, useMemo, useState } from 'react'
import { hopCount } from '../../../../shared/model/hops'
import type { LabState, LookupView } from '../../../../shared/model/types'
import { plural } from '../../../../shared/util/words'
import { NodeLink } from '../../../widgets/node-link'
import { momentOf } from '../../../state/queries/sources'
import { expectedHops } from '../../../state/model/statistics'
import { bestPath, hasRingChanged, type HopTruth, hopTruths, hopVerdict, reachableIds, routeVerdict } from './hop-truth'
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
    () => (moment === null ? null : bestPath(reachableIds(moment, lookup.origin), lookup, moment.settings)),
    [lookup, moment]
  )
  if (path === null || moment === null || hasRingChanged(lookup, moment)) return null
  const live = reachableIds(moment, lookup.origin).length
  const state = moment.health.sides === undefined ? 'live' : 'on this side'
  const { verdict, why } = routeVerdict(lookup, path)
  return (
    <section className="section" aria-label="Why these hops">
      <h3 className="row-head">
        <span className="strong">Why {plural(hopCount(lookup), 'hop')}</span>
        <span className="end soft">{verdict}</span>
      </h3>
      <p className="why soft">
        {`${plural(live, 'node')} ${live === 1 ? 'was' : 'were'} ${state}; ½·log₂ N is ${expectedHops(live).toFixed(1)}. `}
        {why === '' ? 'With correct pointers: ' : why}
        {(why === '' ? path : []).map((id, i) => (
          <span key={`${id} ${i}`}>
            {i === 0 ? '' : ' → '}
            <NodeLink id={id} />
            {i === path.length - 1 ? ' (owner)' : ''}
          </span>
        ))}
      </p>
    </section>
  )
}
