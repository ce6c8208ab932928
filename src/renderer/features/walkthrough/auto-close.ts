/** Closes a walkthrough when the user turns to something else. */
import { closeWalkthrough } from '../../actions/player'
import { windowStore } from '../../state/window/lab'
import { subscribeCommands } from '../../state/queries/session'
import type { WindowState } from '../../state/window/window-state'

/** The commands that act on the live ring, which the walkthrough would hide. */
const ACTIONS = new RegExp(
  `^(${[
    /lab\.(start|reset|reopen)/,
    /node\.(?!detail|stake)/,
    /key\.(get|put|delete|lookup|generate|import)$/,
    /fault\.(set|preset|clear)/,
    /clock\.|ring\.|held\.decide|load\.start|scenario\.run|\w+\.restore/
  ]
    .map(({ source }) => source)
    .join('|')})`
)

/** Runs until the returned function is called. */
export function closeWalkthroughsOnAction(): () => void {
  let last = windowStore.get()
  const stopCommands = subscribeCommands((command) => {
    if (ACTIONS.test(command)) closeWalkthrough()
  })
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
