/** Keeps the narration of the latest action up to date with the lab's batches. Pure. */
import equal from 'fast-deep-equal'
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import type { Beat, Narration } from '../../../shared/model/schemas/narration'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { Recorded } from '../../../shared/model/events'
import { type Id, inArc } from '../../../shared/ring/ids'
import type { KeyListing } from '../../../shared/narration/placement'
import { beginNarration, narrationAfter } from '../../../shared/narration/fold'
import { actorOf, columnOf, framed, nodesFrom, type World } from '../../../shared/narration/frame'
import { actionOf, isAtRest, isLive, ringStateOf, type Sides } from '../../../shared/narration/ring-state'
import { cutTopic, nodeTopic, rangeOf, type Topic } from '../../../shared/narration/topic'
import { worldAfter } from '../../../shared/walkthrough/replay'
import { afterDeparture, afterDrop, afterTimeout, type Calls, NO_CALLS, type Tracked } from './calls'
import type { Facts } from './facts'
import { placementAt, type History, historyAfter, narrationOfLoss, withOverlap, withTotals } from './history'
import type { KeyQuery } from './list-keys'
import { isActionOn } from '../../../shared/model/user-actions'

/** The narration at one beat. Beats are numbered, since two of them can be equal. */
export interface Moment {
  readonly narration: Narration
  readonly number: number
}

export interface Narrator {
  /** The ring as of the last event. The model is a whole batch ahead, and has forgotten a crashed node's views. */
  readonly world: World
  /** The last event, and those of the last two batches. */
  readonly seq: number
  readonly recent: readonly Recorded[]
  /** When the narrator began, when it got the last batch, and whether the ring was at rest then. */
  readonly sinceMs: number
  readonly lastBatchAtMs: number
  readonly wasAtRest: boolean
  /** A student's program has messages of its own, which the window narrates, and does not report its keys. */
  readonly isProgram: boolean
  readonly bits: number
  readonly narration: Narration | null
  readonly calls: Calls
  /** What has happened since the ring was last at rest. Null while it is. */
  readonly history: History | null
  /** Whether the user has acted since the narration began. If not, a further change is part of the same action. */
  readonly hasUserActed: boolean
  readonly beatNumber: number
  /** The latest query, and whether the narration still waits for its answer. */
  readonly query: KeyQuery | null
  readonly isListing: boolean
  /** The beats that the director has not seen yet. `isFirst`: the beat begins a narration. */
  readonly unseen: readonly (Moment & Pick<Narrator, 'world' | 'seq'> & { readonly isFirst: boolean })[]
}

/** A ring that never comes to rest has its history dropped at this length, once the narration is over. */
const MAX_HISTORY = 5000

/** A node loses its keys after the event of its crash, but a coarse clock can give both the same time. */
const justBefore = (atMs: number): number => atMs - 0.001

const isUnderway = (narrator: Narrator): boolean => narrator.narration !== null && !isOver(narrator)

export const isOver = ({ narration }: Narrator): boolean =>
  narration?.beat.kind === 'done' || narration?.beat.kind === 'stuck'

/** The narration and its calls, while it follows the messages in flight; otherwise null. */
export function following(narrator: Narrator): Tracked | null {
  const { narration, calls, isProgram } = narrator
  return narration === null || isOver(narrator) || isProgram ? null : { narration, calls }
}

const worldOf = (facts: Facts): World =>
  ringStateOf({ ...facts, atMs: facts.nowMs, followed: facts.settings.program === true ? [] : [...facts.followed] })

/** Slow motion may begin half-way through a repair, as when the user pauses the ring. The narrator then picks it up. */
export function newNarrator(facts: Facts): Narrator {
  const world = worldOf(facts)
  const narrator: Narrator = {
    world,
    seq: 0,
    recent: [],
    sinceMs: facts.nowMs,
    lastBatchAtMs: facts.nowMs,
    wasAtRest: isAtRest(facts),
    isProgram: facts.settings.program === true,
    bits: facts.settings.bits,
    narration: null,
    calls: NO_CALLS,
    history: null,
    hasUserActed: false,
    beatNumber: 0,
    query: null,
    isListing: false,
    unseen: []
  }
  const first = facts.nodes.find(isLive)
  const [node] = (first === undefined ? [] : nodesFrom(first.id, world, []))
    .filter(({ state }) => state !== 'running' && state !== 'left' && state !== 'failed')
    .sort((a, b) => b.sinceMs - a.sinceMs)
  if (node === undefined || !facts.nodes.some((other) => isLive(other) && other.id !== node.id)) return narrator
  const kind = actionOf({ before: null, after: node.state }) ?? 'join'
  const history = { actor: node.id, world, atMs: facts.nowMs, earlier: [], sides: null, events: [], losses: [] }
  return opened({ ...narrator, history }, beginNarration(nodeTopic(kind, node.id, followedIds(narrator), world), world))
}

