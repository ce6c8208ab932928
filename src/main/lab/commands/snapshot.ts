/** Export, read and restore snapshots. */
import { WrittenJson } from '../../../shared/formats/json-parts'
import { MAX_SNAPSHOT_KEYS } from '../../../shared/ring/limits'
import type { Snapshot } from '../../../shared/formats/snapshot'
import { LabFailure } from '../../host/protocol/failure'
import { withSum } from '../../recorder/checksum'
import { buildSnapshot } from '../../recorder/snapshot'
import type { Commands } from './types'
import type { LabContext } from '../lab-context'
import { ringNow } from '../history/moments'
import { replaceRing } from '../parked-ring'
import { isUp } from '../ring-plan'

/** How many events a snapshot includes. */
export const SNAPSHOT_EVENTS = 5000

export function snapshotCommands(lab: LabContext): Commands<'snapshot'> {
  return {
    'snapshot.export': async () => withSum(await snapshotNow(lab)),
    'snapshot.read': async ({ text }) => {
      const { record, snapshot, state, ...rest } = await lab.reader.read('written', { text })
      const read = { ...rest, snapshot: new WrittenJson(snapshot), state: new WrittenJson(state) }
      const opened = record === null ? null : lab.recordings.open(record)
      if (opened !== null) return { ...read, record: opened }
      return { ...read, ...(record === null ? {} : { flaws: record.errors }) }
    },
    'snapshot.restore': async ({ text, aside }) => {
      const plan = await lab.reader.read('plan', { text, nowMs: lab.timers.wall() })
      if (plan.nodes.length > lab.maxNodes)
        throw new LabFailure('conflict', `too many nodes: ${plan.nodes.length} (limit ${lab.maxNodes})`)
      // The RPC timeout is a setting of this computer, not of the ring.
      const settings = { ...plan.settings, rpcTimeoutMs: lab.settingsFile.view().kept.rpcTimeoutMs }
      const replace = () => replaceRing(lab, { ...plan, settings }, aside)
      const size = { nodes: plan.nodes.filter(isUp).length, keys: plan.entries.length }
      return lab.exclusive.run('restoring a snapshot', aside ? replace : () => lab.unsavedWork.build(size, replace))
    }
  }
}

/** Takes a snapshot of the live ring. */
export async function snapshotNow(lab: LabContext): Promise<Snapshot> {
  const { state, records } = await ringNow(lab)
  // Refuse to write a snapshot that could not be read back.
  if (records.length > MAX_SNAPSHOT_KEYS)
    throw new LabFailure('invalid', `too many keys for a snapshot: ${records.length} (limit ${MAX_SNAPSHOT_KEYS})`)
  const events = lab.model.record.excerpt(state.seq + 1, SNAPSHOT_EVENTS)
  return buildSnapshot(state, records, events, new Date(lab.timers.wall()).toISOString(), `torus-lab ${state.version}`)
}
