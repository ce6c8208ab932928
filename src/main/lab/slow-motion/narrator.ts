/** Keeps the narration of the latest action up to date with the lab's batches. Pure. */
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import type { Beat, Narration } from '../../../shared/model/schemas/narration'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { Recorded } from '../../../shared/model/events'
import { type Id, inArc } from '../../../shared/ring/ids'
import type { FollowedKey } from '../../../shared/model/types'
import { actionOf, beginNarration, narrationAfter } from '../../../shared/narration/fold'
import { columnOf, framed, isLive, nodesFrom, type World } from '../../../shared/narration/frame'
import type { KeyListing } from '../../../shared/narration/keys'
import { cutTopic, nodeTopic, type Topic } from '../../../shared/narration/topic'
import { replayed } from '../../../shared/walkthrough/replay'
import { afterArrival, afterDeparture, afterDrop, afterTimeout, type Calls, NO_CALLS, type Tracked } from './calls'
import type { Facts } from './facts'
import { type History, historyAfter, newHistory, narrationOfLoss } from './history'
import { afterKeyEvent, type KeyQuery, type Named, NOTHING_NAMED, withListing } from './named-keys'

/** The narration at one beat. Beats are numbered, since two of them can be equal. */
export interface Moment {
  readonly narration: Narration
  readonly number: number
}

export interface Narrator {
  /** The ring as of the last event. The model is a whole batch ahead, and has forgotten a crashed node's views. */
  readonly world: World
  readonly lastBatchAtMs: number
  /** A student's program has messages of its own, which the window narrates, and does not report its keys. */
  readonly isProgram: boolean
  readonly bits: number
  readonly followed: readonly FollowedKey[]
  readonly narration: Narration | null
  readonly calls: Calls
  readonly named: Named
  /** What has happened since the ring was last at rest. Null before the first action. */
  readonly history: History | null
  /** Whether the user has acted since the narration began. If not, a further change is part of the same action. */
  readonly hasUserActed: boolean
  readonly beatNumber: number
  /** The latest query, and whether the narration still waits for its answer. */
  readonly query: KeyQuery | null
  readonly isListing: boolean
  /** The beats that the director has not seen yet. `isFirst`: the beat begins a narration. */
  readonly unseen: readonly (Moment & { readonly isFirst: boolean })[]
}

/** A crashing node loses its keys just before its event is stamped. */
const CRASH_LEAD_MS = 5

export const isOver = ({ narration }: Narrator): boolean =>
  narration?.beat.kind === 'done' || narration?.beat.kind === 'stuck'

/** The narration and its calls, while it follows the messages in flight; otherwise null. */
export function following(narrator: Narrator): Tracked | null {
  const { narration, calls, isProgram } = narrator
  return narration === null || isOver(narrator) || isProgram ? null : { narration, calls }
}

const worldOf = ({ nodes, health, settings }: Facts): World => ({
  ring: new Map(nodes.map((node) => [node.id, node])),
  sides: health.sides?.map((side) => side.nodes) ?? [],
  replicas: settings.replicas ?? 1
})

/** Slow motion may begin half-way through a repair, as when the user pauses the ring. The narrator then picks it up. */
export function newNarrator(facts: Facts): Narrator {
  const world = worldOf(facts)
  const isProgram = facts.settings.program === true
  const narrator: Narrator = {
    world,
    lastBatchAtMs: facts.nowMs,
    isProgram,
    bits: facts.settings.bits,
    followed: isProgram ? [] : facts.followed,
    narration: null,
    calls: NO_CALLS,
    named: NOTHING_NAMED,
    history: null,
    hasUserActed: false,
    beatNumber: 0,
    query: null,
    isListing: false,
    unseen: []
  }
  const first = facts.nodes.find(isLive)
  const starting = facts.nodes.filter(({ state }) => state === 'starting').map(({ id }) => id)
  const [node] = (first === undefined ? [] : nodesFrom(first.id, world, starting))
    .filter(({ state }) => state !== 'running' && state !== 'left' && state !== 'failed')
    .sort((a, b) => b.sinceMs - a.sinceMs)
  if (node === undefined || !facts.nodes.some((other) => isLive(other) && other.id !== node.id)) return narrator
  const kind = actionOf({ before: null, after: node.state }) ?? 'join'
  return begun(narrator, nodeTopic(kind, node.id, followedIds(narrator), world), node.sinceMs - CRASH_LEAD_MS)
}

