/** Chooses the nodes of a narration's close-up, and reads their states and pointers from the ring. */
import type { Narration, NarrationNode, NarrationPointer } from '../model/schemas/narration'
import { majorityOf } from '../ring/consistency'
import { between, clockwiseFrom, type Id } from '../ring/ids'
import { inRingOrder } from '../model/lab-state'
import { isDeadState, type NodeView } from '../model/types'
import { type Placement, keysIn } from './placement'
import { isLive, type RingState, type Sides, viewAt } from './ring-state'

/** The ring at one moment, with the copies of the narration's keys once those have been listed. */
export interface World extends RingState {
  readonly placement?: Placement | undefined
}

/** Columns that the narration can do without are added only up to this number. */
const MAX_COLUMNS = 7
/** The close-up reaches back over this many stopped nodes at most. */
const MAX_STOPPED_BEFORE = 2

export const sideOf = (sides: Sides, id: Id): number =>
  Math.max(
    0,
    sides.findIndex((side) => side.includes(id))
  )

/** The nodes that are on the ring, about to join or still pointed at, and those of `retained`, clockwise from `first`. */
export function nodesFrom(first: Id, { ring }: Pick<World, 'ring'>, retained: readonly Id[]): NodeView[] {
  const all = inRingOrder(ring.values())
  const targets = new Set(all.filter(isLive).flatMap(({ predecessor, successors }) => [predecessor, successors[0]]))
  const nodes = all.filter(
    (node) =>
      isLive(node) ||
      node.state === 'starting' ||
      targets.has(node.id) ||
      node.id === first ||
      retained.includes(node.id)
  )
  const at = nodes.findIndex(({ id }) => id === first)
  return [...nodes.slice(at), ...nodes.slice(0, at)]
}

export const actorOf = ({ actor, subject }: Pick<Narration, 'actor' | 'subject'>): Id => actor ?? subject

/** Those of `candidates` that should hold a range, given clockwise from its end. Distinct machines come first. */
export function idealHolders(candidates: readonly NodeView[], replicas: number): Id[] {
  const isFirstOfMachine = ({ id, machine }: NodeView): boolean =>
    machine === undefined || candidates.find((other) => other.machine === machine)?.id === id
  const ranked = new Set([...candidates.filter(isFirstOfMachine), ...candidates])
  return [...ranked].slice(0, replicas).map(({ id }) => id)
}

/** The nodes that should hold the narration's range once the ring is repaired. `ring` is clockwise from the subject. */
export function nextHolders(
  { servingSide, subject }: Narration,
  world: World,
  ring = nodesFrom(subject, world, [])
): Id[] {
  const side = servingSide ?? sideOf(world.sides, subject)
  const stays = (node: NodeView): boolean => isLive(node) && node.state !== 'leaving'
  return idealHolders(
    ring.filter((node) => stays(node) && sideOf(world.sides, node.id) === side),
    world.replicas
  )
}

/** The live node before the range, every node that holds the range or will, and the neighbours of each change. */
function columnsOf(narration: Narration, world: World): Pick<NarrationNode, 'id' | 'onMachineOf'>[] {
  const { subject, firstMembers, members, holders, push, beat } = narration
  const shown = narration.nodes.map(({ id }) => id)
  const named = [...(push === null ? [] : [push.to]), ...(beat.kind === 'began' ? [beat.node] : [])]
  const involved = [subject, actorOf(narration), ...firstMembers, ...members, ...named]
  const ring = nodesFrom(subject, world, [...involved, ...shown])
  const stoppedBefore = ring.slice(1).reverse().findIndex(isLive)
  const before = ring.slice(Math.max(1, ring.length - 1 - Math.min(Math.max(0, stoppedBefore), MAX_STOPPED_BEFORE)))
  const ordered = [...before, ...ring.slice(0, ring.length - before.length)]
  const ideal = nextHolders(narration, world, ring)
  const neighbours = ordered.flatMap((node, i) =>
    node.id === actorOf(narration) || (!isLive(node) && [...involved, ...shown].includes(node.id))
      ? [ordered.slice(0, i).filter(isLive).at(-1), node, ordered.slice(i + 1).find(isLive)]
      : []
  )
  const chosen = new Set([...before, ...neighbours].flatMap((node) => node?.id ?? []).concat(involved, ideal))
  // A view outlasts the node at its end. Once the ring has replaced that node, it has no part in the range.
  const isNeeded = [actorOf(narration), ...firstMembers, ...members, ...named].includes(subject)
  if (!isNeeded && isReplaced(subject, world)) chosen.delete(subject)
  const skipped = skippedNodes(ring, [...ideal, ...members], holders)
  for (const id of [...skipped.keys()].slice(0, 1)) chosen.add(id)
  for (const id of [...shown, ...holders, ...skipped.keys()]) if (chosen.size < MAX_COLUMNS) chosen.add(id)
  return ordered.flatMap(({ id }) => {
    const onMachineOf = skipped.get(id)
    return chosen.has(id) ? [{ id, ...(onMachineOf && { onMachineOf }) }] : []
  })
}