const followedIds = ({ world }: Narrator): Id[] => world.followed.map(({ id }) => id)

export function afterBatch(before: Narrator, batch: Batch, facts: Facts): Narrator {
  const { events, flights, followed, droppedPulses, atMs } = batch
  const recent = [...before.recent.filter((one) => one.atMs >= justBefore(before.lastBatchAtMs)), ...events]
  const changes = { ...(followed && !before.isProgram && { followed }), ...(droppedPulses > 0 && { hasGaps: true }) }
  const folded = events.reduce(afterEvent, { ...before, recent, world: { ...before.world, ...changes } })
  const wasAtRest = isAtRest(facts)
  const isPast = (wasAtRest || (folded.history?.events.length ?? 0) > MAX_HISTORY) && !isUnderway(folded)
  const { views, hasGaps = false, placement } = folded.world
  // A node that is cut off or hangs may report a view that has been replaced, so only the events tell.
  const keepsViews = !isPast || facts.health.sides !== undefined || facts.nodes.some(({ state }) => state === 'hung')
  const world = { ...worldOf(facts), atMs, placement, ...(keepsViews && { views, hasGaps }) }
  const narrator = showingLoss({ ...folded, world, lastBatchAtMs: atMs, wasAtRest, ...(isPast && { history: null }) })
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
  const { narration, query, history, unseen } = narrator
  if (query?.number !== number) return narrator
  if (keys === null || narration === null || history === null) return { ...narrator, isListing: false }
  const listed = ({ world, seq }: Pick<Narrator, 'world' | 'seq'>): World => ({
    ...world,
    placement: placementAt(history, keys, world, seq)
  })
  const moments = unseen.map((moment) => ({ ...moment, narration: framed(moment.narration, listed(moment)) }))
  const world = listed(narrator)
  return showingLoss({ ...narrator, world, narration: framed(narration, world), unseen: moments, isListing: false })
}

/** If the action has lost the keys of another range, the narration turns to that range. */
function showingLoss(narrator: Narrator): Narrator {
  const { narration, history, isListing, bits } = narrator
  if (narration === null || narration.keys === null || history === null || isListing || isOver(narrator))
    return narrator
  const lost = narrationOfLoss(narration, history, narrator.world, bits)
  return lost === null ? narrator : opened({ ...narrator, history: { ...history, losses: [] } }, lost)
}

/** Moves on to a beat that no single event marks. */
export function movedTo(narrator: Narrator, beat: Beat): Narrator {
  const { narration, calls } = narrator
  return narration === null ? narrator : advanced(narrator, { narration, calls, beat })
}

function afterEvent(before: Narrator, event: Recorded): Narrator {
  const world = worldAfter(before.world, event)
  const history = before.history && historyAfter(before.history, event)
  const isAction = event.type === 'user' && !isActionOn(event, 'clock', 'flight')
  const narrator = { ...before, world, seq: event.seq, history, hasUserActed: before.hasUserActed || isAction }
  const topic = topicOf(event, before.world.sides, narrator)
  if (topic !== undefined && !continues(narrator, topic)) return begun(narrator, topic, event, before.world.sides)
  if (narrator.narration === null) return narrator
  // The result stays on show until the user does something else.
  if (isOver(narrator) && isAction) return { ...narrator, narration: null, world: { ...world, placement: undefined } }
  const narration =
    topic === undefined || history === null ? narrator.narration : withOverlap(narrator.narration, history)
  const [folded, ownBeat] = narrationAfter(narration, event, world)
  // The first caption counts the action's nodes and losses, so it begins again with each.
  const isCounted = topic?.kind === 'crash' || topic?.kind === 'hang' || event.type === 'keys-lost'
  const beat = ownBeat ?? (isCounted && folded.beat.kind === 'began' ? folded.beat : undefined)
  const next = advanced(narrator, afterTimeout({ narration: folded, calls: narrator.calls, beat }, event))
  // The hold at a new owner shows the votes that chose it.
  const hasNewView = folded.members !== narration.members
  return hasNewView ? { ...next, narration: { ...(next.narration as Narration), votes: null } } : next
}

