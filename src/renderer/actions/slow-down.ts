/** Slows the ring before the user's own action, so that the action plays out live. */
import type { CommandName, Request } from '../../shared/api/contract'
import { effectOf } from '../../shared/api/commands'
import { windowStore } from '../state/window/lab'
import { sendRequest } from '../state/queries/session'
import { slowMotionBlocker } from '../state/stage/slow-motion'

/** Whether the clock should follow the narration. A service's view does not show it. */
export const isPaced = (): boolean => windowStore.get().pinned?.kind !== 'service'

/** Whether the user wants to watch this command in slow motion. */
export function isToBeWatched<C extends CommandName>(command: C, request: Request<C>): boolean {
  const { live, preferences } = windowStore.get()
  return preferences.slowMotion !== 'off' && effectOf(command, request, live) === 'starts'
}

/**
 * Begins the slow motion that the user prefers, unless the clock has been set in another way. If the lab refuses, the
 * action runs in real time.
 */
export async function slowDown(): Promise<void> {
  const { live, preferences } = windowStore.get()
  const { slowMotion, messageMs } = preferences
  const { rate, paused, slow } = live.clock
  if (slowMotion === 'off' || live.health.live === 0 || slowMotionBlocker(live) !== null) return
  if (slow === undefined && (paused || rate !== 1)) return
  if (slow?.automatic === false) return void (await sendRequest('clock.slow', { paced: isPaced() }))
  // Automatic slow motion may be about to end, so it is requested again.
  // Another window may have chosen the present speed.
  await sendRequest('clock.slow', {
    messageMs: slow?.messageMs ?? messageMs,
    automatic: slowMotion === 'actions',
    paced: isPaced()
  })
}
