/** Maps keyboard events to key combinations, and decides whether a shortcut applies at the current focus. */
import { wasClicked } from '../../ui/focus-origin'

export interface KeyPress {
  key: string
  code: string
  ctrlKey: boolean
  metaKey: boolean
  altKey: boolean
  shiftKey: boolean
}

/**
 * Names a key combination: "n", "shift+n", "ctrl+k", "alt+1", "space", "?". Cmd counts as Ctrl. If the layout has no
 * Latin letter on the key (Cyrillic, Greek, Hebrew), the US layout's letter is used.
 */
export function comboOf(event: KeyPress): string {
  if (isTypedWithAlt(event)) return event.key
  // With Alt, some layouts type a different character, so use the physical key.
  const isByPosition = event.altKey || isNonAscii(event.key) || isOnNumberRow(event) || isShiftedPeriod(event)
  const raw = isByPosition ? (physicalKey(event) ?? event.key) : event.key
  const key = raw === ' ' ? 'space' : raw.toLowerCase()
  const named = key.length > 1 || /^[a-z]$/.test(key)
  const parts = [
    event.ctrlKey || event.metaKey ? 'ctrl' : null,
    event.altKey ? 'alt' : null,
    event.shiftKey && named ? 'shift' : null,
    key
  ]
  return parts.filter((part) => part !== null).join('+')
}

/**
 * Whether Option or AltGr served to type a sign, as for `[` on German and French layouts. Windows reports AltGr as Ctrl
 * with Alt. With Alt alone only brackets count, because the French digit row types other signs without any modifier.
 */
