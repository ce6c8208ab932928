import { createContext, use, useEffect, useId, useRef, useState, type KeyboardEvent } from 'react'

export interface NumberBounds {
  least: number
  most: number
}

/** The validation error for an entered whole number, or null. */
export function numberProblem(text: string, what: string, { least, most }: NumberBounds): string | null {
  const value = Number(text)
  if (/^\d+$/.test(text.trim()) && value >= least && value <= most) return null
  return `${what} is not a whole number from ${least.toLocaleString('en')} to ${most.toLocaleString('en')}: ${text}`
}

/** Removes the separators of a number that is written as the window writes it: "1,000". */
const ungrouped = (text: string): string => (/^\s*\d{1,3}(,\d{3})+\s*$/.test(text) ? text.replaceAll(',', '') : text)

/** Saves the text of one field. Resolves to an error message, or null. */
export type SaveField = () => Promise<string | null>

/** Collects the `NumberRow`s of a dialog, which must save them when it closes. */
export const OpenFields = createContext<Set<SaveField> | null>(null)

/**
 * An integer field that is saved on blur or Enter, if the user has edited it. That includes typing the same value again,
 * which may not be the one in effect. `onSave` returns an error message, or null.
 */
export function NumberRow(props: {
  label: string
  unit?: string
  note?: string
  value: number
  bounds: NumberBounds
  onSave: (value: number) => Promise<string | null>
}) {
  const { label, unit, note, value, bounds, onSave } = props
  const id = useId()
  const [text, setText] = useState(String(value))
  const [problem, setProblem] = useState<string | null>(null)
  const isEdited = useRef(false)
  useEffect(() => {
    setText(String(value))
    setProblem(null)
    isEdited.current = false
  }, [value])
  const save: SaveField = async () => {
    const digits = ungrouped(text)
    const invalid = numberProblem(digits, label, bounds)
    // Clear the previous error now, without waiting for the lab's reply.
    setProblem(invalid)
    if (invalid !== null || (Number(digits) === value && !isEdited.current)) return invalid
    isEdited.current = false
    const refusal = await onSave(Number(digits))
    setProblem(refusal)
    return refusal
  }
  const fields = use(OpenFields)
  useEffect(() => {
    fields?.add(save)
    return () => void fields?.delete(save)
  })
  const onKey = (event: KeyboardEvent) => {
    if (event.key === 'Enter') void save()
  }
  return (
    <div className="settings-row">
      <label htmlFor={id}>{label}</label>
      <span className="field">
        <input
          id={id}
          inputMode="numeric"
          autoComplete="off"
          value={text}
          aria-invalid={problem !== null}
          aria-describedby={`${id}-note`}
          onChange={(event) => setText(event.target.value)}
          // React omits `onChange` if the text stays the same.
          onInput={() => void (isEdited.current = true)}
          onBlur={() => void save()}
          onKeyDown={onKey}
        />
        {unit === undefined ? null : <span>{unit}</span>}
      </span>
      <p
        id={`${id}-note`}
        className={problem === null ? 'hint' : 'tone-bad'}
        role={problem === null ? undefined : 'alert'}
      >
        {problem ?? note ?? ''}
      </p>
    </div>
  )
}
