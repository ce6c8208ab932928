import type { SubmitEvent } from 'react'
import { MAX_FAULT_MS } from '../../../shared/ring/limits'
import { secondsProblem } from '../../ui/checks'
import type { FaultEnd, FaultKind } from '../../../shared/model/fault'
import { Select } from '../../ui/select'
import { setFaults } from '../../actions/fault'
import { useReadOnlyReason } from '../../state/window/lab'
import { FAULT_KINDS } from '../../state/text/faults'
import { EndSelect, usePickedEnd } from '../../widgets/end-select'
import { changeDraft, NOW, useFaultDraft } from './fault-draft'
import { figureProblem, figuresOf, firstTyped, type Typed, typedFault, variantsOf } from './fault-fields'
import { Field } from './field'
import { HoldFields, holdFault, holdProblem } from './hold-fields'
import { MOMENTS } from './moments'

const STARTS = [
  { value: NOW, label: 'at once' },
  ...Object.entries(MOMENTS).map(([value, { label }]) => ({ value, label: `when ${label}` }))
]

/** The form that adds a link fault or a node fault. */
export function FaultForm() {
  const draft = useFaultDraft()
  const { kind, typed, held, start, forText } = draft
  const readOnly = useReadOnlyReason()
  const from = usePickedEnd(draft.from, (next) => changeDraft({ from: next }))
  const to = usePickedEnd(draft.to, (next) => changeDraft({ to: next }))
  const of = FAULT_KINDS.find((one) => one.kind === kind)?.of ?? 'link'
  const figureProblems = figuresOf(kind).flatMap((figure) => figureProblem(figure, typed) ?? [])
  const problem =
    readOnly ??
    (kind === 'hold' ? holdProblem(held) : null) ??
    figureProblems[0] ??
    timeProblem(forText) ??
    endProblem(of, from.end)
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    if (problem !== null) return
    const ends = { from: from.end, to: to.end }
    const fault = kind === 'hold' ? holdFault(from.end, to.end, held) : typedFault(kind, of, ends, typed)
    const when = MOMENTS[start]?.when
    void setFaults([fault], {
      ...(forText.trim() === '' ? {} : { forMs: Number(forText) * 1000 }),
      ...(when === undefined ? {} : { when })
    })
  }
  return (
    <form className="fault-form" onSubmit={submit} noValidate aria-label="New fault">
      <span className="soft">Fault</span>
      <Select
        label="Kind of fault"
        value={kind}
        options={FAULT_KINDS.map((one) => ({ value: one.kind, label: one.word }))}
        onChange={(next) => changeDraft({ kind: next as FaultKind, typed: firstTyped(next as FaultKind) })}
      />
      <span className="soft">{of === 'link' ? 'From' : 'Node'}</span>
      <EndSelect label={of === 'link' ? 'From' : 'Node'} picked={from} />
      {of === 'link' ? (
        <>
          <span className="soft">To</span>
          <EndSelect label="To" picked={to} />
        </>
      ) : null}
      {kind === 'hold' ? <HoldFields which={held} onChange={(next) => changeDraft({ held: next })} /> : null}
      <KindFields kind={kind} typed={typed} onChange={(changed) => changeDraft({ typed: { ...typed, ...changed } })} />
      <span className="soft">Begins</span>
      <Select label="Begins" value={start} options={STARTS} onChange={(next) => changeDraft({ start: next })} />
      <Field
        id="fault-time"
        label="For, s"
        placeholder="until undone"
        value={forText}
        isWrong={timeProblem(forText) !== null}
        onChange={(next) => changeDraft({ forText: next })}
      />
      <div className="fault-set">
        {problem === null || problem === readOnly ? null : <p className="tone-bad fault-problem">{problem}</p>}
        <button type="submit" className="button primary" disabled={problem !== null} title={problem ?? undefined}>
          Set
        </button>
      </div>
    </form>
  )
}

/** The numeric fields and variants of one kind of fault. */
function KindFields(props: { kind: FaultKind; typed: Typed; onChange: (changed: Typed) => void }) {
  const { kind, typed, onChange } = props
  const variants = variantsOf(kind)
  return (
    <>
      {figuresOf(kind).map((figure) => (
        <Field
          key={figure.name}
          id={`fault-${figure.name}`}
          label={figure.label}
          value={typed[figure.name] ?? ''}
          isWrong={figureProblem(figure, typed) !== null}
          onChange={(text) => onChange({ [figure.name]: text })}
        />
      ))}
      {variants === undefined ? null : (
        <>
          <span className="soft">{variants.label}</span>
          <Select
            label={variants.label}
            value={typed[variants.name] ?? variants.options[0]?.value ?? ''}
            options={variants.options}
            onChange={(value) => onChange({ [variants.name]: value })}
          />
        </>
      )}
    </>
  )
}

const timeProblem = (text: string): string | null => secondsProblem(text, 'For', MAX_FAULT_MS)

const endProblem = (of: 'link' | 'node', end: FaultEnd): string | null =>
  of === 'node' && end === null ? 'Choose a node for this fault.' : null
