/** On a small screen, a panel gives way to a narration. */
import { useState } from 'react'
import { shownNarration } from '../../state/stage/slow-motion'
import { shownLab, useWindow } from '../../state/window/lab'
import type { WindowState } from '../../state/window/window-state'
import { shallowEqual } from '../../ui/store'

/** Identifies the latest action of the running narration; null if none is running. */
function actionOf(state: WindowState): string | null {
  const narration = shownNarration(state)
  const isOver = narration?.beat.kind === 'done' || narration?.beat.kind === 'stuck'
  if (narration === null || (isOver && shownLab(state).clock.slow?.speed !== 0)) return null
  const stopped = narration.nodes.filter((node) => node.state === 'crashed' || node.state === 'hung')
  return `${narration.kind} ${narration.subject} ${stopped.length}`
}

/** Whether a narration is running, and the user has not changed what is `open` since its latest action. */
export function useNarrationFirst(open: readonly unknown[]): boolean {
  const action = useWindow(actionOf)
  const [seen, setSeen] = useState({ action, open })
  if (seen.action !== action) setSeen({ action, open })
  return action !== null && (seen.action !== action || shallowEqual(seen.open, open))
}
