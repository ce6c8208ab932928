/** Commands on lost keys. */
import { plural } from '../../../shared/util/words'
import type { LossRow } from '../../../shared/api/responses'
import type { LostKey } from '../../host/protocol/operations'
import type { Commands } from './types'
import type { LabContext } from '../lab-context'

export function lossCommands(lab: LabContext): Commands<'losses'> {
  const { model } = lab
  return {
    'losses.list': async (page) => {
      const { total, rows } = await lab.host.call('losses', page)
      const savers = new Set(model.losses.onDisk(model.nodes, model.findings.folderless).map(({ node }) => node))
      const rowOf = ({ expiresAtMs: _expiresAtMs, wasHeldAtStop, ...row }: LostKey): LossRow =>
        wasHeldAtStop && savers.has(row.node) ? { ...row, isOnDisk: true } : row
      return { total, rows: rows.map(rowOf) }
    },
    'losses.acknowledge': () => {
      const lostKeys = model.losses.keys
      const text = `acknowledge ${plural(lostKeys, 'lost key')}`
      return lab.act('losses.acknowledge', text, [], async () => {
        model.acknowledgeLosses()
        return { lostKeys }
      })
    }
  }
}