/** The action that an event begins, if any. `sides` are those before the event. */
function topicOf(event: Recorded, sides: Sides, narrator: Narrator): Topic | undefined {
  const { world } = narrator
  const kind = event.type === 'node-state' ? actionOf(event) : null
  if (kind !== null && 'node' in event) return nodeTopic(kind, event.node, followedIds(narrator), world)
  if (event.type !== 'health-changed') return undefined
  if (world.sides.length > sides.length) return cutTopic('partition', world.sides, followedIds(narrator), world)
  const hasHealed = sides.length > 0 && world.sides.length === 0 && !event.isStillCut
  return hasHealed ? cutTopic('heal', sides, followedIds(narrator), world) : undefined
}

function advanced(narrator: Narrator, { narration, calls, beat }: Tracked): Narrator {
  if (beat === undefined || isOver(narrator) || !mayReplace(narration, beat)) return { ...narrator, narration, calls }
  // The caption moves on, so the reply to the drawn call is no longer wanted.
  return withBeat({ ...narrator, calls: { ...calls, awaited: null } }, { ...narration, beat, drawn: [] }, false)
}

function withBeat(narrator: Narrator, narration: Narration, isFirst: boolean): Narrator {
  const number = narrator.beatNumber + 1
  const { world, seq, unseen, history } = narrator
  const shown = framed(narration, world)
  const moment = {
    narration: history === null ? shown : withTotals(shown, history, world),
    number,
    world,
    seq,
    isFirst
  }
  return { ...narrator, narration: moment.narration, beatNumber: number, unseen: [...(isFirst ? [] : unseen), moment] }
}

/** Begins the narration of the action `event`. `sides` are those before it. */
function begun(before: Narrator, topic: Topic, event: Recorded, sides: Sides): Narrator {
  const world = { ...before.world, placement: undefined }
  const atMs = Math.max(before.sinceMs, Math.min(before.lastBatchAtMs, justBefore(event.atMs)))
  const earlier = before.recent.filter((one) => one.atMs >= atMs && one.seq < event.seq)
  const first = { actor: topic.actor, world, atMs, earlier, sides: before.wasAtRest ? sides : null, events: [event] }
  const losses = before.hasUserActed ? [] : (before.history?.losses ?? [])
  return opened({ ...before, history: { ...(before.history ?? first), losses } }, beginNarration(topic, world))
}

/** Replaces the narration, and asks for its keys as of the history's start. */
function opened(before: Narrator & { history: History }, narration: Narration): Narrator {
  const { history, query, isProgram } = before
  const world = { ...before.world, placement: undefined }
  const narrator = withBeat(
    { ...before, world, calls: NO_CALLS, hasUserActed: false },
    withOverlap(narration, history),
    true
  )
  const range = rangeOf({ subject: narration.subject, actor: actorOf(narration) }, world)
  const next = { number: (query?.number ?? 0) + 1, ...range, atMs: history.atMs, followed: world.followed }
  return isProgram ? narrator : { ...narrator, query: next, isListing: true }
}

/** Whether an action is part of the running narration. A join splits a range, and so has its own. */
function continues(narrator: Narrator, { kind, actor, subject }: Topic): boolean {
  const { narration } = narrator
  if (narration === null || isOver(narrator) || !narration.nodes.some(isLive)) return false
  if (kind === 'partition' || kind === 'heal') return false
  const isFollowed = (start: Id, end: Id): boolean => followedIds(narrator).some((id) => inArc(start, id, end))
  const hasFollowedKey = isFollowed(narration.start, narration.subject)
  const before = nodesFrom(subject, narrator.world, []).at(-1)?.id ?? subject
  if (!hasFollowedKey && isFollowed(before, subject)) return false
  // One action can stop many nodes, such as those of a machine.
  if (columnOf(narration, actor) === undefined) return hasFollowedKey && !narrator.hasUserActed && kind !== 'join'
  // If the node acts again, its count must include the ranges that it has gained meanwhile.
  const { whole } = actor === actorOf(narration) ? rangeOf({ subject: narration.subject, actor }, narrator.world) : {}
  if (whole !== undefined && !equal(whole, narrator.query?.whole)) return false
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
