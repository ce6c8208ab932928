/**
 * The two meanings of "the ring has repaired itself". Slow motion, walkthroughs, lessons and forks all ask here. Pure.
 *
 * - *Ideal* is Zave's goal: all live nodes form one ring. It says nothing about keys, and a partitioned ring is not ideal.
 * - *Settled* means that the nodes have repaired all that they can, on each side of a partition.
 */
import { majorityOf } from '../ring/consistency'
import { type Id, inArc } from '../ring/ids'
import { type HealthView, isRingBehind, type LabState, LIVE_STATES, type NodeState, type NodeView } from './types'

/**
 * What must have settled.
 *
 * - `pointers`: the ring is ideal, or each side of a partition is a ring of its own.
 * - `owners`: first successors, predecessors, and the owner of each range.
 * - `replicas`: those and the replica sets.
 * - `all`: also successor lists, fingers and every copy.
 */
export type Depth = 'pointers' | 'owners' | 'replicas' | 'all'

/** `nodes` must be in ring order. */
type Ring = Pick<LabState, 'nodes' | 'health' | 'settings' | 'faults' | 'copies'>

/** The nodes that a node can reach, all nodes that have not stopped, and the size that its replica sets should have. */
interface Reach {
  readonly part: readonly NodeView[]
  readonly up: readonly NodeView[]
  readonly wanted: number
  readonly depth: Depth
}

const IN_TRANSITION: readonly NodeState[] = ['starting', 'joining', 'leaving']

/** Whether a health level is that of an ideal ring. `lost` only adds a notice of lost keys. */
export const isIdealLevel = (level: string): boolean => level === 'ideal' || level === 'lost'

/** Whether no node is joining, and every successor list and predecessor is right. This holds for an empty ring too. */
export function isIdeal({ level, joining, behind }: HealthView): boolean {
  return (isIdealLevel(level) || level === 'none') && joining === 0 && !behind.some(isRingBehind)
}

/** Whether the ring has settled as far as it can, on each side of a partition. `among` limits the check to some nodes. */
export function isSettled(ring: Ring, depth: Depth, among?: readonly Id[]): boolean {
  const { nodes, health, settings, faults } = ring
  const isChecked = ({ id }: { id: Id }): boolean => among?.includes(id) ?? true
  if (nodes.some((node) => isChecked(node) && IN_TRANSITION.includes(node.state))) return false
  // Only the health check knows the pointers of foreign nodes, and it judges a partitioned ring as one.
  const usesHealth = (depth === 'pointers' || depth === 'all') && health.sides === undefined
  if (usesHealth && depth === 'pointers') return isIdeal(health)
  if (usesHealth && !(isIdeal(health) && hasFingersAndReplicas(ring))) return false
  // A fault on a link can keep a range from its owner for as long as it lasts.
  if (usesHealth && faults.some(({ what }) => what.kind !== 'hang' && what.kind !== 'crash')) return true
  const up = nodes.filter(({ state }) => state === 'hung' || LIVE_STATES.includes(state))
  return partsOf(ring).every((part) => {
    const outdated = usesHealth ? new Set<Id>() : outdatedNodes(part)
    const wanted = Math.min(settings.replicas ?? 1, new Set(part.map(({ id, machine }) => machine ?? id)).size)
    const hasSettled = (node: NodeView): boolean =>
      !outdated.has(node.id) &&
      (depth === 'pointers' || servesItsArc(node, part, up)) &&
      (depth === 'pointers' || depth === 'owners' || hasItsReplicas(node, { part, up, wanted, depth }))
    return part.filter(isChecked).every(hasSettled)
  })
}

/** The live nodes of each side of a partition, or of the whole ring. */
export function partsOf({ nodes, health }: Pick<Ring, 'nodes' | 'health'>): NodeView[][] {
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state))
  return health.sides?.map((side) => live.filter(({ id }) => side.nodes.includes(id))) ?? [live]
}

/** The live nodes whose successor is not the next live node, or is not yet aware of them. `nodes` are in ring order. */
export function outdatedNodes(nodes: readonly NodeView[]): Set<Id> {
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state))
  const isOutdated = ({ id, successors }: NodeView, i: number): boolean => {
    const next = live[(i + 1) % live.length] as NodeView
    return live.length > 1 && (successors[0] !== next.id || next.predecessor !== id)
  }
  return new Set(live.filter(isOutdated).map(({ id }) => id))
}

/** Whether every finger is right, and every key has all its copies, on different machines. */
function hasFingersAndReplicas({ health: { behind, predicates }, copies }: Ring): boolean {
  const areApart = predicates.every((one) => one.name !== 'M1' || one.level === 'holds')
  return behind.length === 0 && (copies?.short ?? 0) === 0 && areApart
}

const countIn = (part: readonly NodeView[], members: readonly { id: Id }[]): number =>
  members.filter(({ id }) => part.some((node) => node.id === id)).length

/** Whether a node serves the arc after its predecessor, or cannot: its part of the ring lacks a majority of the replicas. */
function servesItsArc(node: NodeView, part: readonly NodeView[], up: readonly NodeView[]): boolean {
  // A program's node reports no range.
  if (node.required !== undefined || node.servedFrom === node.predecessor) return true
  const isOutOfReach = (owner: NodeView): boolean => {
    const { views = [] } = owner
    if (views.length === 0) return !part.includes(owner)
    return views.some(({ members }) => countIn(part, members) < majorityOf(members.length))
  }
  return part.length < up.length && up.some((one) => inArc(node.predecessor, one.id, node.id) && isOutOfReach(one))
}

/**
 * Whether the ranges that a node coordinates have all their replicas, or lack the majority to replace any. The count of
 * copies cannot tell: it includes those that a view has not adopted yet.
 */
function hasItsReplicas({ views = [] }: NodeView, { part, up, wanted, depth }: Reach): boolean {
  return views.every(({ members, state }) => {
    const present = countIn(part, members)
    // Members that have crashed can be replaced without a majority, but silent ones cannot.
    if (present < majorityOf(members.length) && countIn(up, members) > present) return true
    return present === members.length && present >= wanted && (depth !== 'all' || state === 'serving')
  })
}