const followedIds = ({ followed }: Narrator): Id[] => followed.map(({ id }) => id)

export function afterBatch(before: Narrator, { events, flights, followed, atMs }: Batch, facts: Facts): Narrator {
  const folded = events.reduce(afterEvent, followed === undefined ? before : withFollowed(before, followed))
  const narrator = showingLoss({ ...folded, world: worldOf(facts), lastBatchAtMs: atMs })
  if (narrator.narration === null) return narrator
  // A message that left and arrived within one batch was never seen.
  const inFlight = (narration: Narration): Narration => ({
    ...narration,
    drawn: narration.drawn.filter((flight) => flights?.gone.includes(flight) !== true)
  })
  const afterFlight = (last: Narrator, flight: FlightView): Narrator => {
    const tracked = following(last)
    if (tracked === null) return last
    const departed = afterDeparture(tracked, flight)
    if (departed === tracked) return last
    const { narration, calls, beat } = departed
    const next = { ...last, narration: inFlight(framed({ ...narration, ...(beat && { beat }) }, last.world)), calls }
    return beat === undefined ? next : { ...next, beatNumber: last.beatNumber + 1 }
  }
  const current: Narrator = { ...narrator, narration: inFlight(framed(narrator.narration, narrator.world)) }
  return (flights?.added ?? []).reduce(afterFlight, current)
}

/** The user has dropped a message. */
export function afterUserDrop(narrator: Narrator, flight: FlightView): Narrator {
  const { narration, calls } = narrator
  return narration === null || isOver(narrator) ? narrator : advanced(narrator, afterDrop({ narration, calls }, flight))
}

/** The answer to a query has arrived. `keys` is null if it failed: a narration without keys is better than none. */
export function afterListing(narrator: Narrator, number: number, keys: KeyListing | null): Narrator {
  const { narration, named, query, world } = narrator
  if (query?.number !== number) return narrator
  const listed = keys === null || narration === null ? {} : withListing({ narration, named }, query, keys, world)
  return showingLoss({ ...narrator, ...listed, isListing: false })
}

/** A key that the user takes up during a narration is named from then on. */
function withFollowed(before: Narrator, followed: readonly FollowedKey[]): Narrator {
  if (before.isProgram) return before
  const narrator = { ...before, followed }
  return narrator.narration === null || narrator.query === null ? narrator : listing(narrator, narrator.query)
}

function listing(narrator: Narrator, { start, end, atMs }: Pick<KeyQuery, 'start' | 'end' | 'atMs'>): Narrator {
  const query = { number: (narrator.query?.number ?? 0) + 1, start, end, atMs, followed: narrator.followed }
  return narrator.isProgram ? narrator : { ...narrator, query, isListing: true }
}

/** If the action has lost the keys of another range, the narration turns to that range. */
function showingLoss(narrator: Narrator): Narrator {
  const { narration, history, isListing, bits } = narrator
  if (narration === null || narration.keys === null || history === null || isListing) return narrator
  const lost = narrationOfLoss(narration, history, followedIds(narrator), bits)
  return lost === null ? narrator : opened(narrator, framed(lost, narrator.world), history.atMs)
}

/** Moves on to a beat that no single event marks. */
export function movedTo(narrator: Narrator, beat: Beat): Narrator {
  const { narration, calls } = narrator
  return narration === null ? narrator : advanced(narrator, { narration, calls, beat })
}

function afterEvent(before: Narrator, event: Recorded): Narrator {
  const beforeMs = Math.min(before.lastBatchAtMs, event.atMs - CRASH_LEAD_MS)
  if (event.type === 'health-changed') return afterSides(before, event.sides ?? [], beforeMs)
  const world = { ...before.world, ring: replayed(before.world.ring, [event]) }
  const history = before.history === null || isOver(before) ? before.history : historyAfter(before.history, event)
  const isAction = event.type === 'user' && !event.action.startsWith('clock.')
  const narrator = { ...before, world, history, hasUserActed: before.hasUserActed || isAction }
  const kind = event.type === 'node-state' ? actionOf(event) : null
  const topic = kind !== null && 'node' in event ? nodeTopic(kind, event.node, followedIds(narrator), world) : null
  if (topic !== null && !continues(narrator, topic)) return begun(narrator, topic, beforeMs)
  if (narrator.narration === null) return narrator
  // The result stays on show until the user does something else.
  if (isOver(narrator) && isAction) return { ...narrator, narration: null }
  const { narration, named } = afterKeyEvent({ narration: narrator.narration, named: narrator.named }, event)
  const [folded, beat] = narrationAfter(narration, event, world)
  const tracked = afterArrival({ narration: folded, calls: narrator.calls, beat }, event)
  const next = advanced({ ...narrator, named }, afterTimeout(tracked, event))
  // The hold at a new owner shows the votes that chose it.
  const hasNewView = folded.members !== narration.members
  return hasNewView ? { ...next, narration: { ...(next.narration as Narration), votes: null } } : next
}