/** Whether a node has stopped, and is no longer the neighbour of any live node. */
function isReplaced(id: Id, { ring }: World): boolean {
  const isNeighbour = (node: NodeView): boolean => isLive(node) && [node.predecessor, node.successors[0]].includes(id)
  return isDeadState(ring.get(id)?.state ?? 'left') && ![...ring.values()].some(isNeighbour)
}

/** The live nodes among a range's `members` that have no copy, each with the earlier member on its machine. */
function skippedNodes(ring: readonly NodeView[], members: readonly Id[], holders: readonly Id[]): Map<Id, Id> {
  const last = Math.max(0, ...members.map((member) => ring.findIndex(({ id }) => id === member)))
  return new Map(
    ring.slice(0, last).flatMap((node, i) => {
      if (node.machine === undefined || !isLive(node) || [...members, ...holders].includes(node.id)) return []
      const twin = ring
        .slice(0, i)
        .find((one) => one.machine === node.machine && isLive(one) && members.includes(one.id))
      return twin === undefined ? [] : [[node.id, twin.id] as const]
    })
  )
}

/** The narration as the ring is now. `only` replaces the columns that it would choose. */
export function framed(earlier: Narration, world: World, only?: readonly Id[]): Narration {
  const { ring, sides, placement } = world
  const before = placement === undefined ? earlier : withKeys(earlier, placement, world)
  const answering = (ids: readonly Id[]): Id[] => ids.filter((id) => isLive(ring.get(id)))
  const memberSides = answering(before.members).map((id) => sideOf(sides, id))
  const hasMajority = (side: number): boolean =>
    memberSides.filter((one) => one === side).length >= majorityOf(before.members.length)
  const narration = {
    ...before,
    survivors: answering(before.holders),
    servingSide: memberSides.find(hasMajority) ?? null
  }
  const columns = only?.map((id) => ({ id })) ?? columnsOf(narration, world)
  const views = columns.flatMap(({ id }) => ring.get(id) ?? [])
  const nodes = views.map(({ id, state, keys, kept = 0 }) => ({
    ...columns.find((column) => column.id === id),
    id,
    state,
    keys,
    side: sideOf(sides, id),
    ...(isDeadState(state) && kept > 0 && ({ hasSavedKeys: true } as const))
  }))
  const shown = only === undefined ? narration.pointers : []
  return { ...narration, nodes, pointers: pointersOf(views, actorOf(narration), shown, world) }
}

/** The last of `bounds` between `start` and `end`, or else `start`. */
const lastBound = (start: Id, bounds: readonly Id[], end: Id): Id =>
  bounds.reduce((last, bound) => (between(last, bound, end) ? bound : last), start)

/** A claim about holders is true only within one view, so (start, end] shrinks to the part that the newest view of `end` has. */
export function startInView(start: Id, end: Id, world: World): Id {
  const view = viewAt(end, world)
  const bounds = view ? [view.start, ...world.views.slice(0, world.views.indexOf(view)).map((one) => one.end)] : []
  return lastBound(start, bounds, end)
}

function withKeys(earlier: Narration, placement: Placement, world: World): Narration {
  const before = { ...earlier }
  delete before.viewStart
  if (placement.isIncomplete === true) return { ...before, keys: null, holders: before.members }
  const start = startInView(placement.start, before.subject, world)
  // Lost keys have no holders, and their count must not fall.
  const staysLost = before.keys?.fate === 'lost' && keysIn(before, placement, world).keys.fate === 'lost'
  const narration = staysLost
    ? { ...before, ...(start !== before.start && { viewStart: start }) }
    : { ...before, start }
  const { keys, holders } = keysIn(narration, placement, world)
  const spares = before.keys === null ? holders.filter((id) => !narration.members.includes(id)) : []
  // An earlier action has stopped the only node that reported the view.
  const unknown = before.firstMembers.length === 0 && ({ isOverlapping: true } as const)
  // A push does not carry a key that was put after it left.
  const push = before.push && {
    ...before.push,
    isWhole: before.push.isWhole && keys.total <= (before.keys?.total ?? 0)
  }
  return { ...narration, keys, holders, push, ...(spares.length > 0 && { spares }), ...unknown }
}

