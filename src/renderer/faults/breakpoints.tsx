import { X } from 'lucide-react'
import { useState, type FormEvent } from 'react'
import { wordsOf } from '../../shared/formats/condition'
import { shortId, type Id } from '../../shared/ids'
import { count } from '../../shared/util/words'
import { Select } from '../controls/select'
import { clearBreak, setBreak } from '../actions/fault'
import { useLab, useReadOnlyReason } from '../state/lab'
import { EndSelect, usePickedEnd } from './end-select'
import { MOMENTS } from './moments'

const MESSAGE = 'message'

/** Breaks: the protocol clock stops at the moment at which a condition comes true. */
export function Breaks() {
  const breaks = useLab((lab) => lab.breaks)
  const readOnly = useReadOnlyReason()
  return (
    <section className="fault-list" aria-label="Breaks">
      <header>
        <h3>Stop the clock when</h3>
        <span className="hint">{count(breaks.length)}</span>
      </header>
      <BreakForm />
      <ul>
        {breaks.map(({ name, when, state, text }) => (
          <li key={name} data-state={state}>
            <span className={state === 'hit' ? 'cut tone-warn' : 'cut'}>
              {state === 'hit' ? `stopped: ${text}` : wordsOf(when, shortId)}
            </span>
            <button
              type="button"
              className="button bare icon small"
              aria-label={`Take back: ${wordsOf(when, shortId)}`}
              disabled={readOnly !== null}
              onClick={() => void clearBreak(name)}
            >
              <X size={14} strokeWidth={1.75} />
            </button>
          </li>
        ))}
      </ul>
    </section>
  )
}

function BreakForm() {
  const [moment, setMoment] = useState(MESSAGE)
  const [method, setMethod] = useState('notify')
  const [node, setNode] = useState<Id | null>(null)
  // One node is about to send, not several.
  const from = { ...usePickedEnd(node, setNode), chosen: 0 }
  const readOnly = useReadOnlyReason()
  const isWord = moment !== MESSAGE || /^[a-zA-Z]{1,40}$/.test(method.trim())
  const submit = (event: FormEvent) => {
    event.preventDefault()
    const message = { message: method.trim(), ...(node === null ? {} : { from: node }) }
    if (isWord && readOnly === null) void setBreak(MOMENTS[moment]?.when ?? message)
  }
  return (
    <form className="break-form" onSubmit={submit} noValidate aria-label="New break">
      <Select
        label="Moment"
        value={moment}
        options={[
          { value: MESSAGE, label: 'a message is about to go' },
          ...Object.entries(MOMENTS).map(([value, { label }]) => ({ value, label }))
        ]}
        onChange={setMoment}
      />
      {moment === MESSAGE ? (
        <>
          <EndSelect label="Who sends" picked={from} />
          <input
            className="input"
            aria-label="Method"
            autoComplete="off"
            value={method}
            aria-invalid={!isWord}
            onChange={(event) => setMethod(event.target.value)}
          />
        </>
      ) : null}
      <button type="submit" className="button small" disabled={!isWord || readOnly !== null}>
        Set
      </button>
    </form>
  )
}
