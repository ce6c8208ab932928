import { useEffect, useRef } from 'react'
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import { nodeLabel } from '../../../shared/ring/ids'
import { FLIGHT_MS, slowTimeAt } from '../../../shared/model/slow-motion'
import { describeCall, describeField } from '../../../shared/narration/names'
import { closeFlight } from '../../actions/clock'
import { nodeIn } from '../../state/stage/flights'
import { labNowMs, shownLab, useReadOnlyReason, useWindow } from '../../state/window/lab'
import { useIsProgram } from '../../state/window/offered'
import { flightsOf, openFlightStore, useIsSlow } from '../../state/stage/slow-motion'
import type { WindowState } from '../../state/window/window-state'
import { PanelHead } from '../../ui/panel-head'
import { useStore } from '../../ui/store'

/** The fields of the message that the user opened, and the buttons to drop or deliver it. */
export function MessageCard() {
  const message = useStore(openFlightStore, (open) => open?.message)
  const isSlow = useIsSlow()
  useEffect(() => {
    if (!isSlow) openFlightStore.update(() => null)
  }, [isSlow])
  return message === undefined || !isSlow ? null : <Card message={message} />
}

function Card({ message }: { message: FlightView }) {
  const { flight, method, isAnswer, from, to, fields } = message
  const percent = useWindow((state) => percentFlown(message, state))
  const isOff = useReadOnlyReason() !== null || percent === null
  const progress = percent === null ? 'No longer in flight' : `${percent} % of the way`
  const isProgram = useIsProgram()
  // A program's messages mean what its author meant.
  const [name, meaning] = isProgram ? [method, ''] : describeCall(method)
  const card = useRef<HTMLElement>(null)
  useEffect(() => card.current?.focus({ preventScroll: true }), [flight])
  const rows = [
    ['From', nodeLabel(from)],
    ['To', nodeLabel(to)],
    ...(name === method ? [] : [['Method', method]]),
    ...Object.entries(fields).map(([field, value]) => {
      const [label, explanation] = isProgram ? [field, ''] : describeField(field)
      return [label, brief(value), explanation === '' ? undefined : `${field}: ${explanation}`]
    })
  ]
  return (
    <aside ref={card} className="message-card" aria-label="Message" tabIndex={-1}>
      <PanelHead title={isAnswer ? `Reply to ${name}` : name} what="the message" onClose={() => void closeFlight()} />
      <p className="soft">{`${meaning} ${progress}.`.trim()}</p>
      <dl className="scroll" tabIndex={0} aria-label="Fields">
        {rows.map(([label, value, explanation], i) => (
          <div key={i}>
            <dt className="soft cut" title={explanation}>
              {label}
            </dt>
            <dd className="mono cut" title={value}>
              {value}
            </dd>
          </div>
        ))}
      </dl>
      <footer>
        <button type="button" className="button" disabled={isOff} onClick={() => void closeFlight('drop')}>
          Drop
        </button>
        <button type="button" className="button" disabled={isOff} onClick={() => void closeFlight('deliver')}>
          Deliver now
        </button>
      </footer>
    </aside>
  )
}

/** Null once the message has arrived. */
function percentFlown({ flight, sentMs }: FlightView, state: WindowState): number | null {
  const lab = shownLab(state)
  if (lab.clock.slow === undefined || !flightsOf(lab).some((one) => one.flight === flight)) return null
  const share = (slowTimeAt(lab.clock.slow, state.rewound === null ? lab.atMs : labNowMs(state)) - sentMs) / FLIGHT_MS
  return Math.round(100 * Math.min(1, Math.max(0, share)))
}

/** A field on one line. Nodes and records are shown by their names. */
function brief(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? 'none' : value.map(brief).join(' ')
  if (typeof value !== 'object' || value === null)
    return typeof value === 'string' && /^[0-9a-f]{40}$/.test(value) ? nodeLabel(value) : String(value)
  if ('key' in value) return String(value.key)
  return (
    nodeIn(value) ??
    Object.entries(value)
      .map(([name, inner]) => `${describeField(name)[0]}: ${brief(inner)}`)
      .join(', ')
  )
}
