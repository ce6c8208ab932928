import type { FaultEnd, FaultInput } from '../../shared/api/fault'
import { TRACE_KINDS, type TraceKind } from '../../shared/recording/trace'
import { Select } from '../controls/select'
import { TRACE_WORDS } from '../text/faults'
import { Field } from './field'

/** Which messages are held, as it was typed; empty for any. */
export interface HoldFilter {
  method: string
  key: string
  trace: TraceKind | ''
  next: string
  what: 'requests' | 'answers' | 'both'
  /** Whether those who wait for a held message wait as long as it is held. */
  freeze: boolean
}

export const ANY_MESSAGE: HoldFilter = { method: '', key: '', trace: '', next: '', what: 'requests', freeze: true }

const WHATS = [
  { value: 'requests', label: 'requests' },
  { value: 'answers', label: 'answers' },
  { value: 'both', label: 'both' }
]
const DEADLINES = [
  { value: 'frozen', label: 'stand still' },
  { value: 'running', label: 'go on' }
]

/** What narrows a hold: the method, the key, what the message belongs to, and how many. */
export function HoldFields({ which, onChange }: { which: HoldFilter; onChange: (which: HoldFilter) => void }) {
  const field = (name: 'method' | 'key' | 'next', label: string, placeholder: string) => (
    <Field
      id={`hold-${name}`}
      label={label}
      placeholder={placeholder}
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
      {field('method', 'Method', 'any')}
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
        value={which.freeze ? 'frozen' : 'running'}
        options={DEADLINES}
        onChange={(value) => onChange({ ...which, freeze: value === 'frozen' })}
      />
    </>
  )
}

const MOST_NEXT = 1000

function problems({ method, next }: HoldFilter): Partial<Record<keyof HoldFilter, string>> {
  const isCount = /^\d+$/.test(next.trim()) && Number(next) >= 1 && Number(next) <= MOST_NEXT
  return {
    ...(/^[a-zA-Z]{0,40}$/.test(method.trim()) ? {} : { method: `Method is not a word such as notify: ${method}` }),
    ...(next.trim() === '' || isCount ? {} : { next: `Number of messages is not 1 to ${MOST_NEXT}: ${next}` })
  }
}

/** What is wrong with what was typed, or null. */
export const holdProblem = (which: HoldFilter): string | null => Object.values(problems(which))[0] ?? null

/** The hold that was typed. */
export function holdFault(from: FaultEnd, to: FaultEnd, which: HoldFilter): FaultInput {
  const { method, key, trace, next, what, freeze } = which
  return {
    kind: 'hold',
    from,
    to,
    what,
    freeze,
    ...(method.trim() === '' ? {} : { method: method.trim() }),
    ...(key === '' ? {} : { key }),
    ...(trace === '' ? {} : { trace }),
    ...(next.trim() === '' ? {} : { count: Number(next) })
  }
}
