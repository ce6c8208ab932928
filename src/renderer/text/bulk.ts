/** What it means to do something to several nodes at once, said before it is done. Pure. */
import { LIVE_STATES, type NodeView } from '../../shared/model'
import { plural, count } from '../../shared/util/words'
import { longestRow } from '../state/multi-select'
import { hasEnded } from '../state/members'

/** What can be done to several nodes at once. */
export type ManyAct = 'crash' | 'hang' | 'resume' | 'leave' | 'restart' | 'cut'

export const MANY_VERBS: Record<ManyAct, string> = {
  crash: 'Crash',
  hang: 'Freeze',
  resume: 'Wake',
  leave: 'Leave',
  restart: 'Restart',
  cut: 'Cut off'
}

const isLive = (node: NodeView): boolean => LIVE_STATES.includes(node.state)

/** Whether an act makes sense for a node as it is now. */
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
  /** Those that the act is for. */
  chosen: readonly NodeView[]
  /** Keys that only the chosen nodes hold; null while that is not known. */
  onlyCopies: number | null
  /** Length of a successor list. */
  listLength: number
}

/** What will happen, a sentence each, the gravest first. */
export function consequences({ act, nodes, chosen, onlyCopies, listLength }: Prospect): string[] {
  const live = nodes.filter(isLive).map((node) => node.id)
  const going = new Set(chosen.map((node) => node.id))
  const left = live.filter((id) => !going.has(id)).length
  const keys = onlyCopies === null ? 'Keys that only they hold' : plural(onlyCopies, 'key')
  const isOne = onlyCopies === 1
  switch (act) {
    case 'crash':
      return [
        onlyCopies === 0
          ? 'No key is lost: others hold copies of all of them.'
          : `${keys} ${isOne ? 'has its only copy' : 'have their only copies'} there and ${isOne ? 'is' : 'are'} lost.`,
        ...rowWords(longestRow(live, going), listLength, left),
        left === 0
          ? 'No node is left: the ring is gone.'
          : `${plural(left, 'live node')} ${left === 1 ? 'is' : 'are'} left.`
      ]
    case 'hang':
      return [
        `They accept every request and answer none; others go around them once a deadline has passed.`,
        onlyCopies === 0 ? 'No key is out of reach.' : `${keys} ${isOne ? 'is' : 'are'} out of reach until they wake.`,
        ...rowWords(longestRow(live, going), listLength, left)
      ]
    case 'leave':
      return left === 0
        ? ['No node is left to hand keys over to: they are lost with the last one.']
        : [`They hand over what they hold before they go, one after the other; who cannot, stays.`]
    case 'cut':
      return left === 0
        ? ['There is no other side: all live nodes are chosen.']
        : [
            `No message gets between them and the ${plural(left, 'other live node')}, either way. Nobody has crashed: each side takes the other for silent.`
          ]
    case 'resume':
      return ['They answer again, with the pointers and keys that they had; the ring takes them in anew.']
    case 'restart':
      return [
        `They come back on their ports, ${chosen.some(({ kept }) => kept) ? 'with what they keep on disk' : 'empty'}, and get their ranges from those who serve them now.`
      ]
  }
}

function rowWords(row: number, listLength: number, left: number): string[] {
  if (row < 2 || left === 0) return []
  const bears = Math.max(0, listLength - 1)
  return row > bears
    ? [
        `${count(row)} stand in a row, and a successor list of ${count(listLength)} bears ${count(bears)}: the ring may fall apart there.`
      ]
    : [`${count(row)} stand in a row; a successor list of ${count(listLength)} bears ${count(bears)}.`]
}
