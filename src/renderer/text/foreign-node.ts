/** What a stranger is, what it cannot do, and which promises of ours do not hold for its keys: docs/torus.md, docs/own-node.md. */
import type { ForeignNodeView } from '../../shared/model'
import { plural } from '../../shared/util/words'

interface StrangerWords {
  is: string
  cannot: readonly string[]
  /** For the keys that it owns. */
  broken: readonly string[]
}

export const FOREIGN_KINDS: Readonly<Record<ForeignNodeView['kind'], StrangerWords>> = {
  torus: {
    is: 'Node of Torus',
    cannot: ['Views and quorums: it keeps no copies for others', 'Leases: cut off, it goes on answering', 'Tombstones'],
    broken: [
      'No acknowledged write is lost',
      'No answer is stale',
      'Deleted keys stay deleted',
      'Keys end with their time to live'
    ]
  },
  own: {
    is: 'Somebody’s own node',
    cannot: ['Views and quorums: it keeps no copies for others', 'Links: each call is a request of its own', 'Fingers'],
    broken: ['No acknowledged write is lost in a crash', 'No answer is stale after a hang']
  }
}

/** The sentence under its id. */
export function foreignNodeSummary({ kind, flaws }: Pick<ForeignNodeView, 'kind' | 'flaws'>): string {
  const { is } = FOREIGN_KINDS[kind]
  return flaws.length === 0 ? is : `${is}, ${plural(flaws.length, 'thing')} wrong with it`
}
