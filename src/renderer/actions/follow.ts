/** Follows the key that the user last put, got or selected. The lab keeps it, so that viewers and replays have it too. */
import { keyOf } from '../../shared/ring/key-text'
import { sendRequest } from '../state/queries/session'
import { windowStore } from '../state/window/lab'
import { IS_VIEWER } from '../state/window/viewer'
import type { WindowState } from '../state/window/window-state'

/** The keys to follow after a change of the window's state; null if they stay the same. */
function keysToFollow(before: WindowState, { outcome, request, selection }: WindowState): string[] | null {
  // A request counts from its start, so that a narration can name a key while it is being put.
  if (outcome.state === 'running' && outcome !== before.outcome) return [keyOf(request.key)]
  if (request.key === '' && before.request.key !== '') return []
  if (selection === before.selection) return null
  if (selection?.kind === 'key') return [selection.key]
  if (selection?.kind !== 'lookup' || selection.lookup.key === null) return null
  return selection.lookup.op === 'delete' ? [] : [selection.lookup.key]
}

/** Keeps the lab's followed key up to date until the returned function is called. */
export function watchFollowedKey(): () => void {
  let last = windowStore.get()
  return windowStore.subscribe(() => {
    const [before, state] = [last, windowStore.get()]
    last = state
    const keys = IS_VIEWER || state.snapshot !== null ? null : keysToFollow(before, state)
    if (keys !== null && keys.length + (state.live.followed?.length ?? 0) > 0) void sendRequest('key.follow', { keys })
  })
}
