/** Asks others for the newest views of an arc: a member may have missed that its own was replaced. */
import type { Id } from '../../../shared/ids'
import type { Arc } from '../arcs'
import type { Peers } from '../peers'
import { type LookupDeps, resolve } from '../routing/lookup'
import type { Replica } from './replica'

export interface ViewDiscoveryDeps {
  readonly replica: Replica
  readonly peers: Peers
  readonly lookup: LookupDeps
  /** Neighbours that are told of every view which this node decides, as it is of theirs. */
  audience(): readonly Id[]
}

/** Asks the neighbours, and whoever owns the arc by now. Who does not answer in time is not waited for; never rejects. */
export async function discoverViews(deps: ViewDiscoveryDeps, { start, end }: Arc): Promise<void> {
  const { replica, peers, lookup, audience } = deps
  const ask = async (id: Id): Promise<void> => {
    if (id === replica.incarnation.id || peers.isDown(id)) return
    const { views } = await peers.call(id, 'viewsOf', { start, end })
    replica.install(views)
  }
  const owner = resolve(lookup, end, undefined, peers.timeoutMs).then(({ id }) => ask(id))
  await Promise.allSettled([owner, ...[...new Set(audience())].map(ask)])
}
