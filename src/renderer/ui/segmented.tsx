import * as Ariakit from '@ariakit/react'
import type { KeyboardEvent } from 'react'

export interface Choice<T extends string> {
  value: T
  label: string
}

/** Enter submits the enclosing form, as it does for native radio buttons. */
function submit(event: KeyboardEvent<HTMLInputElement>): void {
  const { form } = event.currentTarget
  if (event.key !== 'Enter' || form === null) return
  event.preventDefault()
  form.requestSubmit()
}

/** A segmented control: a radio group with all choices visible. */
export function Segmented<T extends string>(props: {
  label: string
  choices: readonly Choice<T>[]
  value: T
  onChange: (value: T) => void
}) {
  const { label, choices, value, onChange } = props
  return (
    <Ariakit.RadioProvider value={value} setValue={(next) => onChange(next as T)}>
      <Ariakit.RadioGroup className="segmented" aria-label={label}>
        {choices.map((choice) => (
          <Ariakit.Radio key={choice.value} value={choice.value} onKeyDown={submit} render={<button type="button" />}>
            {choice.label}
          </Ariakit.Radio>
        ))}
      </Ariakit.RadioGroup>
    </Ariakit.RadioProvider>
  )
}
