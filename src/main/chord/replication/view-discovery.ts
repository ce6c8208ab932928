/** Queries other nodes for the newest views of a range, since a member may have missed that its view was replaced. */
import type { Id } from '../../../shared/ids'
import type { Arc } from '../arcs'
import type { Peers } from '../peers'
import { type LookupDeps, resolve } from '../routing/lookup'
import type { Replica } from './replica'

export interface ViewDiscoveryDeps {
  readonly replica: Replica
  readonly peers: Peers
  readonly lookup: LookupDeps
  /** The neighbours with which this node exchanges notice of every decided view. */
  audience(): readonly Id[]
}

/** Queries the neighbours and the range's current owner, ignoring those that time out. Never rejects. */
export async function discoverViews(deps: ViewDiscoveryDeps, { start, end }: Arc): Promise<void> {
  const { replica, peers, lookup, audience } = deps
  const query = async (id: Id): Promise<void> => {
    if (id === replica.incarnation.id || peers.isDown(id)) return
    const { views } = await peers.call(id, 'viewsOf', { start, end })
    replica.install(views)
  }
  const owner = resolve(lookup, end, undefined, peers.timeoutMs).then(({ id }) => query(id))
  await Promise.allSettled([owner, ...[...new Set(audience())].map(query)])
}
