/** Exports the user's own ring, even if a lesson or scenario has set it aside. */
import type { Accepted, CommandName, Responses } from '../../shared/api/contract'
import type { Snapshot } from '../../shared/formats/snapshot'
import type { LabApi } from './lab-api'

/** Ends any temporary ring, and takes the snapshot. Rejects if the user's ring does not come back. */
export async function userSnapshot(lab: LabApi): Promise<Snapshot> {
  const call = async <C extends CommandName>(command: C, request: Accepted<C>): Promise<Responses[C]> => {
    const reply = await lab.handle(command, request)
    if (!reply.ok) throw new Error(reply.error.message)
    return reply.value
  }
  const isParked = async (): Promise<boolean> => (await call('lab.state', {})).aside !== undefined
  if ((await call('lab.state', {})).scenario?.state === 'running') await call('scenario.stop', {})
  // Not awaited: the export waits for the ring too, but not for one that stalls.
  const reopened = (await isParked()) ? lab.handle('lab.reopen', {}) : null
  const snapshot = await call('snapshot.export', {})
  if (!(await isParked())) return snapshot
  const reply = await Promise.race([reopened, null])
  throw new Error(`Your ring is still set aside${reply?.ok === false ? `: ${reply.error.message}` : ''}.`)
}
