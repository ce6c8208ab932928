import { X } from 'lucide-react'
import { useState } from 'react'
import { withShortIds } from '../../../shared/summary/caption'
import type { HeldView } from '../../../shared/model/held-messages'
import { nodeLabel } from '../../../shared/ring/ids'
import { clearAllFaults, decide, hasFaultsToUndo, setFaults } from '../../actions/fault'
import { useLab, useReadOnlyReason } from '../../state/window/lab'
import { clearFaults } from '../../actions/lab'
import { plural, count } from '../../../shared/util/words'
import { faultWords, TRACE_WORDS } from '../../state/text/faults'
import { Sides } from './partitions'
import { timingWords } from '../../../shared/wording/faults'

/** The active and scheduled faults, with buttons to clear one or all. */
export function FaultsOn() {
  const faults = useLab((lab) => lab.faults)
  const canUndo = useLab(hasFaultsToUndo)
  const readOnly = useReadOnlyReason()
  return (
    <section className="fault-list" aria-label="Active faults">
      <header>
        <h3>Active</h3>
        <span className="hint">{count(faults.length)}</span>
        <button
          type="button"
          className="button small end"
          disabled={!canUndo || readOnly !== null}
          onClick={() => void clearAllFaults()}
        >
          Undo all
        </button>
      </header>
      <Sides />
      {faults.length === 0 ? (
        <p className="hint">No faults are injected.</p>
      ) : (
        <ul>
          {faults.map(({ fault, what, ...timing }) => (
            <li key={fault}>
              <span className="cut" title={faultWords(what)}>
                {faultWords(what)}
                <span className="hint">{timingWords(timing)}</span>
              </span>
              <button
                type="button"
                className="button bare icon small"
                aria-label={`Undo ${faultWords(what)}`}
                disabled={readOnly !== null}
                onClick={() => void clearFaults([fault])}
              >
                <X size={14} strokeWidth={1.75} />
              </button>
            </li>
          ))}
        </ul>
      )}
    </section>
  )
}

/** Held messages, oldest first. The user can inspect, deliver, drop, duplicate or delay them in any order. */
export function HeldMessageList() {
  const held = useLab((lab) => lab.held)
  const readOnly = useReadOnlyReason()
  const off = held.length === 0 || readOnly !== null
  return (
    <section className="fault-list" aria-label="Held messages">
      <header>
        <h3>Held</h3>
        <span className="hint">{plural(held.length, 'message')}</span>
        <button type="button" className="button small end" disabled={off} onClick={() => void decide('deliver')}>
          Deliver all
        </button>
        <button type="button" className="button small" disabled={off} onClick={() => void decide('drop')}>
          Drop all
        </button>
      </header>
      {held.length === 0 ? (
        <p className="hint">None yet. A “hold” fault collects messages here.</p>
      ) : (
        <ul>
          {byRequest(held).map((messages) => (
            <Request key={messages[0]?.held} messages={messages} off={readOnly !== null} />
          ))}
        </ul>
      )}
    </section>
  )
}

/** Groups messages by trace, in the order of each group's first message. */
function byRequest(held: readonly HeldView[]): readonly HeldView[][] {
  const groups = Map.groupBy(held, (one) => (one.trace === null ? one.held : `trace ${one.trace.trace}`))
  return [...groups.values()]
}

