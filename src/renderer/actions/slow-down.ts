/** Slows the ring before the user's own action, so that the action plays out live. */
import type { CommandName, Request } from '../../shared/api/contract'
import { MAX_SLOW_NODES } from '../../shared/slow-motion'
import { windowStore } from '../state/window/lab'
import type { LabView } from '../state/model/lab-view'
import { sendRequest } from '../state/queries/session'
import { slowMotionBlocker } from '../state/stage/slow-motion'

const isStructural = ({ kind }: { kind: string }): boolean => ['crash', 'hang', 'cut'].includes(kind)
const always = (): boolean => true

/** The actions that are worth watching. */
const IS_WATCHED: { [C in CommandName]?: (request: Request<C>, lab: LabView) => boolean } = {
  'node.add': ({ process }, { health }) => process !== true && health.live < MAX_SLOW_NODES,
  'node.crash': always,
  'node.leave': always,
  'node.restart': always,
  'node.hang': always,
  'node.resume': always,
  'node.bulk': always,
  'node.order': ({ order }) => 'raft' in order && ['set', 'delete', 'time-out'].includes(order.raft.do),
  'fault.set': ({ faults, when }) => when === undefined && faults.some(isStructural),
  'fault.preset': ({ preset }) => preset === 'isolated' || preset === 'split-brain',
  'fault.clear': ({ faults: names }, { faults }) =>
    faults.some(({ fault, what }) => isStructural(what) && (names?.includes(fault) ?? true))
}

/** Whether the user wants to watch this command in slow motion. */
export function isToBeWatched<C extends CommandName>(command: C, request: Request<C>): boolean {
  const { live, preferences } = windowStore.get()
  return preferences.slowMotion !== 'off' && IS_WATCHED[command]?.(request, live) === true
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
  // Automatic slow motion may be about to end, so it is requested again.
  if (slow === undefined ? paused || rate !== 1 : !slow.automatic) return
  await sendRequest('clock.slow', { messageMs, automatic: slowMotion === 'actions' })
}
