/** Moves the keyboard focus into a form and back. Outside a form, a typed letter is a shortcut and can crash a node. */
import { type RefObject, useLayoutEffect } from 'react'
import { flushSync } from 'react-dom'

/** Focuses the first element that matches a selector, trying the selectors in order, and selects its text. */
export function focusFirst(root: ParentNode, ...selectors: string[]): void {
  const field = selectors.map((selector) => root.querySelector<HTMLElement>(selector)).find((found) => found !== null)
  field?.focus()
  selectText(field)
}

/** Selects the text of a field, so that typing replaces it. */
export function selectText(field: Element | null | undefined): void {
  if (field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement) field.select()
}

/** Runs `open`, renders its result, and focuses a field, all before the next keystroke. */
export function openAndFocus(open: () => void, ...selectors: string[]): void {
  flushSync(open)
  focusFirst(document, ...selectors)
}

/** Gives the focus back to `opener`, or to the page, unless the user has already moved it out of `form`. */
export function returnFocus(form: Element, opener: Element | null): void {
  const focused = document.activeElement
  if (!(focused instanceof HTMLElement) || !(form.contains(focused) || focused === document.body)) return
  focused.blur()
  if (opener instanceof HTMLElement && !form.contains(opener)) opener.focus()
}

/** A form that appears on demand takes the focus when it mounts and gives it back when it unmounts. */
export function useFormFocus(form: RefObject<HTMLElement | null>): void {
  useLayoutEffect(() => {
    const [element, opener] = [form.current, document.activeElement]
    if (element === null) return
    focusFirst(element, 'input:enabled, textarea:enabled', 'button:enabled')
    // Deferred, because React restores the focus at the end of a commit.
    return () => queueMicrotask(() => returnFocus(element, opener))
  }, [form])
}
