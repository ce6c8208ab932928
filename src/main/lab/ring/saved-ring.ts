/** Keeps new nodes out of a data folder whose ring is not open. Two rings in one folder overwrite each other's keys. */
import { plural } from '../../../shared/util/words'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import type { LabContext } from '../lab-context'

/** Call it before starting a node. Throws LabFailure if the data folder is unusable, or holds a ring that is not open. */
export async function checkSavedRing(lab: LabContext): Promise<void> {
  const { savedRing, ring, system, host } = lab
  if (ring.isTemporary) return
  const saved = savedRing.isOpen || system === undefined ? null : (await host.call('session', {})).session
  // The listed nodes may be those of a command that passed this check meanwhile.
  if (!savedRing.isOpen && saved !== null && saved.nodes.length > 0) {
    const advice = ring.isAttached
      ? 'to add nodes to an attached ring, start attach without --data'
      : 'open it with Try again or lab.reopen; a reset instead keeps its folders as ID.forgotten-1'
    const size = plural(saved.nodes.length, 'node')
    throw new LabFailure('conflict', `data folder holds a saved ring that is not open: ${size} (${advice})`)
  }
  noteOpened(lab)
}

/** Notes that the lab's ring is now the one in its data folder. */
export function noteOpened({ savedRing, model }: LabContext): void {
  savedRing.isOpen = true
  if (model.findings.startFailure != null) model.setFindings({ startFailure: null })
}

/** Shows in the health of an empty lab why it has no ring. */
export function showStartFailure({ model }: LabContext, cause: unknown): void {
  const { code, message } = failureOf(cause)
  if (code !== 'cancelled') model.setFindings({ startFailure: message })
}