/** One collapsible row per request. A single message is shown directly. */
function Request({ messages, off }: { messages: readonly HeldView[]; off: boolean }) {
  const [open, setOpen] = useState<string | null>(null)
  const [isUnfolded, setUnfolded] = useState(false)
  const [first] = messages
  if (first === undefined) return null
  const { request, trace } = first
  const name = request === undefined ? TRACE_WORDS[trace?.kind ?? 'other'] : `${request.op} ${request.key ?? ''}`
  const rows = messages.map((message) => (
    <Message
      key={message.held}
      of={messages.length === 1 && request !== undefined ? name : null}
      message={message}
      isOpen={open === message.held}
      off={off}
      onOpen={() => setOpen(open === message.held ? null : message.held)}
    />
  ))
  if (messages.length === 1) return rows
  return (
    <li className="held">
      <button
        type="button"
        className="link held-name"
        aria-expanded={isUnfolded}
        onClick={() => setUnfolded(!isUnfolded)}
      >
        <span className="strong">{name}</span>
        <span className="hint">{plural(messages.length, 'message')}</span>
      </button>
      <span className="held-acts">
        <button
          type="button"
          className="button small"
          aria-label={`Deliver all of ${name}`}
          disabled={off}
          onClick={() =>
            void decide(
              'deliver',
              messages.map(({ held }) => held)
            )
          }
        >
          Deliver
        </button>
      </span>
      {isUnfolded ? <ul>{rows}</ul> : null}
    </li>
  )
}

const DELAY_MS = 1000
const DECISIONS = [
  ['deliver', 'Deliver'],
  ['drop', 'Drop'],
  ['duplicate', 'Twice'],
  ['delay', '+1 s']
] as const

/** `of` is the message's request, if no parent row names it. */
function Message(props: { of: string | null; message: HeldView; isOpen: boolean; off: boolean; onOpen: () => void }) {
  const { message, isOpen, off, onOpen } = props
  const { held, from, to, method, isAnswer, trace, fields, deliverAtMs } = message
  const name = `${method}${isAnswer ? ' answer' : ''} ${nodeLabel(from)} → ${nodeLabel(to)}`
  return (
    <li data-held={held} className="held">
      <button type="button" className="link held-name" aria-expanded={isOpen} onClick={onOpen}>
        {props.of === null ? null : <span className="strong mono">{props.of}</span>}
        <span className={props.of === null ? 'strong' : ''}>{method}</span>
        {isAnswer ? <span className="hint">answer</span> : null}
        <span className="mono">{`${nodeLabel(from)} → ${nodeLabel(to)}`}</span>
        {deliverAtMs === null ? null : <span className="hint">on its way</span>}
      </button>
      <span className="held-acts">
        {DECISIONS.map(([decision, verb]) => (
          <button
            key={decision}
            type="button"
            className="button small"
            aria-label={`${decision === 'delay' ? 'Delay by 1 s' : decision === 'duplicate' ? 'Deliver twice' : verb}: ${name}`}
            disabled={off || deliverAtMs !== null}
            onClick={() => void decide(decision, [held], decision === 'delay' ? DELAY_MS : undefined)}
          >
            {verb}
          </button>
        ))}
      </span>
      {isOpen ? <Fields fields={fields} /> : null}
      {isOpen && trace !== null ? <Belongs trace={trace} off={off} /> : null}
    </li>
  )
}

/** The message's trace, with a button to hold all of its messages. */
function Belongs({ trace: { trace, kind }, off }: { trace: NonNullable<HeldView['trace']>; off: boolean }) {
  const hold = { kind: 'hold', from: null, to: null, trace, what: 'both' } as const
  return (
    <p className="held-trace">
      <span className="hint">{`part of ${TRACE_WORDS[kind]}`}</span>
      <button type="button" className="button small" disabled={off} onClick={() => void setFaults([hold])}>
        Hold all of it
      </button>
    </p>
  )
}

/** The fields of a message, with ids shortened. */
function Fields({ fields }: { fields: Record<string, unknown> }) {
  const entries = Object.entries(fields)
  if (entries.length === 0) return <p className="hint held-fields">It has no fields.</p>
  return (
    <dl className="held-fields">
      {entries.map(([field, value]) => (
        <div key={field}>
          <dt className="soft">{field}</dt>
          <dd className="mono">{withShortIds(typeof value === 'string' ? value : JSON.stringify(value))}</dd>
        </div>
      ))}
    </dl>
  )
}
