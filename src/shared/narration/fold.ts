/** Folds events into the narration of an action. Slow motion and the replay both use it. Pure. */
import type { Beat, PointerChange, Narration } from '../api/narration'
import type { Recorded } from '../events'
import { clockwiseFrom, type Id, inArc, isDecimal, keyLabel } from '../ids'
import { keyText } from '../key-text'
import type { NodeView } from '../model'
import { columnOf, columnsAround, framed, isLive, nodesFrom, sideOf, type Sides, type World } from './frame'

type EventOf<T extends Recorded['type']> = Extract<Recorded, { type: T }>

/** The number of keys in a range, and the first few. */
export interface KeyListing {
  readonly total: number
  readonly rows: readonly { readonly key: string; readonly id: Id; readonly holders: readonly Id[] }[]
}

/** The number of keys that a narration names. */
export const NAMED_KEYS = 3

/** The action that a change of a node's state begins; null if it only continues one. */
export function actionOf({ before, after }: Pick<EventOf<'node-state'>, 'before' | 'after'>): Narration['kind'] | null {
  const kinds = { starting: 'join', leaving: 'leave', crashed: 'crash', hung: 'hang' } as const
  if (after in kinds) return kinds[after as keyof typeof kinds]
  return before === 'hung' && isLive({ state: after }) ? 'resume' : null
}

/** The last node before a cut, on the smallest side. Its range has replicas on both sides of the cut. */
export function nodeBeforeCut(sides: Sides, world: Pick<World, 'ring'>): Id | undefined {
  const smallest = sides.at(-1) ?? []
  const live = nodesFrom(smallest[0] ?? '', world, []).filter(isLive)
  const isLast = ({ id }: NodeView, i: number): boolean =>
    smallest.includes(id) && sideOf(sides, live[(i + 1) % live.length]?.id ?? id) !== sideOf(sides, id)
  return live.find(isLast)?.id
}

/** The narration at its first moment. `world` must still have the views of a subject that has just stopped. */
export function beginNarration(kind: Narration['kind'], subject: Id, world: World): Narration {
  const members = membersAt(subject, world)
  // A node that returns has kept its copy, even if the others have replaced it.
  const hasOldCopy = (kind === 'resume' || kind === 'heal') && !members.includes(subject)
  const holders = hasOldCopy ? [...members, subject] : members
  const narration: Narration = {
    kind,
    start: nodesFrom(subject, world, []).at(-1)?.id ?? subject,
    subject,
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
    beat: { kind: 'began', node: subject }
  }
  return framed(narration, world, columnsAround(subject, world, members))
}

/** The newest replica set of the position `id`. Without replication, a node reports only the range that it serves. */
function membersAt(id: Id, { ring }: World): Id[] {
  const nodes = [...ring.values()]
  const [view] = nodes
    .flatMap(({ views = [] }) => views)
    .filter(({ start, end }) => inArc(start, id, end))
    .sort((a, b) => b.epoch - a.epoch)
  if (view !== undefined) return view.members.map((member) => member.id)
  const servers = nodes.filter((node) => node.servedFrom !== null && inArc(node.servedFrom, id, node.id))
  return servers.slice(0, 1).map((node) => node.id)
}

/** Adds the first keys of the range, as listed just before the action. */
export function withKeys(narration: Narration, { total, rows }: KeyListing, world: World): Narration {
  const keys = { total, sample: rows.slice(0, NAMED_KEYS).map(keyName) }
  if (narration.firstMembers.length > 0) return { ...narration, keys }
  // The owner had stopped before the narration began, and no other node reports its replica set.
  const holders = [...(rows[0]?.holders ?? [])].sort(clockwiseFrom(narration.start))
  const members = narration.members.length > 0 ? narration.members : holders
  return framed(
    { ...narration, keys, firstMembers: holders, members, holders: holders.reduce(including, narration.holders) },
    world
  )
}

/** The name of a key on its chip and in captions. On a small ring that is its id, as in the Chord paper. */
export const keyName = ({ key, id }: { key: string; id: Id }): string => (isDecimal(id) ? keyLabel(id) : keyText(key))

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
      return narration.holders.includes(event.node)
        ? [{ ...narration, lostWrites: narration.lostWrites + event.keys }]
        : [narration]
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
  const retained = narration.nodes.map(({ id }) => id)
  return [framed(next, world, columnsAround(narration.subject, world, retained)), { kind: 'began', node }]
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
  return [next, { kind, node, peer, dropped: change.replaced, list: earlier ?? listOf(event.before, world), count }]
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
  const isNewOwner = node !== narration.members[0] || (lossy && !narration.isLossy)
  const push = holders.includes(narration.push?.to ?? '') ? null : narration.push
  const changes = withoutReplaced(narration.changes)
  const next = framed({ ...narration, members, holders, isLossy, push, changes }, world)
  return isNewOwner ? [next, { kind: 'owner', node }] : [next]
}
