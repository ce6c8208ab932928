/** Keyboard shortcuts: one listener that maps a key combination to its command. */
import { closeFlight, returnToRealTime } from '../../actions/clock'
import { closeFork } from '../../actions/fork'
import { armLasso, isLassoArmed } from '../../actions/lasso'
import { isPlacing, setPlacing } from '../../state/stage/place-mode'
import { clearChoice } from '../../actions/multi-select'
import { readOnlyReason, windowStore } from '../../state/window/lab'
import { openFlightStore } from '../../state/stage/slow-motion'
import { hidePath } from '../../state/stage/scene'
import { abandonRequest, leaveRequest } from '../../actions/request'
import { select, showAtLeft, togglePin } from '../../actions/window'
import { ALL_COMMANDS } from './all-commands'
import { type Command, runCommand } from '../../actions/commands/command'
import { comboOf, focusAt, isComposing, isSingleKey, mayAct } from '../../actions/commands/keys'
import { playerStore, closeWalkthrough } from '../../actions/player'

const BY_COMBO = new Map<string, Command>(
  ALL_COMMANDS.flatMap((entry) => (entry.keys ?? []).map((key) => [key, entry]))
)

/** Listens until the returned function is called. */
export function listenToKeys(): () => void {
  const onKey = (event: KeyboardEvent) => {
    if (event.defaultPrevented) return
    const combo = comboOf(event)
    const state = windowStore.get()
    // While a form is open, a letter is text that missed its field, wherever the focus is.
    const isFormOpen = (state.sheet !== null && state.sheet !== 'invariants') || state.confirmation !== null
    if (isFormOpen && event.key.length === 1 && isSingleKey(combo)) return
    if (!mayAct(combo, focusAt(event.target), state.preferences.singleKeys)) return
    if (combo === 'escape') return stepBack(event)
    const found = BY_COMBO.get(combo)
    if (found === undefined || (event.repeat && !REPEATS.has(combo))) return
    event.preventDefault()
    runCommand(found)
  }
  addEventListener('keydown', shieldComposition, { capture: true })
  document.addEventListener('keydown', onKey)
  return () => {
    removeEventListener('keydown', shieldComposition, { capture: true })
    document.removeEventListener('keydown', onKey)
  }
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
  if (focusAt(event.target) === 'typing' && event.target instanceof HTMLElement) return event.target.blur()
  if (state.sheet === 'request') return leaveRequest()
  if (playerStore.get() !== null) return closeWalkthrough()
  if (state.fork !== null) return closeFork()
  if (openFlightStore.get() !== null) return void closeFlight()
  if (isPlacing()) return setPlacing(false)
  if (isLassoArmed()) return armLasso(false)
  if (state.live.clock.slow?.automatic === true && readOnlyReason(state) === null) return void returnToRealTime()
  if (state.outcome.state === 'running') return abandonRequest()
  if (state.chosen.size > 0) return clearChoice()
  if (state.shownLookup !== null && state.selection?.kind !== 'lookup') return hidePath()
  if (state.selection === null && state.pinned?.kind === 'service') return togglePin()
  if (state.selection !== null || state.preferences.leftPanel === '') return select(null)
  showAtLeft('')
}
