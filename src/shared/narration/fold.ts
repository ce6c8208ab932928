/** Folds events into the narration of an action. Slow motion and the replay both use it. Pure. */
import type { Beat, PointerChange, Narration } from '../model/schemas/narration'
import type { Recorded } from '../model/events'
import { type Id, inArc } from '../ring/ids'
import { columnOf, framed, isLive, nodesFrom, type World } from './frame'
import { membersAt, type Topic } from './topic'

type EventOf<T extends Recorded['type']> = Extract<Recorded, { type: T }>

/** The action that a change of a node's state begins; null if it only continues one. */
export function actionOf({ before, after }: Pick<EventOf<'node-state'>, 'before' | 'after'>): Narration['kind'] | null {
  const kinds = { starting: 'join', leaving: 'leave', crashed: 'crash', hung: 'hang' } as const
  if (after in kinds) return kinds[after as keyof typeof kinds]
  return before === 'hung' && isLive({ state: after }) ? 'resume' : null
}

/** The narration at its first moment. `world` must still have the views of a subject that has just stopped. */
export function beginNarration({ kind, subject, actor }: Topic, world: World): Narration {
  const members = membersAt(subject, world)
  // A node that returns has kept its copy, even if the others have replaced it.
  const hasOldCopy = (kind === 'resume' || kind === 'heal') && !members.includes(subject)
  const holders = hasOldCopy ? [...members, subject] : members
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
    holders,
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
    case 'peer-dead':
      return event.evidence === 'refused' && columnOf(narration, event.node) !== undefined
        ? [{ ...narration, refusals: [...narration.refusals, { node: event.node, peer: event.peer }] }]
        : [narration]
    case 'successors-changed':
    case 'predecessor-changed':
      return afterPointer(narration, event, world)
    case 'rpc':
      return afterCall(narration, event)
    case 'record-written': {
      const isArrival = event.cause === 'restore' || (narration.push?.to === event.node && narration.push.isWhole)
      return isArrival && inArc(narration.start, event.keyId, narration.subject)
        ? afterCopy(narration, event.node, world)
        : [narration]
    }
    case 'record-dropped':
      return event.cause === 'handed-off' && inArc(narration.start, event.keyId, narration.subject)
        ? [afterDrop(narration, event.node, world)]
        : [narration]
    case 'transfer':
      if (!covers(narration, event) || !narration.holders.includes(event.from)) return [narration]
      if (event.phase === 'failed' && narration.push?.to === event.to) return [{ ...narration, push: null }]
      return event.phase === 'committed' ? afterCopy(narration, event.to, world) : [narration]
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
  // A second action among the same nodes continues the narration. A node that restarts has lost its memory.
  const without = (ids: Id[]): Id[] => (after === 'starting' ? ids.filter((id) => id !== node) : ids)
  const push = narration.push?.from === node || narration.push?.to === node ? null : narration.push
  const next = { ...narration, holders: without(narration.holders), push, votes: null }
  return [framed(next, world), { kind: 'began', node }]
}

/** A key that only a hung node has is out of reach, not lost. */
function afterLoss(narration: Narration, { type, node, cause, keys }: EventOf<'keys-lost' | 'keys-found'>): Narration {
  const isLoss = type === 'keys-lost'
  const lostWrites = narration.lostWrites + (isLoss && narration.holders.includes(node) ? keys : 0)
  if (cause === 'hung') return { ...narration, lostWrites }
  return { ...narration, lostWrites, lostKeys: Math.max(0, (narration.lostKeys ?? 0) + (isLoss ? keys : -keys)) }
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
  if (event.cause !== 'dead') return [next, { kind: isStale ? 'closer' : 'successor', node, peer }]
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

function afterCopy(narration: Narration, node: Id, world: World): Folded {
  const next = {
    ...narration,
    holders: including(narration.holders, node),
    ...(narration.spares && { spares: narration.spares.filter((id) => id !== node) }),
    hasOldCopy: narration.hasOldCopy && node !== narration.subject
  }
  if (narration.push?.to !== node) return [framed(next, world)]
  return [framed({ ...next, push: null, changes: withoutReplaced(narration.changes) }, world), { kind: 'copied', node }]
}

function afterDrop(narration: Narration, node: Id, world: World): Narration {
  if (narration.members.includes(node) || !narration.holders.includes(node)) return narration
  return framed({ ...narration, holders: narration.holders.filter((id) => id !== node) }, world)
}

function afterView(narration: Narration, { node, members, lossy }: EventOf<'view-changed'>, world: World): Folded {
  const isLossy = narration.isLossy || lossy
  // The vote itself brings every new member up to date, from the old members that are left.
  const hasKeys = !isLossy || members.some((id) => narration.survivors.includes(id))
  const holders = hasKeys ? members.reduce(including, narration.holders) : narration.holders
  const dead = narration.members.filter((id) => !isLive(world.ring.get(id)))
  // With one copy there is no vote to waive.
  const isWaived = narration.servingSide === null && narration.members.length > 1 && dead.length > 0
  const isNewOwner = node !== narration.members[0] || isWaived || (lossy && !narration.isLossy)
  const push = holders.includes(narration.push?.to ?? '') ? null : narration.push
  const changes = withoutReplaced(narration.changes)
  const vote = isWaived ? { waived: dead } : isNewOwner && narration.waived !== undefined ? { waived: [] } : {}
  const next = framed({ ...narration, ...vote, members, holders, isLossy, push, changes }, world)
  return isNewOwner ? [next, { kind: 'owner', node }] : [next]
}
