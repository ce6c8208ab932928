import * as Ariakit from '@ariakit/react'
import { Check, ChevronDown } from 'lucide-react'
import type { ReactNode } from 'react'

export interface Option {
  value: string
  label: ReactNode
}

/** The focus stays on the list's button, so the form or panel around it would take the same Esc for its own. */
function consume(event: { stopPropagation(): void }): boolean {
  event.stopPropagation()
  return true
}

/** A drop-down list. */
export function Select(props: {
  label: string
  value: string
  options: readonly Option[]
  onChange: (value: string) => void
  disabled?: boolean
  placeholder?: ReactNode
  className?: string
}) {
  const { label, value, options, onChange, disabled = false, placeholder, className = '' } = props
  const chosen = options.find((option) => option.value === value)
  return (
    <Ariakit.ComboboxProvider selectedValue={value} setSelectedValue={(next: string) => onChange(next)}>
      <Ariakit.ComboboxSelect className={`select ${className}`} aria-label={label} disabled={disabled}>
        <span className="cut">{chosen?.label ?? placeholder ?? value}</span>
        <ChevronDown size={14} strokeWidth={2} />
      </Ariakit.ComboboxSelect>
      <Ariakit.ComboboxPopover
        className="menu"
        gutter={4}
        sameWidth
        fixed
        unmountOnHide
        hideOnEscape={consume}
        aria-label={label}
      >
        {options.map((option) => (
          <Ariakit.ComboboxItem key={option.value} value={option.value} className="menu-item">
            <span className="menu-check">{option.value === value ? <Check size={14} strokeWidth={2} /> : null}</span>
            <span>{option.label}</span>
          </Ariakit.ComboboxItem>
        ))}
      </Ariakit.ComboboxPopover>
    </Ariakit.ComboboxProvider>
  )
}
