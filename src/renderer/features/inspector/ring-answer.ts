/** The ring's reaction to an unresponsive node: which nodes still list it, and which serves its range. Pure. */
import { inArc, nodeLabel, type Id } from '../../../shared/ring/ids'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { plural } from '../../../shared/util/words'
import { isProgramNode } from '../../state/model/program-node'

/** "3 successor lists still name it; b07c serves its range." */
export function ringAnswer(nodes: readonly NodeView[], id: Id): string {
  const live = nodes.filter((node) => LIVE_STATES.includes(node.state) && node.id !== id)
  if (live.length === 0) return 'No other node is live, so its range is not served.'
  const lists = live.filter((node) => node.successors.includes(id)).length
  const server = live.find((node) => node.servedFrom !== null && inArc(node.servedFrom, id, node.id))
  const named =
    lists === 0
      ? 'No successor list names it any more'
      : `${plural(lists, 'successor list')} still ${lists === 1 ? 'names' : 'name'} it`
  // A program does not report which range it serves.
  if (live.some(isProgramNode)) return `${named}.`
  const isHung = nodes.some((node) => node.id === id && node.state === 'hung')
  const unserved = isHung ? 'its range waits for it' : 'no node serves its range yet'
  return `${named}; ${server === undefined ? unserved : `${nodeLabel(server.id)} serves its range`}.`
}
