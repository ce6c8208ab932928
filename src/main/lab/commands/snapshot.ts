/** Export, read and restore snapshots. */
import { WrittenJson } from '../../../shared/formats/json-parts'
import { LabFailure } from '../../host/protocol/failure'
import type { Commands } from './types'
import type { LabContext } from '../lab-context'
import { completed, draftNow } from '../history/documents'
import { replaceRing } from '../ring/parked-ring'
import { isUp } from '../ring/ring-plan'

export function snapshotCommands(lab: LabContext): Commands<'snapshot'> {
  return {
    'snapshot.export': async ({ receipt }) => {
      if (receipt !== undefined) await lab.unsavedWork.awaitWrite(receipt)
      return completed(await draftNow(lab))
    },
    'snapshot.written': async ({ receipt }) => {
      lab.unsavedWork.onWritten(receipt)
      return {}
    },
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
      return lab.ring.enter('restoring a snapshot', aside ? replace : () => lab.unsavedWork.build(size, replace))
    }
  }
}
