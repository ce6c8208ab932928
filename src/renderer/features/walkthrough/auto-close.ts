/** Closes a walkthrough when the user turns to something else. */
import { closeWalkthrough } from '../../actions/player'
import { windowStore } from '../../state/window/lab'
import { subscribeActions } from '../../state/queries/session'
import type { WindowState } from '../../state/window/window-state'

/** Runs until the returned function is called. */
export function closeWalkthroughsOnAction(): () => void {
  let last = windowStore.get()
  const stopCommands = subscribeActions(closeWalkthrough)
  const stopStates = windowStore.subscribe(() => {
    const before = last
    last = windowStore.get()
    if (turnsAway(before, last)) closeWalkthrough()
  })
  return () => {
    stopCommands()
    stopStates()
  }
}

/** Whether the user selected something, or went to another moment or ring. */
function turnsAway(before: WindowState, now: WindowState): boolean {
  return (
    (now.selection !== before.selection && now.selection !== null) ||
    (now.chosen !== before.chosen && now.chosen.size > 0) ||
    now.pinned !== before.pinned ||
    now.rewound?.atMs !== before.rewound?.atMs ||
    now.snapshot !== before.snapshot ||
    now.fork !== before.fork ||
    now.live.startedAt !== before.live.startedAt
  )
}
