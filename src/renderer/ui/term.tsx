/** Words that explain themselves on hover, focus or a tap. */
import * as Ariakit from '@ariakit/react'
import { Fragment, type KeyboardEvent, memo, type MouseEvent, type ReactElement, type ReactNode } from 'react'
import { GLOSSARY, splitAtTerms, type TermName, termsIn } from '../../shared/glossary'
import './term.css'

const SHOW_AFTER_MS = 200
/** The tooltip is rendered outside the window's landmarks, so it needs its own. */
const LANDMARK = { role: 'region', 'aria-label': 'Explanation' }

/** Shows `text` in a tooltip while the pointer or the keyboard focus is on the children. */
export function Tip(props: { text: string; className?: string; render?: ReactElement; children: ReactNode }) {
  const { text, className, render = <span />, children } = props
  const store = Ariakit.useTooltipStore({ showTimeout: SHOW_AFTER_MS })
  // Esc closes the tooltip only, not the panel around it.
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape' || !store.getState().open) return
    event.preventDefault()
    store.hide()
  }
  // A finger cannot hover.
  const onClick = ({ currentTarget }: MouseEvent<HTMLElement>): void => {
    store.setAnchorElement(currentTarget)
    store.show()
  }
  return (
    <>
      <Ariakit.TooltipAnchor
        store={store}
        className={className}
        render={render}
        aria-description={text}
        onKeyDown={onKeyDown}
        onClick={onClick}
      >
        {children}
      </Ariakit.TooltipAnchor>
      <Ariakit.Tooltip
        store={store}
        className="tooltip"
        wrapperProps={LANDMARK}
        gutter={6}
        overflowPadding={8}
        fixed
        unmountOnHide
      >
        {text}
      </Ariakit.Tooltip>
    </>
  )
}

/** A term of the glossary, shown as its name or as `children`. It takes the focus, so keep it out of buttons. */
export function Term({ name, children = name }: { name: TermName; children?: ReactNode }) {
  return (
    <Tip text={GLOSSARY[name].meaning} className="term">
      {children}
    </Tip>
  )
}

/** Plain text in which the first mention of each term is a `Term`, unless the text `after` already mentions it. */
export const WithTerms = memo(function WithTerms({ text, after = '' }: { text: string; after?: string }) {
  // Keyed by term, so that an open tooltip survives a change of the words around it.
  return splitAtTerms(text, termsIn(after)).map((part, index) =>
    part.term === undefined ? (
      <Fragment key={index}>{part.text}</Fragment>
    ) : (
      <Term key={part.term} name={part.term}>
        {part.text}
      </Term>
    )
  )
})
