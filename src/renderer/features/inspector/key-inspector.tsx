import { useEffect, useState } from 'react'
import type { KeyHistoryView, KeyRow } from '../../../shared/api/responses'
import { nodeLabel, type Id } from '../../../shared/ring/ids'
import type { LookupView } from '../../../shared/model/types'
import { keyText } from '../../../shared/ring/key-text'
import { WithTerms } from '../../ui/term'
import { useNow } from '../../state/window/use-now'
import { sendRequest } from '../../state/queries/session'
import { failureMessage } from '../../actions/lab'
import {
  isPast as isPastShown,
  labNowMs,
  useLab,
  useReadOnlyReason,
  useWindow,
  windowStore
} from '../../state/window/lab'
import { beginRequest } from '../../actions/request'
import { keyDocument, keyHistory, keyRow, snapshotRecord } from '../../state/queries/sources'
import { computeRoute } from '../../actions/route'
import { IS_VIEWER, useHidesValues } from '../../state/window/viewer'
import { KeyHistory } from './explain/key-history-view'
import { bytes, expiry, groupId } from '../../state/text/format'
import { ownerReason, resultLine } from '../../state/text/lookups'
import type { RawValue } from '../../state/text/value'
import { Fact } from './fact'
import { InspectorHead } from './inspector-head'
import { KeyReplicas } from './key-replicas'
import { NodeLink } from '../../widgets/node-link'
import { ValueView } from '../../widgets/value-view'
import { Waterfall } from './waterfall'
import { ScrollRegion } from '../../ui/scroll-region'

interface Reading {
  row: KeyRow | null
  value: RawValue | null
  lookup: LookupView | null
  history: KeyHistoryView | null
  error: string | null
  done: boolean
}

const UNREAD: Reading = { row: null, value: null, lookup: null, history: null, error: null, done: false }

/** Inspects a key: its location, the reason for it, and its value, from a real get or from the recording. */
export function KeyInspector({ name, id }: { name: string; id: Id }) {
  const reading = useReading(name, id)
  const hidesValues = useHidesValues()
  const { row, value, lookup, error, done, history } = reading
  const words = error ?? (lookup !== null ? resultLine(lookup) : done ? where(row) : 'Reading')
  return (
    <>
      <InspectorHead
        glyph={
          <svg width={14} height={14} viewBox="-7 -7 14 14" aria-hidden="true" className="tone-accent">
            <path d="M0 -6L6 0L0 6L-6 0Z" fill="currentColor" />
          </svg>
        }
        title={keyText(name)}
        summary={words}
        tone={error === null ? 'soft' : 'tone-bad'}
      />
      <div className="inspector-body head-line">
        <ScrollRegion label="Key">
          <KeyActions name={name} />
          <KeyFacts id={id} row={row} />
          {lookup === null ? null : (
            <section className="section" aria-label="Path">
              <h3 className="row-head">
                <span className="strong">Path</span>
                <span className="hint">{`${IS_VIEWER ? 'computed' : 'read'} from ${nodeLabel(lookup.origin)}`}</span>
              </h3>
              <Waterfall lookup={lookup} />
              <p className="why soft">
                <WithTerms text={ownerReason(lookup)} />
              </p>
            </section>
          )}
          {history?.copies === undefined ? null : <KeyReplicas id={id} replicas={history.copies} />}
          {history === null ? null : <KeyHistory id={id} history={history} />}
          {hidesValues ? <p className="section padded hint">The presenter does not show values.</p> : null}
          {value === null || hidesValues ? null : <ValueView value={value} />}
        </ScrollRegion>
      </div>
    </>
  )
}

const where = (row: KeyRow | null) =>
  row === null ? 'no node holds this key' : `held by ${row.holders.map(nodeLabel).join(', ')}`

