/**
 * Decides which node owns a range when several claim it. A hung or cut-off node cannot learn that another node has
 * taken over, so it still reports the range and its keys as its own. Pure.
 */
import type { KeyRow } from '../../../shared/api/responses'
import { LIVE_STATES, type NodeView, type RangeView } from '../../../shared/model/types'
import { firstAbove, type Id, inArc } from '../../../shared/ring/ids'
import type { LabView } from './lab-view'
import type { RingMember } from './members'

const known = new WeakMap<readonly RingMember[], readonly RingMember[]>()

/** The nodes, in ring order, with each replaced owner serving nothing and holding its keys as copies. */
export function withoutReplacedClaims<N extends RingMember>(nodes: readonly N[]): readonly N[] {
  const cached = known.get(nodes)
  if (cached !== undefined) return cached as readonly N[]
  const outdated = outdatedViews(nodes.flatMap(({ views = [] }) => views))
  const isReplaced = ({ id, state, views, copies, servedFrom }: N): boolean => {
    if (views !== undefined) return views.length > 0 && views.every((view) => outdated.has(view))
    // A file records no views. Without replication, each side of a partition does own the whole ring.
    const mayBe = servedFrom !== null && (state === 'hung' || copies !== undefined)
    return mayBe && nodes.some((other) => other.id !== id && serves(other, id))
  }
  const current = nodes.map((node) =>
    isReplaced(node) ? { ...node, keys: 0, copies: node.keys + (node.copies ?? 0), servedFrom: null, views: [] } : node
  )
  known.set(nodes, current)
  return current
}

/** One node of `withoutReplacedClaims`. It is the lab's own object unless the node was replaced. */
export const currentNode = ({ nodes }: Pick<LabView, 'nodes'>, id: Id): NodeView | undefined =>
  withoutReplacedClaims(nodes).find((node) => node.id === id)

/** A key's owner. The lab names the first live node at or after the key, even if that is cut off and replaced. */
export function ownerOfRow(lab: Pick<LabView, 'nodes' | 'byId'>, { id, owner }: KeyRow): Id {
  if (currentNode(lab, owner) === lab.byId.get(owner)) return owner
  return withoutReplacedClaims(lab.nodes).find((node) => serves(node, id))?.id ?? owner
}

/** Whether a node owns a key that it holds. A file records no views. */
export const ownsKey = (node: NodeView, keyId: Id): boolean =>
  node.views?.some(({ start, end }) => inArc(start, keyId, end)) ??
  (node.servedFrom !== null && inArc(node.servedFrom, keyId, node.id))

/** How many keys have no majority of their replicas left if the `silent` nodes stop answering too. */
export function keysWithoutQuorum(nodes: readonly NodeView[], silent: ReadonlySet<Id>): number {
  const answering = new Set(
    nodes.filter(({ id, state }) => LIVE_STATES.includes(state) && !silent.has(id)).map(({ id }) => id)
  )
  const lacksQuorum = ({ members, state }: RangeView): boolean =>
    state === 'unreachable' || 2 * members.filter(({ id }) => answering.has(id)).length <= members.length
  return withoutReplacedClaims(nodes).reduce(
    (sum, { keys, views = [] }) => sum + (views.some(lacksQuorum) ? keys : 0),
    0
  )
}

const serves = ({ id, state, servedFrom }: RingMember, target: Id): boolean =>
  LIVE_STATES.some((live) => live === state) && servedFrom !== null && inArc(servedFrom, target, id)

/** The views whose end lies in a newer view. */
function outdatedViews(views: readonly RangeView[]): Set<RangeView> {
  const byEnd = [...views].sort((a, b) => (a.end < b.end ? -1 : 1))
  const outdated = new Set<RangeView>()
  for (const { start, end, epoch } of byEnd) {
    const first = firstAbove(byEnd, start, (view) => view.end)
    for (let i = 0; i < byEnd.length; i++) {
      const other = byEnd[(first + i) % byEnd.length] as RangeView
      if (!inArc(start, other.end, end)) break
      if (other.epoch < epoch) outdated.add(other)
    }
  }
  return outdated
}
