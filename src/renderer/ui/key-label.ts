/** Names key combinations as the user's keyboard does. A combination is written "ctrl+k", where "ctrl" is ⌘ on a Mac. */

/** Whether the keyboard is Apple's. Node has a `navigator` too, so tests would otherwise depend on their machine. */
export const IS_MAC: boolean = typeof document !== 'undefined' && /^(Mac|iP)/.test(navigator.platform)

type Names = Readonly<Record<string, string | undefined>>

const LABELS: Names = {
  enter: '↵',
  escape: 'Esc',
  arrowup: '↑',
  arrowdown: '↓',
  arrowleft: '←',
  arrowright: '→',
  '-': '−'
}
const MAC_MODIFIERS: Names = { ctrl: '⌘', alt: '⌥', shift: '⇧' }

const partsOf = (combo: string): string[] => combo.split(/\+(?!$)/)
const capitalize = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1)

/**
 * The label of a combination: "Ctrl K" and "Shift N", or on a Mac "⌘ K" and "⇧ N". A sign is shown as itself, because
 * the keys that type it depend on the layout.
 */
export function keyLabel(combo: string, isMac: boolean = IS_MAC): string {
  return partsOf(combo)
    .map((part) => (isMac ? MAC_MODIFIERS[part] : undefined) ?? LABELS[part] ?? capitalize(part))
    .join(' ')
}

/** A combination as the value of `aria-keyshortcuts`: "Control+K", or on a Mac "Meta+K". */
export function ariaKeys(combo: string, isMac: boolean = IS_MAC): string {
  return partsOf(combo)
    .map((part) => (part === 'ctrl' ? (isMac ? 'Meta' : 'Control') : capitalize(part)))
    .join('+')
    .replace(/Arrow(.+)/, (_, direction: string) => `Arrow${capitalize(direction)}`)
}
