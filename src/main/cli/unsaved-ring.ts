/** What `serve` says about a ring that would end with it. The desktop app asks by the same rule. */
import { setTimeout as sleep } from 'node:timers/promises'
import { plural } from '../../shared/util/words'
import type { LabApi } from '../api/lab-api'
import type { UnsavedWork } from '../lab/ring/unsaved-work'
import { CONFIRM_MS } from './stop'
import type { Accepted } from '../../shared/api/contract'

/** An overloaded ring must not keep the lab from stopping. */
const SYNC_BOUND_MS = 2000

/** The nodes and keys that stopping would discard; null if nothing would be lost. */
export async function unsavedRing(work: UnsavedWork): Promise<string | null> {
  await Promise.race([work.sync(), sleep(SYNC_BOUND_MS, undefined, { ref: false })])
  const ring = work.atRisk()
  return ring && `${plural(ring.nodes, 'node')} and ${plural(ring.keys, 'key')}`
}

/** The answer to a first Ctrl+C. */
export const stopWarning = (ring: string): string =>
  `
Your ring is not saved: stopping discards its ${ring}.
To keep it, close any lesson or scenario, and export a snapshot in the window (Ctrl+E, or ⌘E on a Mac).
To stop anyway, press Ctrl+C again within ${CONFIRM_MS / 1000} seconds.`

/** The lab, in which an export of the live ring counts as saving it, unless its client will report the written file. */
export function savedByExport<T extends LabApi>(lab: T, work: UnsavedWork): T {
  const handle: LabApi['handle'] = async (command, request, caller) => {
    const { format, toMs, of, receipt } = request as Partial<Accepted<'record.export'>>
    const isLiveRecording = command === 'record.export' && format === 'snapshot' && (toMs ?? of) === undefined
    const isSave = (command === 'snapshot.export' || isLiveRecording) && receipt === undefined
    const markSaved = isSave ? await work.beginSave() : undefined
    const reply = await lab.handle(command, request, caller)
    if (reply.ok) markSaved?.()
    return reply
  }
  return { ...lab, handle }
}
