import { X } from 'lucide-react'
import { useState, type SubmitEvent } from 'react'
import { nodeLabel } from '../../../shared/ring/ids'
import { type FaultEnd, type FaultView, namesOf } from '../../../shared/model/fault'
import { LIVE_STATES } from '../../../shared/model/types'
import { count, millis } from '../../../shared/util/words'
import { Dialog } from '../../ui/dialog'
import { Select } from '../../ui/select'
import { clearFaults, setLatency } from '../../actions/lab'
import { shallowEqual, useLab, useWindow } from '../../state/window/lab'
import { openSheet } from '../../actions/window'

const MOST_MS = 60_000
const end = (names: FaultEnd) => (names === null ? 'any node' : namesOf(names).map(nodeLabel).join(', '))

/** The dialog that delays messages: on all links, from or to one node, or on one link. */
export function Latency() {
  const open = useWindow((state) => state.sheet === 'latency')
  const rules = useLab((lab) => lab.faults.filter(({ what }) => what.kind === 'delay'), shallowEqual)
  return (
    <Dialog open={open} onClose={() => openSheet(null)} title="Delay messages" size="wide">
      <p className="dialog-text soft">
        Real calls take less than a millisecond. A delay holds each message back, as a slow network would. Nodes adapt
        their timeouts, but only up to a limit.
      </p>
      <NewRule />
      <h3 className="dialog-sub">Active</h3>
      {rules.length === 0 ? (
        <p className="dialog-note hint">No message is delayed.</p>
      ) : (
        <ul className="rules">
          {rules.map((rule) => (
            <Rule key={rule.fault} rule={rule} />
          ))}
        </ul>
      )}
    </Dialog>
  )
}

function Rule({ rule: { fault, what } }: { rule: FaultView }) {
  if (what.kind !== 'delay') return null
  const link = `${end(what.from)} → ${end(what.to)}`
  return (
    <li>
      <span className="mono">{link}</span>
      <span className="num">{millis(what.ms)}</span>
      <button
        type="button"
        className="button bare icon small"
        aria-label={`Undo the delay ${link}`}
        onClick={() => void clearFaults([fault])}
      >
        <X size={14} strokeWidth={1.75} />
      </button>
    </li>
  )
}

function NewRule() {
  const nodes = useLab(
    (lab) => lab.nodes.filter((node) => LIVE_STATES.includes(node.state)).map((node) => node.id),
    shallowEqual
  )
  const [picked, setPicked] = useState({ from: '', to: '' })
  const listed = (node: string): string => (nodes.includes(node) ? node : '')
  const [from, to] = [listed(picked.from), listed(picked.to)]
  const [text, setText] = useState('100')
  const ms = Number(text)
  const problem = ms > 0 && ms <= MOST_MS ? null : `Delay is not above 0 and at most ${count(MOST_MS)} ms: ${text}`
  const options = [
    { value: '', label: 'any node' },
    ...nodes.map((id) => ({ value: id, label: <span className="mono">{nodeLabel(id)}</span> }))
  ]
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    if (problem === null) void setLatency(from === '' ? null : from, to === '' ? null : to, ms)
  }
  return (
    <>
      <form className="new-rule" onSubmit={submit} noValidate>
        <div>
          <span className="label" aria-hidden="true">
            From
          </span>
          <Select
            label="Delay from"
            value={from}
            options={options}
            onChange={(node) => setPicked({ from: node, to })}
          />
        </div>
        <div>
          <span className="label" aria-hidden="true">
            To
          </span>
          <Select label="Delay to" value={to} options={options} onChange={(node) => setPicked({ from, to: node })} />
        </div>
        <div>
          <label htmlFor="latency-ms">Delay, ms</label>
          <input
            id="latency-ms"
            className="input"
            inputMode="decimal"
            autoComplete="off"
            value={text}
            aria-invalid={problem !== null}
            onChange={(event) => setText(event.target.value)}
          />
        </div>
        <button type="submit" className="button primary" disabled={problem !== null}>
          Set
        </button>
      </form>
      {problem === null ? null : (
        <p className="dialog-note tone-bad" role="alert">
          {problem}
        </p>
      )}
    </>
  )
}
