import { PEER_METHODS } from '../../../shared/model/peer-methods'
import { useIsProgram } from '../../state/window/offered'
import { Select } from '../../ui/select'

const METHODS = PEER_METHODS.map((method) => ({ value: method, label: method }))
const ANY = { value: '', label: 'any' }

/** Picks the method of a message. A student's program names its own messages, so there the user types the name. */
export function MethodField(props: {
  value: string
  isWrong: boolean
  /** Whether it may be empty, which matches any method. */
  isOptional?: boolean
  onChange: (method: string) => void
}) {
  const { value, isWrong, isOptional = false, onChange } = props
  if (!useIsProgram())
    return (
      <Select label="Method" value={value} options={isOptional ? [ANY, ...METHODS] : METHODS} onChange={onChange} />
    )
  return (
    <input
      className="input"
      aria-label="Method"
      autoComplete="off"
      placeholder={isOptional ? ANY.label : undefined}
      value={value}
      aria-invalid={isWrong}
      onChange={(event) => onChange(event.target.value)}
    />
  )
}
