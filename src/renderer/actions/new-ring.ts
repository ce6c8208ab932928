/** Replaces the user's ring with a new one, and sets how it routes. */
import type { Request } from '../../shared/api/contract'
import { PAPER_RING } from '../../shared/ring/paper-ring'
import type { RingVariant } from '../../shared/ring/ring-variant'
import { windowStore } from '../state/window/lab'
import { requestOrToast } from './lab'
import { select } from './window'

export interface NewRing extends RingVariant {
  bits: number
  start: Request<'lab.start'>
}

/** Whether the last ring that this window started was the paper's. */
let hasStartedPaperRing = false

/** Whether the user's ring, live or parked, began as the paper's. */
export function isPaperRing(): boolean {
  const { aside, nodes, settings } = windowStore.get().live
  return hasStartedPaperRing && (aside !== undefined || (nodes.length > 0 && settings.bits === PAPER_RING.bits))
}

/** Deletes the user's ring and starts another. Returns whether it started. */
export async function startNewRing({ start, ...settings }: NewRing): Promise<boolean> {
  if ((await requestOrToast('lab.reset', { confirm: true, ...settings })) === null) return false
  hasStartedPaperRing = start.ids === PAPER_RING.ids
  select(null)
  return (await requestOrToast('lab.start', start)) !== null
}

/** Replaces the user's ring with that of the Chord paper, including its keys, its routing and its periodic stabilization. */
export async function startPaperRing(): Promise<void> {
  const { bits, variant, ids, keys } = PAPER_RING
  if (!(await startNewRing({ bits, ...variant, start: { count: ids.length, ids } }))) return
  // An import, because single puts would each be narrated as the user's request.
  const text = ['key,value', ...keys.map((key) => `${key},value of ${key}`)].join('\n')
  await requestOrToast('key.import', { format: 'csv', text })
}

/** Switches the live ring between routing by fingers only and by fingers and successor lists. */
export async function toggleFingersOnly(): Promise<void> {
  await requestOrToast('lab.routing', { fingersOnly: windowStore.get().live.settings.fingersOnly !== true })
}
