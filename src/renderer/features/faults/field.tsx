/** A labelled field of the form. */
export function Field(props: {
  id: string
  label: string
  value: string
  isWrong: boolean
  placeholder?: string
  inputMode?: 'decimal' | 'text'
  onChange: (value: string) => void
}) {
  const { id, label, value, isWrong, placeholder, inputMode = 'decimal', onChange } = props
  return (
    <>
      <label htmlFor={id} className="soft">
        {label}
      </label>
      <input
        id={id}
        className="input"
        inputMode={inputMode}
        autoComplete="off"
        placeholder={placeholder}
        value={value}
        aria-invalid={isWrong}
        onChange={(event) => onChange(event.target.value)}
      />
    </>
  )
}
