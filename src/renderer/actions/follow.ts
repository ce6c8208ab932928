/** Follows the key that the user last put, got or selected. The lab keeps it, so that viewers and replays have it too. */
import { keyOf, keyText } from '../../shared/ring/key-text'
import { sendRequest } from '../state/queries/session'
import { windowStore } from '../state/window/lab'
import { IS_VIEWER } from '../state/window/viewer'
import type { WindowState } from '../state/window/window-state'
import { shallowEqual } from '../ui/store'
import { editKey } from './request'

/** The keys to follow after a change of the window's state; null if they stay the same. */
function keysToFollow(before: WindowState, { outcome, request, submitted, selection }: WindowState): string[] | null {
  // A request counts from its start, so that a narration can name a key while it is being put.
  if (outcome.state === 'running' && outcome !== before.outcome) return [keyOf(submitted.key)]
  if (request.key === '' && before.request.key !== '') return []
  if (selection === before.selection) return null
  if (selection?.kind === 'key') return [selection.key]
  if (selection?.kind !== 'lookup' || selection.lookup.key === null) return null
  return selection.lookup.op === 'delete' ? [] : [selection.lookup.key]
}

const followedKeys = ({ live }: WindowState): string[] => live.followed?.map(({ key }) => key) ?? []

/** Keeps the lab's followed key up to date until the returned function is called. The lab's state must have loaded. */
export function watchFollowedKey(): () => void {
  if (IS_VIEWER) return () => undefined
  // The lab reports a change only with its next batch, which can come after the reply to a request.
  let known = followedKeys(windowStore.get())
  // The key outlasts a reload, and the user removes its mark by clearing the request bar.
  if (known[0] !== undefined) editKey(keyText(known[0]))
  let last = windowStore.get()
  return windowStore.subscribe(() => {
    const [before, state] = [last, windowStore.get()]
    last = state
    if (state.live.followed !== before.live.followed) known = followedKeys(state)
    const keys = state.snapshot === null ? keysToFollow(before, state) : null
    if (keys === null || shallowEqual(keys, known)) return
    known = keys
    void sendRequest('key.follow', { keys })
  })
}
