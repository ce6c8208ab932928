/** Commands on lost keys. */
import { plural } from '../../../shared/util/words'
import type { Commands } from './types'
import type { LabContext } from '../lab-context'

export function lossCommands(lab: LabContext): Commands<'losses'> {
  const { model } = lab
  return {
    'losses.list': async (page) => {
      const { total, rows } = await lab.host.call('losses', page)
      return { total, rows: rows.map(({ expiresAtMs: _expiresAtMs, ...row }) => row) }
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
