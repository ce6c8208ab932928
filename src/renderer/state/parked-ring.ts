/** One's own ring: forgotten for good, or brought back when another has taken its place. */
import { backWords, deletedWords } from '../text/parked-ring'
import { sendRequest } from './session'
import { readOnlyReason, windowStore } from './lab'
import { failureMessage, requestOrToast } from '../actions/lab'
import { confirmFirst, select, toast } from '../actions/window'
import type { WindowState } from './window-state'

export const BRING_BACK = 'Bring it back'

/** Why one's own ring cannot be brought back now, or null. */
export function noReturn(state: WindowState): string | null {
  const { aside, scenario } = state.live
  const reason = readOnlyReason(state)
  if (reason !== null) return reason
  if (aside === undefined) return 'This ring is your own.'
  if (state.isReturning) return 'Your ring is on its way.'
  return scenario?.state === 'running' ? 'A scenario is running.' : null
}

/** Ends the ring that is for trying out, when `busy` is done with it, and brings one's own back. */
export async function returnToParkedRing(busy?: Promise<void>): Promise<void> {
  const setReturning = (isReturning: boolean) => windowStore.update((state) => ({ ...state, isReturning }))
  setReturning(true)
  await busy
  const back = windowStore.get().live.aside === undefined ? null : await sendRequest('lab.reopen', {})
  setReturning(false)
  // A lesson that never came to have a ring left one's own in its place.
  if (back === null) return
  if (!back.ok) return toast('bad', `Your ring did not come back: ${failureMessage(back.error)}`)
  select(null)
  toast('ok', backWords(back.value))
  for (const trouble of back.value.troubles ?? []) toast('bad', trouble)
}

/** Stops every node and forgets everything, after asking. */
export function resetLab(): void {
  const state = windowStore.get()
  const other = noReturn(state) === null ? { verb: BRING_BACK, run: () => void returnToParkedRing() } : undefined
  confirmFirst({
    title: 'Reset the lab?',
    text: `Every node stops and all keys and events are forgotten. Export a snapshot first to keep them.${deletedWords(state.live)}`,
    other,
    verb: 'Reset',
    run: () => void requestOrToast('lab.reset', { confirm: true })
  })
}
