/** Keyboard shortcuts: one listener that maps a key combination to its command. */
import { closeFlight, returnToRealTime } from '../../actions/clock'
import { armLasso, isLassoArmed } from '../../actions/lasso'
import { isPlacing, setPlacing } from '../../state/stage/place-mode'
import { clearChoice } from '../../actions/multi-select'
import { readOnlyReason, windowStore } from '../../state/window/lab'
import { openFlightStore } from '../../state/stage/slow-motion'
import { endRouteDrawing } from '../../actions/route-drawing'
import { routeDrawing } from '../../state/stage/route-drawing'
import { hidePath } from '../../state/stage/scene'
import { abandonRequest, leaveRequest, requestForm, WAITING_NOTICE_MS } from '../../actions/request'
import { closeFork, select, showAtLeft, togglePin } from '../../actions/window'
import { ALL_COMMANDS } from './all-commands'
import { type Command, runCommand } from '../../actions/commands/command'
import {
  comboOf,
  focusAt,
  isComposing,
  isMacEditingKey,
  isSingleKey,
  mayAct,
  yieldsAfterClick
} from '../../actions/commands/keys'
import { playerStore, closeWalkthrough } from '../../actions/player'
import { wasClicked, watchFocusOrigin } from '../../ui/focus-origin'
import type { WindowState } from '../../state/window/window-state'
import { IS_MAC } from '../../ui/key-label'

const BY_COMBO = new Map<string, Command>(
  ALL_COMMANDS.flatMap((entry) => (entry.keys ?? []).map((key) => [key, entry]))
)

/** Listens until the returned function is called. */
export function listenToKeys(): () => void {
  const listening = new AbortController()
  const { signal } = listening
  addEventListener('keydown', shieldComposition, { capture: true, signal })
  addEventListener('keydown', noteClosedDialog, { capture: true, signal })
  watchFocusOrigin(signal)
  for (const type of ['keydown', 'keyup'] as const)
    addEventListener(type, bypassClickedControl, { capture: true, signal })
  document.addEventListener('keydown', runShortcut, { signal })
  return () => listening.abort()
}

/** While a form is open, a letter is text that missed its field, wherever the focus is. */
function isMeantForForm(event: KeyboardEvent, combo: string): boolean {
  const { sheet, confirmation } = windowStore.get()
  const isFormOpen = (sheet !== null && sheet !== 'invariants') || confirmation !== null
  return isFormOpen && event.key.length === 1 && isSingleKey(combo)
}

function runShortcut(event: KeyboardEvent): void {
  const combo = comboOf(event)
  if (event.defaultPrevented || isMeantForForm(event, combo)) return
  const focus = event === forwarded || event === inClosedDialog ? 'free' : focusAt(event.target)
  if (IS_MAC && focus === 'typing' && isMacEditingKey(event)) return
  if (!mayAct(combo, focus, windowStore.get().preferences.singleKeys)) return
  if (combo === 'escape') return stepBack(event)
  const found = BY_COMBO.get(combo)
  if (found === undefined || (event.repeat && !REPEATS.has(combo))) return
  event.preventDefault()
  runCommand(found)
}

/** The latest key that was pressed in a dialog that had already closed. */
let inClosedDialog: KeyboardEvent | null = null

/**
 * A closed dialog keeps the focus for a moment, and must not take the next shortcut. This runs before the dialog's
 * listeners, so the key that closes it does not count.
 */
function noteClosedDialog(event: KeyboardEvent): void {
  if (event.target instanceof Element && event.target.closest('[data-dialog]:not([data-open])') !== null)
    inClosedDialog = event
}

/** The latest copy that `bypassClickedControl` sent. */
let forwarded: KeyboardEvent | null = null

/**
 * A click leaves the focus on a control, which would then take Space and the arrows. This sends a shortcut to the
 * control's surroundings instead, where a player or the window acts on it. Buttons activate on `keyup`, so that goes too.
 */
function bypassClickedControl(event: KeyboardEvent): void {
  const { target } = event
  const combo = comboOf(event)
  if (event === forwarded || !wasClicked(target) || !yieldsAfterClick(target, combo)) return
  if (!BY_COMBO.has(combo) || isMeantForForm(event, combo)) return
  // Tabs and radio buttons leave the arrows to their group.
  const surroundings = target.parentElement?.closest(':not([role=tablist], [role=radiogroup])')
  if (surroundings == null) return
  event.preventDefault()
  event.stopImmediatePropagation()
  forwarded = new KeyboardEvent(event.type, event)
  surroundings.dispatchEvent(forwarded)
}

/**
 * Hides a key that an input method is using from all shortcuts, lists, menus and dialogs, whose listeners run after
 * this one. Escape then cancels the composition instead of closing the dialog and losing its input.
 */
function shieldComposition(event: KeyboardEvent): void {
  if (isComposing(event)) event.stopImmediatePropagation()
}

const REPEATS = new Set([
  'arrowup',
  'arrowdown',
  'arrowleft',
  'arrowright',
  'shift+arrowleft',
  'shift+arrowright',
  '[',
  ']',
  '{',
  '}',
  '+',
  '-',
  '='
])

/** Esc dismisses one thing at a time, the most transient first. */
function stepBack(event: KeyboardEvent): void {
  const state = windowStore.get()
  const { target } = event
  const isClickedControl = wasClicked(target) && yieldsAfterClick(target, 'escape')
  if (target instanceof Element && requestForm.current?.contains(target) === true) return leaveRequestBar(state)
  if (focusAt(target) === 'typing' && !isClickedControl && target instanceof HTMLElement) return target.blur()
  if (state.sheet === 'request') return leaveRequest()
  if (playerStore.get() !== null) return closeWalkthrough()
  if (state.fork !== null) return closeFork()
  if (openFlightStore.get() !== null) return void closeFlight()
  if (isPlacing()) return setPlacing(false)
  if (isLassoArmed()) return armLasso(false)
  if (skipAhead(state)) return
  if (state.outcome.state === 'running') return abandonRequest()
  if (state.chosen.size > 0) return clearChoice()
  if (state.shownLookup !== null && state.selection?.kind !== 'lookup') return hidePath()
  if (state.selection === null && state.pinned?.kind === 'service') return togglePin()
  if (state.selection !== null || state.preferences.leftPanel === '') return select(null)
  showAtLeft('')
}

/** Ends the drawing of a route, or slow motion. Returns false if there is neither. */
function skipAhead(state: WindowState): boolean {
  if (routeDrawing.get().step !== null) endRouteDrawing()
  else if (state.live.clock.slow?.automatic === true && readOnlyReason(state) === null) void returnToRealTime()
  else return false
  return true
}

/** The caret stays in the key field after a request, so the Esc that leaves it also does what the caption offers. */
function leaveRequestBar(state: WindowState): void {
  leaveRequest()
  const { outcome, live } = state
  if (skipAhead(state) || outcome.state !== 'running' || live.clock.slow !== undefined) return
  if (performance.now() - outcome.startedAtMs >= WAITING_NOTICE_MS) abandonRequest()
}
