/** Queries other nodes for the newest views of a range, since a member may have missed that its view was replaced. */
import { majorityOf } from '../../../shared/ring/consistency'
import type { Id } from '../../../shared/ring/ids'
import { type Arc, overlaps } from '../arcs'
import type { Peers } from '../peers'
import { type LookupDeps, resolve } from '../routing/lookup'
import type { Replica } from './replica'
import { sameView, type View, type ViewMember } from './view'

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

/**
 * Whether the merge of two views is proven to have failed, for a member that missed the skipped epochs. A merged view
 * has the members of `first`, and gets a successor only once a majority of them has installed it. So if `second` has
 * been replaced, and a majority still holds `first` afterwards, the merged view was not chosen. Never rejects.
 */
export async function hasMergeFailed(
  { replica, peers }: ViewDiscoveryDeps,
  first: View,
  second: View
): Promise<boolean> {
  if (!replica.state.known.some((one) => overlaps(one, second) && one.view.epoch > second.epoch)) return false
  const arc = { start: first.start, end: first.end }
  const holdsFirst = async ({ id, life }: ViewMember): Promise<boolean> => {
    const isSelf = id === replica.incarnation.id
    const { views } = isSelf ? replica.viewsOf(arc) : await peers.call(id, 'viewsOf', arc)
    if (!views.some((one) => sameView(one, first))) return false
    // A restarted node may know the view without being its member.
    return isSelf || (await peers.call(id, 'ping', {})).life === life
  }
  const answers = await Promise.all(first.members.map((one) => holdsFirst(one).catch(() => false)))
  return answers.filter(Boolean).length >= majorityOf(first.members.length)
}
