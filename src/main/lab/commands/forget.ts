/** Commands that remove one dead node, or all of them, from the node list. */
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { DEAD_STATES } from '../../../shared/model/types'
import type { Commands } from './types'
import type { LabContext } from '../lab-context'
import { unlist } from '../ring/parked-ring'
import { findNode, notIn } from '../node-lookup'

export function forgetCommands(lab: LabContext): Pick<Commands<'node'>, 'node.forget' | 'node.forgetAll'> {
  const { nodes } = lab.model
  const forget = async (down: Id[], erase: boolean): Promise<void> => {
    for (const node of down) await lab.host.call('forget', { node })
    await unlist(lab, down, erase)
  }
  return {
    'node.forget': async ({ node: text, confirm }) => {
      const node = findNode(nodes, text)
      if (!DEAD_STATES.includes(node.state)) throw notIn(node, text)
      await lab.act('node.forget', `forget ${nodeLabel(node.id)}`, [node.id], () => forget([node.id], confirm))
      return {}
    },
    'node.forgetAll': async () => {
      const down = [...nodes.values()].filter(({ state }) => DEAD_STATES.includes(state)).map(({ id }) => id)
      await lab.act('node.forgetAll', `forget ${plural(down.length, 'node')}`, [], () => forget(down, false))
      return { forgotten: down.length }
    }
  }
}