function afterSides(before: Narrator, sides: World['sides'], beforeMs: number): Narrator {
  const narrator = { ...before, world: { ...before.world, sides } }
  if (sides.length === before.world.sides.length) return narrator
  // A side also vanishes when its last node stops, which has a narration of its own.
  const [kind, cut] =
    sides.length > before.world.sides.length ? (['partition', sides] as const) : (['heal', before.world.sides] as const)
  const topic = cutTopic(kind, cut, followedIds(narrator), narrator.world)
  return topic === undefined ? narrator : begun(narrator, topic, beforeMs)
}

function advanced(narrator: Narrator, { narration, calls, beat }: Tracked): Narrator {
  if (beat === undefined || isOver(narrator) || !mayReplace(narration, beat)) return { ...narrator, narration, calls }
  // The caption moves on, so the reply to the drawn call is no longer wanted.
  return withBeat({ ...narrator, calls: { ...calls, awaited: null } }, { ...narration, beat, drawn: [] }, false)
}

function withBeat(narrator: Narrator, narration: Narration, isFirst: boolean): Narrator {
  const number = narrator.beatNumber + 1
  return { ...narrator, narration, beatNumber: number, unseen: [...narrator.unseen, { narration, number, isFirst }] }
}

function begun(before: Narrator, topic: Topic, atMs: number): Narrator {
  const { history, narration, world } = before
  const isUnderway = history !== null && narration !== null && !isOver(before)
  const narrator = { ...before, history: isUnderway ? { ...history, losses: [] } : newHistory(topic, world, atMs) }
  return opened(narrator, beginNarration(topic, world), atMs)
}

/** Replaces the narration, and asks for its keys as of `atMs`. */
function opened(before: Narrator, narration: Narration, atMs: number): Narrator {
  const narrator = withBeat({ ...before, calls: NO_CALLS, named: NOTHING_NAMED, hasUserActed: false }, narration, true)
  return listing(narrator, { start: narration.start, end: narration.subject, atMs })
}

/** Whether an action is part of the running narration. A join splits a range, and so has its own. */
function continues(narrator: Narrator, { kind, actor, subject }: Topic): boolean {
  const { narration } = narrator
  if (narration === null || isOver(narrator) || !narration.nodes.some(isLive)) return false
  const isFollowed = (start: Id, end: Id): boolean => followedIds(narrator).some((id) => inArc(start, id, end))
  const hasFollowedKey = isFollowed(narration.start, narration.subject)
  const before = nodesFrom(subject, narrator.world, []).at(-1)?.id ?? subject
  if (!hasFollowedKey && isFollowed(before, subject)) return false
  // One action can stop many nodes, such as those of a machine.
  if (columnOf(narration, actor) === undefined) return hasFollowedKey && !narrator.hasUserActed && kind !== 'join'
  return kind !== 'join' || actor !== narration.subject
}

/** Whether a new beat may take the caption from the narration's. */
function mayReplace({ beat: shown, push, drawn }: Narration, beat: Beat): boolean {
  if (beat.kind === 'began' || beat.kind === 'dropped') return true
  // Keys in flight are not stopped half-way.
  if (push !== null && drawn.length > 0) return false
  if (beat.kind !== 'skipping' && beat.kind !== 'closer') return true
  // A node takes many such steps, which would make the caption flicker between it and the others.
  const isWaiting = shown.kind === 'voting' || shown.kind === 'unanswered' || shown.kind === 'timeout'
  return shown.node === beat.node ? shown.kind !== 'voting' && shown.kind !== 'owner' : drawn.length === 0 && !isWaiting
}
