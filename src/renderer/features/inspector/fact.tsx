import type { ReactNode } from 'react'
import { CopyButton } from '../../ui/copy-button'
import { WithTerms } from '../../ui/term'

/** One row of a definition list. With `copy`, a button copies that text to the clipboard. */
export function Fact(props: { name: string; children: ReactNode; copy?: string; className?: string }) {
  const { name, children, copy, className = '' } = props
  return (
    <div className={className}>
      <dt>
        <WithTerms text={name} />
      </dt>
      <dd>
        <span className="fact">{children}</span>
        {copy === undefined ? null : <CopyButton text={copy} what={name.toLowerCase()} />}
      </dd>
    </div>
  )
}
