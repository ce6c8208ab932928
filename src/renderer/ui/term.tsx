/** Words that explain themselves on hover, focus or a tap. */
import * as Ariakit from '@ariakit/react'
import {
  cloneElement,
  Fragment,
  type HTMLAttributes,
  memo,
  type ReactElement,
  type ReactNode,
  useEffect,
  useLayoutEffect,
  useRef,
  useState
} from 'react'
import { GLOSSARY, splitAtTerms, type TermName, termsIn } from '../../shared/wording/glossary'
import './term.css'

const SHOW_AFTER_MS = 200
/** The tooltip is rendered outside the window's landmarks, so it needs its own. */
const LANDMARK = { role: 'region', 'aria-label': 'Explanation' }

interface TipProps {
  text: string
  className?: string
  /** The element around the children. Default: a span that takes the focus. */
  render?: ReactElement<HTMLAttributes<HTMLElement>>
  children: ReactNode
}

/**
 * Shows `text` in a tooltip while the pointer or the keyboard focus is on the children. A panel has dozens of terms, so
 * the tooltip and its store exist only while it is shown.
 */
export function Tip({ text, className, render = <span tabIndex={0} />, children }: TipProps) {
  const [anchor, setAnchor] = useState<HTMLElement | null>(null)
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined)
  const cancel = (): void => clearTimeout(timer.current)
  const hide = (): void => {
    cancel()
    setAnchor(null)
  }
  const attributes: HTMLAttributes<HTMLElement> = {
    className,
    'aria-description': text,
    onPointerEnter: ({ currentTarget, pointerType }) => {
      if (pointerType !== 'touch') timer.current = setTimeout(() => setAnchor(currentTarget), SHOW_AFTER_MS)
    },
    // An open tooltip closes itself, because the pointer may be on its way into it.
    onPointerLeave: cancel,
    onFocus: ({ currentTarget }) => {
      if (currentTarget.matches(':focus-visible')) setAnchor(currentTarget)
    },
    onBlur: hide,
    // A finger cannot hover.
    onClick: ({ currentTarget }) => setAnchor(currentTarget),
    // Esc closes the tooltip only, not the panel around it.
    onKeyDown: (event) => {
      if (event.key !== 'Escape' || anchor === null) return
      event.preventDefault()
      hide()
    }
  }
  return (
    <>
      {cloneElement(render, attributes, children)}
      {anchor === null ? null : <Tooltip anchor={anchor} text={text} onHide={hide} />}
    </>
  )
}

/** Closes the window's open tooltip, if it has one. */
let hideOpenTooltip: (() => void) | null = null

function Tooltip({ anchor, text, onHide }: { anchor: HTMLElement; text: string; onHide: () => void }) {
  const store = Ariakit.useTooltipStore({ open: true, setOpen: (isOpen) => (isOpen ? undefined : onHide()) })
  useLayoutEffect(() => store.setAnchorElement(anchor), [store, anchor])
  const [hide] = useState(() => onHide)
  useEffect(() => {
    hideOpenTooltip?.()
    hideOpenTooltip = hide
    return () => {
      if (hideOpenTooltip === hide) hideOpenTooltip = null
    }
  }, [hide])
  return (
    <Ariakit.Tooltip
      store={store}
      className="tooltip"
      wrapperProps={LANDMARK}
      gutter={6}
      overflowPadding={8}
      fixed
      hideOnHoverOutside={() => !anchor.matches(':focus-visible')}
    >
      {text}
    </Ariakit.Tooltip>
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
