/** Folds events into the narration of an action. Slow motion and the replay both use it. Pure. */
import type { Beat, PointerChange, Narration } from '../model/schemas/narration'
import type { Recorded } from '../model/events'
import { between, type Id, inArc } from '../ring/ids'
import { areKeysLost, columnOf, framed, nodesFrom, type World } from './frame'
import { actionOf, isLive, membersAt } from './ring-state'
import type { Topic } from './topic'

type EventOf<T extends Recorded['type']> = Extract<Recorded, { type: T }>

/** The narration at its first moment. Until the keys are listed, the members count as their holders. */
export function beginNarration({ kind, subject, actor }: Topic, world: World): Narration {
  const members = membersAt(subject, world)
  // A node that returns has kept its copy, even if the others have replaced it.
  const hasOldCopy = (kind === 'resume' || kind === 'heal') && !members.includes(subject)
  const narration: Narration = {
    kind,
    start: nodesFrom(subject, world, []).at(-1)?.id ?? subject,
    subject,
    ...(actor === subject ? {} : { actor }),
    keys: null,
    nodes: [],
    pointers: [],
    changes: [],
    refusals: [],
    firstMembers: members,
    members,
    holders: members,
    survivors: [],
    servingSide: null,
    isLossy: false,
    hasOldCopy,
    lostWrites: 0,
    push: null,
    votes: null,
    drawn: [],
    beat: { kind: 'began', node: actor }
  }
  return framed(narration, world)
}

export const including = (ids: readonly Id[], id: Id): Id[] => (ids.includes(id) ? [...ids] : [...ids, id])

/** Whether the range (start, end] includes the narration's. */
export const covers = ({ subject }: Narration, { start, end }: { start: Id; end: Id }): boolean =>
  inArc(start, subject, end)

/** The narration after something has happened, and a new beat if that is worth a caption. The caller adopts the beat. */
export type Folded = readonly [narration: Narration, beat?: Beat]

/** Folds an event into the narration. `world` is the ring after the event. */
export function narrationAfter(narration: Narration, event: Recorded, world: World): Folded {
  switch (event.type) {
    case 'node-state':
      return afterState(narration, event, world)
    case 'peer-dead': {
      const { node, peer, evidence } = event
      if (columnOf(narration, node) === undefined) return [narration]
      const others = narration.refusals.filter((one) => one.node !== node || one.peer !== peer)
      return [{ ...narration, refusals: evidence === 'refused' ? [...others, { node, peer }] : others }]
    }
    case 'successors-changed':
    case 'predecessor-changed':
      return afterPointer(narration, event, world)
    case 'rpc':
      return afterCall(narration, event)
    case 'record-written':
      return narration.push?.to === event.node ? afterCopy(narration, event.node, world) : [narration]
    case 'transfer': {
      if (!covers(narration, event) || event.phase === 'started' || event.phase === 'progress') return [narration]
      const [next, beat] = afterCopy(narration, event.to, world)
      return next.push?.to === event.to && next.push.from === event.from
        ? [{ ...next, push: null }]
        : beat
          ? [next, beat]
          : [next]
    }
    case 'keys-lost':
    case 'keys-found':
      return [afterLoss(narration, event)]
    case 'view-changed':
      return covers(narration, event) ? afterView(narration, event, world) : [narration]
    default:
      return [narration]
  }
}

function afterState(narration: Narration, event: EventOf<'node-state'>, world: World): Folded {
  const { node, after } = event
  if (columnOf(narration, node) === undefined) return [framed(narration, world)]
  // A new node sets both of its pointers just before it counts as joining.
  if (after === 'joining' && event.before === 'starting') return [framed(narration, world), { kind: 'placed', node }]
  if (actionOf(event) === null) return [framed(narration, world)]
  // A second action among the same nodes continues the narration.
  const push = narration.push?.from === node || narration.push?.to === node ? null : narration.push
  return [framed({ ...narration, push, votes: null }, world), { kind: 'began', node }]
}

/** A key that only a hung node has is out of reach, not lost. */
function afterLoss(narration: Narration, { type, node, cause, keys }: EventOf<'keys-lost' | 'keys-found'>): Narration {
  const isLoss = type === 'keys-lost'
  const lostWrites = narration.lostWrites + (isLoss && narration.holders.includes(node) ? keys : 0)
  if (cause === 'hung') return { ...narration, lostWrites }
  const lostKeys = Math.max(0, (narration.lostKeys ?? 0) + (isLoss ? keys : -keys))
  return { ...narration, lostWrites, lostKeys, ...(isLoss ? {} : { wereFound: true }) }
}

/** The events since the last command that changed a node. */
export function ofLastAction(events: readonly Recorded[]): readonly Recorded[] {
  const types = events.map(({ type }) => type)
  return events.slice(types.lastIndexOf('user', types.lastIndexOf('node-state')) + 1)
}

/** Counts the losses among `events` too. A range that survives is not blamed for those of earlier actions. */
export function withLosses(narration: Narration, events: readonly Recorded[]): Narration {
  const counted = areKeysLost(narration) ? events : ofLastAction(events)
  const losses = counted.filter((event) => event.type === 'keys-lost' || event.type === 'keys-found')
  const { lostKeys = 0 } = losses.reduce<Narration>(afterLoss, { ...narration, lostKeys: 0 })
  return lostKeys > (narration.lostKeys ?? 0) ? { ...narration, lostKeys } : narration
}