function isTypedWithAlt(event: KeyPress): boolean {
  if (!event.altKey || event.metaKey || event.key === physicalKey(event)) return false
  return (event.ctrlKey ? /^[!-/:-@[-`{-~]$/ : BRACKET).test(event.key)
}

const BRACKET = /^[[\]{}]$/

/**
 * Whether the key is an unshifted digit, where AZERTY and Czech layouts type signs. AZERTY's minus sign shares the key 6,
 * so the `)` to the right of 0 stands in for it. A bracket there was typed with AltGr, which Linux reports as neither
 * Ctrl nor Alt.
 */
const isOnNumberRow = ({ key, code, shiftKey }: KeyPress): boolean =>
  !shiftKey && !BRACKET.test(key) && (code.startsWith('Digit') || (code === 'Minus' && key === ')'))

/** Shift with the period types `>` on the US layout, but a colon on the German one and most others in Europe. */
const isShiftedPeriod = ({ key, code, shiftKey }: KeyPress): boolean => shiftKey && code === 'Period' && key === ':'

/** On a Mac, Control with a letter edits text: Control E moves to the end of the line, for example. */
export const isMacEditingKey = (event: KeyPress): boolean =>
  event.ctrlKey && !event.metaKey && /^[a-z]$/i.test(event.key)

/** Whether a text field would take the key as a character, an accent or a paste. Space is left to press buttons. */
export function insertsText(event: KeyPress, isMac: boolean): boolean {
  if (['ctrl+v', 'ctrl+shift+v', 'shift+insert'].includes(comboOf(event))) return true
  // Option types characters on a Mac, and Windows reports AltGr as Ctrl with Alt.
  const isCommand = event.metaKey || (isMac ? event.ctrlKey : event.ctrlKey !== event.altKey)
  return !isCommand && /^(\S|Dead)$/u.test(event.key)
}

/** Whether a key types something that no shortcut uses: a non-ASCII character or a dead key. */
const isNonAscii = (key: string): boolean => key === 'Dead' || [...key].some((letter) => letter > '~')

/** What the physical key types on a US keyboard, or undefined for keys that are the same everywhere. */
function physicalKey({ code, shiftKey }: KeyPress): string | undefined {
  return /^(?:Key([A-Z])|Digit(\d))$/.exec(code)?.slice(1).join('') || SIGNS[code]?.[shiftKey ? 1 : 0]
}

const SIGNS: Record<string, readonly [plain: string, shifted: string] | undefined> = {
  Slash: ['/', '?'],
  Period: ['.', '>'],
  Comma: [',', '<'],
  BracketLeft: ['[', '{'],
  BracketRight: [']', '}'],
  Minus: ['-', '_'],
  Equal: ['=', '+']
}

/** Whether an input method (IME) is using the key. If so, no other handler may act on it. */
export const isComposing = (event: { isComposing: boolean; keyCode: number }): boolean =>
  event.isComposing || event.keyCode === IME_KEY_CODE

/** The key code for a key consumed by an IME. Some browsers give no other sign of it. */
const IME_KEY_CODE = 229

/** Whether the combination lacks Ctrl and Alt. Such shortcuts must never fire while the user types. */
export const isSingleKey = (combo: string): boolean => !combo.startsWith('ctrl+') && !combo.startsWith('alt+')

/** The kind of element that has the focus, which decides whether a key is a shortcut. */
export type Focus = 'free' | 'typing' | 'control' | 'button' | 'scroll' | 'modal'

const TEXT_FIELD =
  'input:not([type=checkbox]):not([type=radio]):not([type=file]):not([type=range]), textarea, select, [contenteditable="true"]'
/** A drop-down list jumps to the option whose first letters are typed. */
const TYPING = `${TEXT_FIELD}, [role=combobox]`
/** The button of a drop-down list keeps the focus while the list is open. */
export const OPEN_SELECT = '.select[aria-expanded=true]'
const MODAL = `[role=dialog], [role=alertdialog], [role=menu], [role=listbox][data-popover], [data-dialog], ${OPEN_SELECT}`
const CONTROL = 'input, [role=tab], [role=option], [role=menuitem], [role=radio], [role=separator]'
const BUTTON = 'button, a[href], summary'

/** Classifies the focused element. */
export function focusAt(target: EventTarget | null): Focus {
  if (!(target instanceof Element)) return 'free'
  if (target.closest(MODAL) !== null) return 'modal'
  if (target.closest(TYPING) !== null) return 'typing'
  const [isButton, isScrolled] = [BUTTON, '.scroll'].map((selector) => target.closest(selector) !== null)
  if (target.closest(CONTROL) !== null || (isButton && isScrolled)) return 'control'
  return isButton ? 'button' : isScrolled ? 'scroll' : 'free'
}

const OPEN_OVERLAY =
  '.dialog, [role=menu], [role=listbox][data-popover], [aria-haspopup=menu][aria-expanded=true], [role=combobox][aria-expanded=true]'

/**
 * Whether an element that has the focus only because it was clicked leaves `combo` to the window. Text fields, menus
 * and dialogs keep every key. Tables and scrolled regions give up only Space, because the arrows continue from the click.
 */
export function yieldsAfterClick(element: Element, combo: string): boolean {
  if (element.closest(`${TEXT_FIELD}, ${OPEN_OVERLAY}`) !== null) return false
  return combo === 'space' || element.matches(`${CONTROL}, ${BUTTON}, [role=slider], [role=dialog]`)
}

/** Whether Enter is free for the window's default action: nothing has the focus, or only a click put it there. */
export function isEnterFree(target: EventTarget | null): boolean {
  if (target === document.body) return true
  return wasClicked(target) && target.closest(`form, ${MODAL}, ${TEXT_FIELD}, ${OPEN_OVERLAY}`) === null
}

/** Keys that the focused element handles itself. */
const RESERVED: Partial<Record<Focus, ReadonlySet<string>>> = {
  control: new Set(['space', 'arrowup', 'arrowdown', 'arrowleft', 'arrowright', 'enter']),
  button: new Set(['space', 'enter']),
  scroll: new Set(['arrowup', 'arrowdown'])
}

/** Whether `combo` may fire at this focus. Text fields and dialogs keep single keys; controls keep those they use. */
export function mayAct(combo: string, focus: Focus, singleKeys: boolean): boolean {
  if (focus === 'modal') return false
  if (combo === 'escape') return true
  // In a text field, Ctrl A selects the text and Alt types characters.
  if (focus === 'typing') return combo.startsWith('ctrl+') && combo !== 'ctrl+a'
  if (!isSingleKey(combo)) return true
  if (RESERVED[focus]?.has(combo) === true) return false
  return singleKeys || combo.length > 1
}
