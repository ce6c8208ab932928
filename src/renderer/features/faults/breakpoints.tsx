import { X } from 'lucide-react'
import { useState, type SubmitEvent } from 'react'
import { METHOD_NAME } from '../../../shared/ring/limits'
import { wordsOf } from '../../../shared/model/condition'
import { nodeLabel, type Id } from '../../../shared/ring/ids'
import { count } from '../../../shared/util/words'
import { Select } from '../../ui/select'
import { clearBreakpoint, setBreakpoint } from '../../actions/fault'
import { useLab, useReadOnlyReason } from '../../state/window/lab'
import { EndSelect, usePickedEnd } from '../../widgets/end-select'
import { MethodField } from './method-field'
import { MOMENTS } from './moments'

const MESSAGE = 'message'

/** The list of breakpoints. Each stops the protocol clock when its condition becomes true. */
export function Breakpoints() {
  const breaks = useLab((lab) => lab.breaks)
  const readOnly = useReadOnlyReason()
  return (
    <section className="fault-list" aria-label="Breakpoints">
      <header>
        <h3>Stop the clock when</h3>
        <span className="hint">{count(breaks.length)}</span>
      </header>
      <BreakpointForm />
      <ul>
        {breaks.map(({ name, when, state, text }) => (
          <li key={name} data-state={state}>
            <span className={state === 'hit' ? 'cut tone-warn' : 'cut'}>
              {state === 'hit' ? `stopped: ${text}` : wordsOf(when, nodeLabel)}
            </span>
            <button
              type="button"
              className="button bare icon small"
              aria-label={`Remove breakpoint: ${wordsOf(when, nodeLabel)}`}
              disabled={readOnly !== null}
              onClick={() => void clearBreakpoint(name)}
            >
              <X size={14} strokeWidth={1.75} />
            </button>
          </li>
        ))}
      </ul>
    </section>
  )
}

function BreakpointForm() {
  const [moment, setMoment] = useState(MESSAGE)
  const [method, setMethod] = useState('notify')
  const [node, setNode] = useState<Id | null>(null)
  // The sender must be a single node, so do not offer the chosen ones.
  const from = { ...usePickedEnd(node, setNode), chosen: 0 }
  const readOnly = useReadOnlyReason()
  const isWord = moment !== MESSAGE || METHOD_NAME.test(method.trim())
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    const message = { message: method.trim(), ...(typeof from.end === 'string' ? { from: from.end } : {}) }
    if (isWord && readOnly === null) void setBreakpoint(MOMENTS[moment]?.when ?? message)
  }
  return (
    <form className="break-form" onSubmit={submit} noValidate aria-label="New breakpoint">
      <Select
        label="Condition"
        value={moment}
        options={[
          { value: MESSAGE, label: 'a message is about to be sent' },
          ...Object.entries(MOMENTS).map(([value, { label }]) => ({ value, label }))
        ]}
        onChange={setMoment}
      />
      {moment === MESSAGE ? (
        <>
          <EndSelect label="Sender" picked={from} />
          <MethodField value={method} isWrong={!isWord} onChange={setMethod} />
        </>
      ) : null}
      <button type="submit" className="button small" disabled={!isWord || readOnly !== null}>
        Set
      </button>
    </form>
  )
}
