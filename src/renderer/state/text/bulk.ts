/** Describes the effects of an action on several nodes before the user confirms it. Pure. */
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { plural, count } from '../../../shared/util/words'
import { longestRow } from '../model/multi-select'
import { hasEnded } from '../model/members'
import { keysWithoutQuorum } from '../model/ownership'

/** An action on several nodes at once. */
export type ManyAct = 'crash' | 'hang' | 'resume' | 'leave' | 'restart' | 'cut'

export const MANY_VERBS: Record<ManyAct, string> = {
  crash: 'Crash',
  hang: 'Hang',
  resume: 'Resume',
  leave: 'Leave',
  restart: 'Restart',
  cut: 'Cut off'
}

const isLive = (node: NodeView): boolean => LIVE_STATES.includes(node.state)

/** Whether an action applies to a node in its current state. */
export function canDo(act: ManyAct, node: NodeView): boolean {
  switch (act) {
    case 'cut':
      return isLive(node)
    case 'crash':
      return isLive(node) || node.state === 'hung' || node.state === 'starting'
    case 'hang':
    case 'leave':
      return node.state === 'running'
    case 'resume':
      return node.state === 'hung'
    case 'restart':
      return hasEnded(node)
  }
}

export interface Prospect {
  act: ManyAct
  /** All nodes, in ring order. */
  nodes: readonly NodeView[]
  /** The nodes that the action targets. */
  chosen: readonly NodeView[]
  /** The number of keys that only the chosen nodes hold; null while unknown. */
  keysAtRisk: number | null
  /** Length of a successor list. */
  listLength: number
}

/** The effects, one sentence each, most severe first. */
export function consequences({ act, nodes, chosen, keysAtRisk, listLength }: Prospect): string[] {
  const going = new Set(chosen.map((node) => node.id))
  const left = nodes.filter((node) => isLive(node) && !going.has(node.id)).length
  const keys = keysAtRisk === null ? 'Keys that only they hold' : plural(keysAtRisk, 'key')
  const isOne = keysAtRisk === 1
  const areOnDisk = chosen.every(({ kept }) => kept !== undefined)
  switch (act) {
    case 'crash':
      return [
        keysAtRisk === 0
          ? 'No keys are lost: other nodes hold copies.'
          : `${keys} ${isOne ? 'has no copy' : 'have no copies'} elsewhere and ${lossWords(isOne, areOnDisk)}.`,
        ...rowWords(longestRow(nodes, going), listLength, left),
        left === 0
          ? 'No nodes are left: the ring is gone.'
          : `${plural(left, 'live node')} ${left === 1 ? 'is' : 'are'} left.`
      ]
    case 'hang':
      return [
        `They accept requests but never answer. Other nodes route around them after a timeout.`,
        ...(keysAtRisk === 0 ? [] : [`${keys} ${isOne ? 'is' : 'are'} unreachable until they resume.`]),
        ...quorumWords(keysWithoutQuorum(nodes, going), keysAtRisk),
        ...rowWords(longestRow(nodes, going), listLength, left)
      ]
    case 'leave':
      return left === 0
        ? [
            `No node remains to take the keys: they ${areOnDisk ? lossWords(false, true) : 'are lost with the last one'}.`
          ]
        : [`They hand over their keys and leave, one at a time. A node that cannot do so stays.`]
    case 'cut':
      return left === 0
        ? ['There is no other side: all live nodes are chosen.']
        : [
            `No messages pass between them and the ${plural(left, 'other live node')}. No node crashes, but each side stops hearing from the other.`
          ]
    case 'resume':
      return ['They answer again with their old pointers and keys, and rejoin the ring.']
    case 'restart':
      return [
        `They restart on their ports, ${chosen.some(({ kept }) => kept) ? 'with their saved keys' : 'empty'}, and take their ranges back from the current owners.`
      ]
  }
}

/** The outcome of a crash of several nodes. */
export function crashedWords(crashed: readonly (Pick<NodeView, 'kept'> | undefined)[], keysLost: number): string {
  const areOnDisk = keysLost > 0 && crashed.every((node) => node?.kept !== undefined)
  return `${plural(crashed.length, 'node')} crashed · ${plural(keysLost, 'key')} lost${areOnDisk ? ', still on disk' : ''}`
}

function lossWords(isOne: boolean, areOnDisk: boolean): string {
  if (areOnDisk) return 'will stay on disk, but will count as lost until the nodes restart'
  return isOne ? 'is lost' : 'are lost'
}

function quorumWords(withoutQuorum: number, keysAtRisk: number | null): string[] {
  if (withoutQuorum === 0) return keysAtRisk === 0 ? ['All keys stay reachable.'] : []
  return [`Quorum reads and writes of ${plural(withoutQuorum, 'key')} fail, because too few copies answer.`]
}

function rowWords(row: number, listLength: number, left: number): string[] {
  if (row < 2 || left === 0) return []
  const tolerated = Math.max(0, listLength - 1)
  return row > tolerated
    ? [
        `${count(row)} are adjacent, but a successor list of ${count(listLength)} tolerates ${count(tolerated)}: the ring may break there.`
      ]
    : [`${count(row)} are adjacent; a successor list of ${count(listLength)} tolerates ${count(tolerated)}.`]
}
