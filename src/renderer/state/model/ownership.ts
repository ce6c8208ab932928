/** Decides which node owns a key, and what the other copies are, for the ring, the tables and the panels. Pure. */
import { serves, withoutReplacedClaims } from '../../../shared/model/claims'
import { isServedFromCopy } from '../../../shared/model/hops'
import type { Narration } from '../../../shared/model/schemas/narration'
import { LIVE_STATES, type LookupView, type NodeView, type RangeView } from '../../../shared/model/types'
import { closeUpOf } from '../../../shared/narration/close-up'
import { idealHolders, isCurrentMember, servingOwner, sideOf } from '../../../shared/narration/frame'
import { isLive } from '../../../shared/narration/ring-state'
import { majorityOf } from '../../../shared/ring/consistency'
import { clockwiseFrom, type Id, inArc, ownerOf } from '../../../shared/ring/ids'
import { viewOf } from './key-view'
import type { LabView } from './lab-view'

/**
 * The coordinator of a key's newest view, if it is live and can reach a majority of that view; otherwise null. With one
 * copy, each side of a partition has an owner, and only the key's `holders` can decide between them.
 */
export function ownerOfKey(lab: LabView, keyId: Id, holders: readonly Id[] = []): Id | null {
  const narration = narrationOf(lab, keyId)
  if (narration !== null) {
    const owner = servingOwner(narration)
    return owner !== null && isCurrentMember(narration, owner) ? owner : null
  }
  const view = viewOf(lab.nodes, keyId)
  if (view !== null) return workingCoordinator(lab, view)
  // Snapshots, rings with one copy and nodes that are seen from outside have ranges, but no views.
  const claimants = withoutReplacedClaims(lab.nodes).flatMap((node) => (serves(node, keyId) ? node.id : []))
  if (claimants.length > 1) return claimants.sort(clockwiseFrom(keyId)).find((id) => holders.includes(id)) ?? null
  return claimants[0] ?? foreignOwner(lab, keyId)
}

/** The narration of the key's range. It may show an earlier moment than the nodes report, and then it takes precedence. */
function narrationOf({ clock }: LabView, keyId: Id): Narration | null {
  const narration = clock.slow?.narration
  if (narration === undefined || narration.keys === null || narration.members.length === 0) return null
  return inArc(narration.start, keyId, narration.subject) ? narration : null
}

function workingCoordinator(lab: LabView, { members, state }: RangeView): Id | null {
  const coordinator = members[0]?.id ?? ''
  // Only the coordinator knows whether members that the lab does not list answer.
  const voters = members.filter(({ id }) =>
    lab.byId.has(id) ? reaches(lab, coordinator, id) : state !== 'unreachable'
  )
  return isLive(lab.byId.get(coordinator)) && voters.length >= majorityOf(members.length) ? coordinator : null
}

function reaches({ byId, health }: LabView, from: Id, to: Id): boolean {
  const sides = health.sides?.map(({ nodes }) => nodes) ?? []
  return isLive(byId.get(to)) && sideOf(sides, from) === sideOf(sides, to)
}

/** A foreign node reports no range, so it counts as the owner of the unclaimed ids that it succeeds. */
function foreignOwner({ nodes, health: { strangers = [] } }: LabView, keyId: Id): Id | null {
  const successor = ownerOf([...nodes.filter(isLive), ...strangers].map(({ id }) => id).sort(), keyId)
  return strangers.find(({ id }) => id === successor)?.id ?? null
}

/** The node that owns a request's key, if that is not the owner that answered the request; otherwise null. */
export function laterOwner(lab: LabView, lookup: LookupView): Id | null {
  const owner = lookup.ok && !isServedFromCopy(lookup) ? ownerOfKey(lab, lookup.target) : null
  return owner === lookup.owner ? null : owner
}

/** The close-up describes the whole range, so it may give these roles to a node that holds one of its keys. */
const ROLES_WITHOUT_COPY = ['', 'no copy', 'same machine']

/** The role of a node's copy of a key, in the close-up's terms. */
export function roleOfCopy(lab: LabView, keyId: Id, node: Id): string {
  const narration = narrationOf(lab, keyId)
  const { role = '' } = (narration && closeUpOf(narration).columns.find((column) => column.node === node)) ?? {}
  if (!ROLES_WITHOUT_COPY.includes(role)) return role
  if (lab.byId.get(node)?.state === 'hung') return 'hung'
  const members = narration?.members ?? viewOf(lab.nodes, keyId)?.members.map(({ id }) => id) ?? []
  const [coordinator = node] = members
  if (members.includes(node)) return node === coordinator ? 'owner' : 'replica'
  const clockwise = clockwiseFrom(keyId)
  const candidates = lab.nodes
    .filter(({ id, state }) => state !== 'leaving' && reaches(lab, coordinator, id))
    .sort((a, b) => clockwise(a.id, b.id))
  return idealHolders(candidates, lab.settings.replicas ?? 1).includes(node) ? 'new copy' : 'spare copy'
}

/** One node of `withoutReplacedClaims`. It is the lab's own object unless the node was replaced. */
export const currentNode = ({ nodes, keys }: Pick<LabView, 'nodes' | 'keys'>, id: Id): NodeView | undefined =>
  withoutReplacedClaims(nodes, keys).find((node) => node.id === id)

/** Whether a node coordinates a key that it holds, even if it cannot serve it now. A file records no views. */
export function ownsKey(lab: LabView, node: NodeView, keyId: Id): boolean {
  const coordinator = narrationOf(lab, keyId)?.members[0] ?? viewOf(lab.nodes, keyId)?.members[0]?.id
  if (coordinator !== undefined) return coordinator === node.id
  return node.servedFrom !== null && inArc(node.servedFrom, keyId, node.id)
}

/** Whether a narration and the node itself disagree on whether it owns the narrated range, as in mid-migration. */
export function differsFromNarration(lab: LabView, node: NodeView): boolean {
  const subject = lab.clock.slow?.narration?.subject
  return subject !== undefined && ownsKey(lab, node, subject) !== serves(node, subject)
}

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
