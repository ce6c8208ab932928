import { useEffect, useState } from 'react'
import type { ContactedView } from '../../../shared/model/schemas/request-path'
import type { LookupView } from '../../../shared/model/types'
import { WithTerms } from '../../ui/term'
import { useLab } from '../../state/window/lab'
import { recordedLookup } from '../../state/queries/recorded'
import { NodeLink } from '../../widgets/node-link'

const ANSWERS: Record<ContactedView['answer'], readonly [words: string, tone: string]> = {
  answered: ['answered', 'tone-ok'],
  refused: ['refused', 'tone-warn'],
  late: ['no answer in time', 'tone-bad'],
  gone: ['node gone', 'tone-bad'],
  open: ['not waited for', 'hint']
}

/** How long until the calls between replicas reach the recording, in later batches, ms. */
const LATER_MS = 600

/** All contacted nodes. The lookup lists those on the route; the recording adds the replicas a moment later. */
export function useContacted(lookup: LookupView): readonly ContactedView[] {
  const [later, setLater] = useState<LookupView | null>(null)
  const replicas = useLab((lab) => lab.settings.replicas ?? 1)
  const mayHaveMore = replicas > 1 && lookup.op !== 'lookup' && lookup.stopped === undefined
  useEffect(() => {
    if (!mayHaveMore) return
    const timer = setTimeout(() => void recordedLookup(lookup.lookup).then(setLater), LATER_MS)
    return () => clearTimeout(timer)
  }, [lookup, mayHaveMore])
  return (later?.lookup === lookup.lookup ? later.asked : lookup.asked) ?? []
}

/** The replicas contacted for a request, with their responses. Renders nothing if only the owner was involved. */
export function LookupReplicas({ lookup, contacted }: { lookup: LookupView; contacted: readonly ContactedView[] }) {
  // The route lists the nodes that were only taken for the owner.
  const replicas = contacted.filter(
    ({ role, answer }) => role === 'copy' || (role === 'owner' && answer === 'answered')
  )
  if (lookup.stopped !== undefined || replicas.length < 2) return null
  return (
    <section className="section" aria-label="Copies asked">
      <h3 className="row-head">
        <span className="strong">Copies</span>
      </h3>
      <ul className="replicas">
        {replicas.map(({ node, role, answer }, i) => {
          const [words, tone] = role === 'copy' && answer === 'answered' ? ['confirmed', 'tone-ok'] : ANSWERS[answer]
          return (
            <li key={`${node} ${i}`}>
              <NodeLink id={node} />
              <span className="soft">{role === 'owner' ? 'owner' : 'replica'}</span>
              <span className={`num ${tone}`}>{words}</span>
            </li>
          )
        })}
      </ul>
    </section>
  )
}

/** For a failed request: why it stopped, which replicas exist, and what would help. */
export function Stopped({ lookup }: { lookup: LookupView }) {
  const { stopped } = lookup
  if (stopped === undefined) return null
  return (
    <>
      <section className="section" aria-label="Why it stopped">
        <h3 className="row-head strong">Why</h3>
        <p>
          <WithTerms text={stopped.why} />
        </p>
      </section>
      {stopped.copies.length === 0 ? null : (
        <section className="section" aria-label="Copies of the key">
          <h3 className="row-head strong">Copies</h3>
          <ul className="replicas">
            {stopped.copies.map(({ node, inReach }, i) => (
              <li key={node}>
                <NodeLink id={node} />
                <span className="soft">{i === 0 ? 'owner' : 'replica'}</span>
                <span className={`num ${inReach ? 'tone-ok' : 'tone-bad'}`}>
                  {inReach ? 'reachable' : 'unreachable'}
                </span>
              </li>
            ))}
          </ul>
        </section>
      )}
      {stopped.help === '' ? null : (
        <section className="section" aria-label="What would help">
          <h3 className="row-head strong">What would help</h3>
          <p>
            <WithTerms text={stopped.help} />
          </p>
        </section>
      )}
    </>
  )
}
