import { type ReactNode, useState } from 'react'
import { WithCode } from '../../ui/with-code'

/** A row of buttons, of which Hint reveals the idea that the program lacks, if there is one. `children` come before it. */
export function HintRow({ hint, children }: { hint: string; children: ReactNode }) {
  // Another mistake starts with its hint hidden again.
  const [revealed, setRevealed] = useState<string | null>(null)
  const isOpen = revealed === hint
  return (
    <>
      <div className="program-buttons">
        {children}
        {hint === '' ? null : (
          <button
            type="button"
            className="button"
            aria-expanded={isOpen}
            onClick={() => setRevealed(isOpen ? null : hint)}
          >
            Hint
          </button>
        )}
      </div>
      {isOpen ? (
        <p className="program-hint" role="status">
          <WithCode text={hint} />
        </p>
      ) : null}
    </>
  )
}
