/** What each kind of foreign node lacks, and which guarantees its keys lose: see docs/run/torus.md, docs/run/custom-nodes.md. */
import type { ForeignNodeView } from '../../../shared/model/types'
import { plural } from '../../../shared/util/words'

interface ForeignKindText {
  is: string
  cannot: readonly string[]
  /** The guarantees that do not hold for the keys it owns. */
  broken: readonly string[]
}

export const FOREIGN_KINDS: Readonly<Record<ForeignNodeView['kind'], ForeignKindText>> = {
  torus: {
    is: 'Torus node',
    cannot: ['Views and quorums: it keeps no copies for others', 'Leases: it still answers when cut off', 'Tombstones'],
    broken: [
      'No acknowledged write is lost',
      'No stale reads',
      'Deleted keys stay deleted',
      'Keys expire after their TTL'
    ]
  },
  own: {
    is: 'Custom node',
    cannot: ['Views and quorums: it keeps no copies for others', 'Links: one request per call', 'Fingers'],
    broken: ['No acknowledged write is lost in a crash', 'No stale reads after a hang']
  }
}

/** The summary under the node's id. */
export function foreignNodeSummary({ kind, flaws }: Pick<ForeignNodeView, 'kind' | 'flaws'>): string {
  const { is } = FOREIGN_KINDS[kind]
  return flaws.length === 0 ? is : `${is}, ${plural(flaws.length, 'violation')}`
}