/** The pointers between the live neighbours of the actor and of each stopped node, and those shown `earlier`. */
function pointersOf(
  views: readonly NodeView[],
  actor: Id,
  earlier: readonly NarrationPointer[],
  world: World
): NarrationPointer[] {
  const actorAt = Math.max(
    1,
    views.findIndex(({ id }) => id === actor)
  )
  const gaps = views.flatMap((view, at) => {
    if (at !== actorAt && (view.state === 'running' || view.state === 'joining')) return []
    const from = views.slice(0, at).map(isLive).lastIndexOf(true)
    return [{ from, to: views.findIndex((node, i) => i > at && isLive(node)) }]
  })
  // On a very small ring, the first column is also the successor of the last.
  const isInner = (i: number, kind: NarrationPointer['kind']): boolean =>
    gaps.some(({ from, to }) => to < 0 || (kind === 'successor' ? from <= i && i < to : from < i && i <= to))
  return views.flatMap((view, i) =>
    (['successor', 'predecessor'] as const).flatMap((kind): NarrationPointer[] => {
      const target = kind === 'successor' ? view.successors[0] : view.predecessor
      const isShown = isInner(i, kind) || earlier.some((one) => one.node === view.id && one.kind === kind)
      if (!isLive(view) || !isShown || target === undefined) return []
      const right = rightTargets(view.id, kind, world)
      const pointer = { node: view.id, kind, target, ideal: right.at(-1) ?? view.id, isStale: !right.includes(target) }
      return [kind === 'successor' && !world.ring.has(target) ? { ...pointer, isPadding: true } : pointer]
    })
  )
}

/** The nearest live node on the node's side, after any that are leaving: a pointer may already pass over those. */
function rightTargets(id: Id, kind: NarrationPointer['kind'], world: World): Id[] {
  const side = sideOf(world.sides, id)
  const others = nodesFrom(id, world, [])
    .slice(1)
    .filter((node) => isLive(node) && sideOf(world.sides, node.id) === side)
  if (kind === 'predecessor') others.reverse()
  const staying = others.findIndex(({ state }) => state !== 'leaving')
  return staying < 0 ? [...others.map((node) => node.id), id] : others.slice(0, staying + 1).map((node) => node.id)
}

/** The stale pointers that the narration waits for. A node that is cut off alone has nothing to point at. */
export const stalePointers = ({ pointers }: Narration): NarrationPointer[] =>
  pointers.filter(({ node, ideal, isStale }) => isStale && ideal !== node)

/** The columns that the range or a pointer still depends on. A node whose crash was repaired may keep its column. */
export const nodesInUse = ({ nodes, members, pointers }: Narration): Id[] =>
  nodes.map(({ id }) => id).filter((id) => members.includes(id) || pointers.some(({ target }) => target === id))

export const columnOf = ({ nodes }: Narration, id: Id | undefined): Narration['nodes'][number] | undefined =>
  nodes.find((node) => node.id === id)

/** The index of the first column at or after the end of the range. */
export function rangeEndColumn({ nodes, subject }: Narration): number {
  const [first] = nodes.map(({ id }) => id).sort(clockwiseFrom(subject))
  return nodes.findIndex(({ id }) => id === first)
}

/** Whether a node is in the range's replica set. A node that has restarted is not the member that it was. */
export function isCurrentMember(narration: Narration, id: Id): boolean {
  const state = columnOf(narration, id)?.state
  return (
    narration.members.includes(id) && (narration.holders.includes(id) || state === 'running' || state === 'leaving')
  )
}

/** The owner, if it answers and can reach a majority of the replicas. */
export function servingOwner(narration: Narration): Id | null {
  const [owner] = narration.members
  if (owner === undefined || narration.servingSide === null) return null
  const column = columnOf(narration, owner)
  return column === undefined || (isLive(column) && column.side === narration.servingSide) ? owner : null
}

/** Whether every copy of the keys was on a node that has crashed. */
export const areKeysLost = ({ keys, holders, nodes }: Narration): boolean =>
  keys?.fate === undefined
    ? (keys?.total ?? 0) > 0 && holders.every((id) => nodes.some((node) => node.id === id && node.state === 'crashed'))
    : keys.fate === 'lost'

/** Whether the range has yet to pass to the first node at or after its end that stays on the serving side. */
export function needsNewOwner(narration: Narration): boolean {
  const { nodes, servingSide } = narration
  const ideal = nodes
    .slice(rangeEndColumn(narration))
    .find(({ state, side }) => (state === 'running' || state === 'joining') && side === (servingSide ?? side))
  return servingOwner(narration) !== ideal?.id
}

/** Whether the copy of a node outside the replica set is left over, and not one that is about to count. */
export function isSpare({ members, firstMembers, spares = [], beat }: Narration, id: Id): boolean {
  return members.length > 0 && (beat.kind === 'done' || firstMembers.includes(id) || spares.includes(id))
}