/** The change of a successor or predecessor that an event reports; null if there is none. */
export function pointerChangeOf(event: Recorded): Required<PointerChange> | null {
  if (event.type === 'predecessor-changed') return { node: event.node, kind: 'predecessor', replaced: event.before }
  if (event.type !== 'successors-changed' || event.before[0] === event.after[0]) return null
  return { node: event.node, kind: 'successor', replaced: event.before[0] ?? event.node }
}

/** Stops drawing the replaced pointers. */
export const withoutReplaced = (changes: readonly PointerChange[]): PointerChange[] =>
  changes.map(({ node, kind }) => ({ node, kind }))

function afterPointer(
  before: Narration,
  event: EventOf<'successors-changed' | 'predecessor-changed'>,
  world: World
): Folded {
  const change = pointerChangeOf(event)
  if (change === null || columnOf(before, event.node) === undefined) return [before]
  const isSame = ({ node, kind }: PointerChange): boolean => node === change.node && kind === change.kind
  const narration = framed(before, world)
  const changes = [...withoutReplaced(narration.changes.filter((one) => !isSame(one))), change]
  const pointer = narration.pointers.find(isSame)
  const next = { ...narration, changes }
  if (pointer === undefined) return [event.cause === 'join' ? next : narration]
  const { node, target: peer, isStale, ideal } = pointer
  if (ideal === node && isStale) return [next]
  if (event.type === 'predecessor-changed') return isStale ? [next] : [next, { kind: 'predecessor', node, peer }]
  if (
    event.cause !== 'dead' ||
    change.replaced === node ||
    (world.ring.has(peer) && between(node, peer, change.replaced))
  )
    return isStale && event.cause !== 'stabilize'
      ? [next]
      : [next, { kind: isStale ? 'closer' : 'successor', node, peer }]
  const isRefused = narration.refusals.some((one) => one.node === node && one.peer === change.replaced)
  // A node that passes over several successors keeps its first list on show.
  const earlier =
    narration.beat.node === node && narration.beat.list?.includes(peer) === true ? narration.beat.list : undefined
  const count = narration.beat.node === node ? (narration.beat.count ?? 0) : 0
  const kind = isRefused ? 'refused' : isStale ? 'skipping' : 'gave-up'
  // Padding has almost the id of the entry before it, so a caption would give it that node's label.
  const ends = {
    ...(world.ring.has(peer) && { peer }),
    ...(world.ring.has(change.replaced) && { dropped: change.replaced })
  }
  return [next, { kind, node, ...ends, list: earlier ?? listOf(event.before, world), count }]
}

/** A successor list without its padding, which names no nodes. */
export const listOf = (successors: readonly Id[], { ring }: World): Id[] => successors.filter((id) => ring.has(id))

/** Counts the timeouts of a node that the caption says is waiting. */
function afterCall(narration: Narration, { from, to, error }: EventOf<'rpc'>): Folded {
  const { beat } = narration
  if (error !== 'timeout' || beat.node !== from) return [narration]
  if (beat.kind === 'skipping') return [narration, { ...beat, count: (beat.count ?? 0) + 1 }]
  const isAwaited = beat.kind === 'unanswered' || (beat.kind === 'timeout' && beat.method === undefined)
  return isAwaited && beat.peer === to
    ? [narration, { kind: 'timeout', node: from, peer: to, count: (beat.count ?? 0) + 1 }]
    : [narration]
}

/** Records have arrived at a node. The push is over once that node has every key. */
function afterCopy(before: Narration, node: Id, world: World): Folded {
  const narration = framed(before, world)
  if (narration.push?.to !== node || !narration.survivors.includes(node)) return [narration]
  const { spares, hasOldCopy, subject, changes } = narration
  const next = {
    ...narration,
    ...(spares && { spares: spares.filter((id) => id !== node) }),
    hasOldCopy: hasOldCopy && node !== subject
  }
  return [
    { ...next, push: null, changes: withoutReplaced(changes) },
    { kind: 'copied', node }
  ]
}

function afterView(narration: Narration, { node, members, lossy }: EventOf<'view-changed'>, world: World): Folded {
  const isLossy = narration.isLossy || lossy
  // A member that stays had voted before it stopped.
  const dead = narration.members.filter((id) => !isLive(world.ring.get(id)) && !members.includes(id))
  // With one copy there is no vote to waive.
  const isWaived = narration.servingSide === null && narration.members.length > 1 && dead.length > 0
  const isNewOwner = node !== narration.members[0] || isWaived || (lossy && !narration.isLossy)
  const push = members.includes(narration.push?.to ?? '') ? null : narration.push
  const changes = withoutReplaced(narration.changes)
  const vote = isWaived ? { waived: dead } : isNewOwner && narration.waived !== undefined ? { waived: [] } : {}
  // An owner that gets its range back is a new owner, compared with the view that it replaces.
  const hasReturned = node !== narration.members[0] && node === narration.firstMembers[0]
  const firstMembers = hasReturned ? narration.members : narration.firstMembers
  const next = framed({ ...narration, ...vote, firstMembers, members, holders: members, isLossy, push, changes }, world)
  return isNewOwner ? [next, { kind: 'owner', node }] : [next]
}
