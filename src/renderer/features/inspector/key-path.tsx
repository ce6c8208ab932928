/** The one get that a key's panel sends when it opens, and the section that shows its path. */
import { useEffect, useRef, useState } from 'react'
import { isServedFromCopy } from '../../../shared/model/hops'
import type { LookupView } from '../../../shared/model/types'
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import { failureMessage } from '../../actions/lab'
import { computeRoute } from '../../actions/route'
import { laterOwner } from '../../state/model/ownership'
import { sendRequest } from '../../state/queries/session'
import { clockTime } from '../../state/text/format'
import { ownerReason, resultLine } from '../../../shared/wording/lookups'
import type { RawValue } from '../../state/text/value'
import { isPast, labNowMs, useLab, useWindow, windowStore } from '../../state/window/lab'
import { IS_VIEWER } from '../../state/window/viewer'
import { WithTerms } from '../../ui/term'
import { DEBOUNCE_MS } from '../../widgets/use-key-state'
import { Waterfall } from './waterfall'

/** The outcome of the get. A viewer cannot send one, and computes the route instead. */
type OpeningGet = { atMs: number; value: RawValue | null } & ({ lookup: LookupView } | { lookup: null; error: string })

/** Sends one get for the key. Returns null until it ends, while the past is displayed, and on a later ring. */
export function useOpeningGet(key: string, id: Id): OpeningGet | null {
  const [get, setGet] = useState<OpeningGet | null>(null)
  const isSent = useRef(false)
  const isLive = useWindow((state) => !isPast(state))
  const isCurrent = useLab((lab) => get !== null && get.atMs >= lab.ring.atMs)
  useEffect(() => {
    if (!isLive || isSent.current) return
    const timer = setTimeout(() => {
      isSent.current = true
      void send(key, id).then(setGet)
    }, DEBOUNCE_MS)
    return () => clearTimeout(timer)
  }, [key, id, isLive])
  const lookup = get?.lookup ?? null
  useEffect(() => {
    if (lookup !== null) drawPath(lookup)
  }, [lookup])
  return isLive && isCurrent ? get : null
}

async function send(key: string, id: Id): Promise<OpeningGet | null> {
  const atMs = labNowMs()
  if (IS_VIEWER) {
    const lookup = computeRoute(id, key)
    return lookup === null ? null : { atMs, value: null, lookup }
  }
  // A walkthrough of this get would replace the inspector.
  const answer = await sendRequest('key.get', { key }, { isSilent: true })
  if (!answer.ok) return { atMs, value: null, lookup: null, error: failureMessage(answer.error) }
  const { value, ...lookup } = answer.value
  return { atMs: lookup.atMs, value, lookup }
}

/** Draws the route on the live ring, if its key is still selected. */
function drawPath(lookup: LookupView): void {
  windowStore.update((state) =>
    !isPast(state) && state.selection?.kind === 'key' && state.selection.key === lookup.key
      ? { ...state, shownLookup: lookup }
      : state
  )
}

/** The path of the get, with its time. `owner` is the key's working owner; undefined if the lab does not know the key. */
export function KeyPath({ get, owner }: { get: OpeningGet; owner: Id | null | undefined }) {
  const from = get.lookup === null ? '' : ` from ${nodeLabel(get.lookup.origin)}`
  return (
    <section className="section" aria-label="Path">
      <h3 className="row-head">
        <span className="strong">Path</span>
        <span className="hint">{`${IS_VIEWER ? 'computed' : 'of a get'}${from} at ${clockTime(get.atMs)}`}</span>
      </h3>
      {get.lookup === null ? (
        <p className="padded tone-bad">{get.error}</p>
      ) : (
        <Route lookup={get.lookup} owner={owner} />
      )}
    </section>
  )
}

function Route({ lookup, owner }: { lookup: LookupView; owner: Id | null | undefined }) {
  const later = useLab((lab) => {
    if (owner === undefined || isServedFromCopy(lookup)) return laterOwner(lab, lookup)
    return owner === lookup.owner ? null : owner
  })
  const reason =
    owner === null && lookup.owner !== null && !isServedFromCopy(lookup)
      ? `The request went to ${nodeLabel(lookup.owner)}, but the key has no working owner now.`
      : ownerReason(lookup, later)
  return (
    <>
      <p className="padded soft">
        <WithTerms text={resultLine(lookup)} />
      </p>
      <Waterfall lookup={lookup} />
      <p className="why soft">
        <WithTerms text={reason} />
      </p>
    </>
  )
}