function KeyActions({ name }: { name: string }) {
  const readOnly = useReadOnlyReason()
  return (
    <div className="node-actions" role="group" aria-label="Actions on this key">
      {(['put', 'get', 'delete'] as const).map((op) => (
        <button
          key={op}
          type="button"
          className="button"
          disabled={readOnly !== null}
          title={readOnly ?? `Fill the request panel: ${op} ${keyText(name)}`}
          onClick={() => beginRequest(op, name)}
        >
          {op === 'put' ? 'Put…' : op === 'get' ? 'Get…' : 'Delete…'}
        </button>
      ))}
    </div>
  )
}

function KeyFacts({ id, row }: { id: Id; row: KeyRow | null }) {
  const startedAt = useLab((lab) => lab.startedAt)
  const wall = startedAt + useNow(1000)
  return (
    <dl className="facts section">
      <Fact name="Id" copy={id} className="id">
        {groupId(id)}
      </Fact>
      <Fact name="Owner">{row === null ? '–' : <NodeLink id={row.owner} />}</Fact>
      <Fact name="Held by">
        {row === null ? '–' : row.holders.map((holder) => <NodeLink key={holder} id={holder} className="spaced" />)}
      </Fact>
      <Fact name="Size">{row === null ? '–' : bytes(row.size)}</Fact>
      <Fact name="Expiry">{row === null ? '–' : expiry(row.expiresAt, wall)}</Fact>
    </dl>
  )
}

const SETTLE_MS = 150

/**
 * Reads the key's row, history and value. The value comes from a get or, for a past moment or a viewer, from the
 * recording.
 * Debounced, so that moving through a list does not read every key.
 */
function useReading(name: string, id: Id): Reading {
  const hidesValues = useHidesValues()
  const [reading, setReading] = useState(UNREAD)
  const mark = useLab((lab) => `${lab.keys} ${lab.health.live} ${lab.transfers.map((one) => one.state).join()}`)
  const file = useWindow(keyDocument)
  const momentMs = useWindow((state) => (isPastShown(state) ? labNowMs(state) : null))
  const isPast = momentMs !== null
  useEffect(() => {
    let current = true
    if (file !== null) void keyRow(name).then((row) => current && setReading({ ...UNREAD, row, done: true }))
    return () => void (current = false)
  }, [name, file])
  useEffect(() => {
    if (file !== null) return
    let current = true
    const timer = setTimeout(() => {
      void keyHistory(name).then((answer) => {
        if (!current || answer === null) return
        if (!answer.ok)
          return setReading((before) => ({ ...before, error: failureMessage(answer.error), history: null, done: true }))
        const { row, value } = answer.value
        const then = isPast ? { value, lookup: null, error: null } : IS_VIEWER ? { value, error: null } : {}
        setReading((before) => ({ ...before, row, history: answer.value, ...then, done: true }))
      })
    }, SETTLE_MS)
    return () => {
      current = false
      clearTimeout(timer)
    }
  }, [name, mark, file, momentMs, isPast, hidesValues])
  useEffect(() => {
    if (file !== null || isPast) return
    let current = true
    const timer = setTimeout(() => {
      if (IS_VIEWER) {
        const lookup = computeRoute(id, name)
        setReading((before) => ({ ...before, lookup }))
        return lookup === null ? undefined : showPath(name, lookup)
      }
      // A walkthrough of this get would replace the inspector.
      void sendRequest('key.get', { key: name }, { isSilent: true }).then((answer) => {
        if (!current) return
        if (!answer.ok) return setReading((before) => ({ ...before, error: failureMessage(answer.error), done: true }))
        const { value, ...lookup } = answer.value
        setReading((before) => ({ ...before, value, lookup, error: null, done: true }))
        showPath(name, lookup)
      })
    }, SETTLE_MS)
    return () => {
      current = false
      clearTimeout(timer)
    }
  }, [name, id, file, isPast])
  if (file === null) return reading
  const record = snapshotRecord(file, name)
  return { ...reading, value: record === null ? null : { encoding: record.encoding, data: record.value }, done: true }
}

/** Draws the route of the get on the ring, if the key is still selected. */
function showPath(name: string, lookup: LookupView): void {
  windowStore.update((state) =>
    state.selection?.kind === 'key' && state.selection.key === name ? { ...state, shownLookup: lookup } : state
  )
}
