import { type DOMAttributes, type KeyboardEvent, useRef } from 'react'
import { focusAt, insertsText, OPEN_SELECT } from '../../actions/commands/keys'
import { focusValue, leaveRequest, runRequest } from '../../actions/request'
import { windowStore } from '../../state/window/lab'
import { showsOptions } from '../../state/window/window-state'
import { IS_MAC } from '../../ui/key-label'

const MODIFIERS = new Set(['Shift', 'Control', 'Alt', 'AltGraph', 'Meta', 'CapsLock'])

/** The request form's handlers for Esc, Enter, and text that is typed outside its fields. */
export function useFormKeys(): Pick<DOMAttributes<HTMLFormElement>, 'onKeyDown' | 'onPointerDown'> {
  // Whether the last input was the Tab that left the key field.
  const isAfterKeyField = useRef(false)
  return {
    onKeyDown: (event) => {
      // A value may start with a capital letter or a paste.
      if (MODIFIERS.has(event.key)) return
      const target = event.target as Element
      handleKey(event, target, isAfterKeyField.current)
      isAfterKeyField.current = event.key === 'Tab' && !event.shiftKey && target.id === 'request-key'
    },
    onPointerDown: () => {
      isAfterKeyField.current = false
    }
  }
}

function handleKey(event: KeyboardEvent, target: Element, isAfterKeyField: boolean): void {
  const state = windowStore.get()
  const { op } = state.request
  // A menu of the options keeps its keys, so Esc closes only that menu.
  if (target.closest(`.menu, ${OPEN_SELECT}`) !== null) return
  if (event.key === 'Escape' && showsOptions(state)) {
    event.preventDefault()
    leaveRequest()
  } else if (isSubmitKey(event, target)) {
    event.preventDefault()
    void runRequest()
  } else if (op !== 'put' && focusAt(target) !== 'typing' && insertsText(event, IS_MAC)) {
    // The window would take the text for a shortcut.
    event.stopPropagation()
    // Text after the key and Tab is a value, which the browser inserts into the newly focused field. Any other text on
    // an option is dropped, because turning the request into a put would overwrite the key.
    if (!showsOptions(state) || (op === 'get' && isAfterKeyField)) focusValue()
  }
}

/** Enter submits from any field, but Shift Enter starts a line in the value. The window's shortcut handles Ctrl Enter. */
function isSubmitKey({ key, shiftKey, ctrlKey, metaKey }: KeyboardEvent, target: Element): boolean {
  return key === 'Enter' && !ctrlKey && !metaKey && target.matches(shiftKey ? 'input' : 'input, textarea, output')
}
