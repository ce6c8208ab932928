import type { BehindView } from '../../../shared/model/types'
import type { RingMember } from '../../state/model/members'
import { type Id, matchesLabel } from '../../../shared/ring/ids'
import { stateWord } from '../../state/text/node-status'

/** Whether a node matches the filter. Each word must match its id (as a prefix), port, address, machine or state. */
export function matches(node: RingMember, filter: string, behind: ReadonlyMap<Id, BehindView>): boolean {
  const words = filter.trim().toLowerCase().split(/\s+/).filter(Boolean)
  const state = stateWord(node, behind.get(node.id))
  return words.every(
    (word) =>
      matchesLabel(node.id, word) ||
      String(node.port).includes(word) ||
      state.startsWith(word) ||
      node.address === word ||
      ('machine' in node && node.machine === word)
  )
}
