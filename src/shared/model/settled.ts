/** Decides whether a ring has settled after a change. Slow motion, walkthroughs and lessons all ask here. Pure. */
import { majorityOf } from '../ring/consistency'
import { type Id, inArc } from '../ring/ids'
import { type LabState, LIVE_STATES, type NodeState, type NodeView } from './types'
import { outdatedNodes } from './slow-motion'

/**
 * How much of the repair must be complete. `owners`: successors, predecessors and the owner of each range. `replicas`:
 * the replica sets too. `all`: also successor lists, fingers and every copy.
 */
export type Depth = 'owners' | 'replicas' | 'all'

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

/** Whether the ring has settled as far as it can, on each side of a partition. `among` limits the check to some nodes. */
export function isSettled(ring: Ring, depth: Depth, among?: readonly Id[]): boolean {
  const { nodes, health, settings, faults } = ring
  const isChecked = ({ id }: { id: Id }): boolean => among?.includes(id) ?? true
  if (nodes.some((node) => isChecked(node) && IN_TRANSITION.includes(node.state))) return false
  // Only the health check knows the pointers of foreign nodes, and it judges a partitioned ring as one.
  const usesHealth = depth === 'all' && health.sides === undefined
  if (usesHealth && !isIdeal(ring)) return false
  // A fault on a link can keep a range from its owner for as long as it lasts.
  if (usesHealth && faults.some(({ what }) => what.kind !== 'hang' && what.kind !== 'crash')) return true
  const up = nodes.filter(({ state }) => state === 'hung' || LIVE_STATES.includes(state))
  return partsOf(ring).every((part) => {
    const outdated = usesHealth ? new Set<Id>() : outdatedNodes(part)
    const wanted = Math.min(settings.replicas ?? 1, new Set(part.map(({ id, machine }) => machine ?? id)).size)
    return part
      .filter(isChecked)
      .every(
        (node) =>
          !outdated.has(node.id) &&
          servesItsArc(node, part, up) &&
          (depth === 'owners' || hasItsReplicas(node, { part, up, wanted, depth }))
      )
  })
}

/** The live nodes of each side of a partition, or of the whole ring. */
export function partsOf({ nodes, health }: Pick<Ring, 'nodes' | 'health'>): NodeView[][] {
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state))
  return health.sides?.map((side) => live.filter(({ id }) => side.nodes.includes(id))) ?? [live]
}

function isIdeal({ health: { level, joining, behind, predicates }, copies }: Ring): boolean {
  const areApart = predicates.every((one) => one.name !== 'M1' || one.level === 'holds')
  const isRepaired = level !== 'healing' && level !== 'starting' && joining === 0
  return isRepaired && behind.length === 0 && (copies?.short ?? 0) === 0 && areApart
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
