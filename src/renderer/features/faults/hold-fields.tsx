import type { FaultEnd, FaultInput } from '../../../shared/model/fault'
import { TRACE_KINDS, type TraceKind } from '../../../shared/model/trace'
import { METHOD_NAME } from '../../../shared/ring/limits'
import { Select } from '../../ui/select'
import { TRACE_WORDS } from '../../state/text/faults'
import { Field } from './field'
import { MethodField } from './method-field'

/** Which messages to hold, as entered. An empty field matches any. */
export interface HoldFilter {
  method: string
  key: string
  trace: TraceKind | ''
  next: string
  what: 'requests' | 'answers' | 'both'
  /** Whether the caller's deadline is paused while its message is held. */
  suspendsDeadline: boolean
}

export const ANY_MESSAGE: HoldFilter = {
  method: '',
  key: '',
  trace: '',
  next: '',
  what: 'requests',
  suspendsDeadline: true
}

const WHATS = [
  { value: 'requests', label: 'requests' },
  { value: 'answers', label: 'answers' },
  { value: 'both', label: 'both' }
]
const DEADLINES = [
  { value: 'paused', label: 'paused' },
  { value: 'running', label: 'running' }
]

/** The fields that filter a hold: method, key, kind of trace, and count. */
export function HoldFields({ which, onChange }: { which: HoldFilter; onChange: (which: HoldFilter) => void }) {
  const field = (name: 'key' | 'next', label: string, placeholder: string) => (
    <Field
      id={`hold-${name}`}
      label={label}
      placeholder={placeholder}
      inputMode={name === 'key' ? 'text' : 'decimal'}
      value={which[name]}
      isWrong={problems(which)[name] !== undefined}
      onChange={(text) => onChange({ ...which, [name]: text })}
    />
  )
  return (
    <>
      <span className="soft">Which</span>
      <Select
        label="Which"
        value={which.what}
        options={WHATS}
        onChange={(what) => onChange({ ...which, what: what as HoldFilter['what'] })}
      />
      <span className="soft">Method</span>
      <MethodField
        value={which.method}
        isWrong={problems(which).method !== undefined}
        isOptional
        onChange={(method) => onChange({ ...which, method })}
      />
      {field('key', 'Key', 'any')}
      <span className="soft">Part of</span>
      <Select
        label="Part of"
        value={which.trace}
        options={[
          { value: '', label: 'anything' },
          ...TRACE_KINDS.map((kind) => ({ value: kind, label: TRACE_WORDS[kind] }))
        ]}
        onChange={(trace) => onChange({ ...which, trace: trace as HoldFilter['trace'] })}
      />
      {field('next', 'Only next', 'all of them')}
      <span className="soft">Deadlines</span>
      <Select
        label="Deadlines"
        value={which.suspendsDeadline ? 'paused' : 'running'}
        options={DEADLINES}
        onChange={(value) => onChange({ ...which, suspendsDeadline: value === 'paused' })}
      />
    </>
  )
}

const MOST_NEXT = 1000

function problems({ method, next }: HoldFilter): Partial<Record<keyof HoldFilter, string>> {
  const isCount = /^\d+$/.test(next.trim()) && Number(next) >= 1 && Number(next) <= MOST_NEXT
  return {
    ...(method.trim() === '' || METHOD_NAME.test(method.trim())
      ? {}
      : { method: `Method is not a word such as notify: ${method}` }),
    ...(next.trim() === '' || isCount ? {} : { next: `Number of messages is not from 1 to ${MOST_NEXT}: ${next}` })
  }
}

/** The validation error, or null. */
export const holdProblem = (which: HoldFilter): string | null => Object.values(problems(which))[0] ?? null

/** Builds the hold fault from the form. */
export function holdFault(from: FaultEnd, to: FaultEnd, which: HoldFilter): FaultInput {
  const { method, key, trace, next, what, suspendsDeadline } = which
  return {
    kind: 'hold',
    from,
    to,
    what,
    freeze: suspendsDeadline,
    ...(method.trim() === '' ? {} : { method: method.trim() }),
    ...(key === '' ? {} : { key }),
    ...(trace === '' ? {} : { trace }),
    ...(next.trim() === '' ? {} : { count: Number(next) })
  }
}
