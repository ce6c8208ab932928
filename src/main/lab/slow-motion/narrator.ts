/** Keeps the narration of the latest action up to date with the lab's batches. Pure. */
import type { FlightView } from '../../../shared/api/slow-motion'
import type { Beat, Narration } from '../../../shared/api/narration'
import type { Batch } from '../../../shared/api/stream'
import type { Recorded } from '../../../shared/events'
import type { Id } from '../../../shared/ids'
import {
  actionOf,
  beginNarration,
  type KeyListing,
  nodeBeforeCut,
  narrationAfter,
  withKeys
} from '../../../shared/narration/fold'
import { columnOf, framed, isLive, nodesFrom, type World } from '../../../shared/narration/frame'
import { replayed } from '../../../shared/walkthrough/replay'
import { afterDeparture, afterDrop, afterTimeout, type Calls, NO_CALLS, type Tracked } from './calls'
import type { Facts } from './facts'

/** Asks for the first keys in (start, end] at a lab time. Queries are numbered, so that a late answer is ignored. */
export interface KeyQuery {
  readonly number: number
  readonly start: Id
  readonly end: Id
  readonly atMs: number
}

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
  readonly narration: Narration | null
  readonly calls: Calls
  readonly beatNumber: number
  /** Set while the narration waits for the names of its keys. */
  readonly query: KeyQuery | null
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
  const idle = { narration: null, calls: NO_CALLS, beatNumber: 0, query: null, unseen: [] }
  const narrator = { world, lastBatchAtMs: facts.nowMs, isProgram: facts.settings.program === true, ...idle }
  const [first] = facts.nodes
  const starting = facts.nodes.filter(({ state }) => state === 'starting').map(({ id }) => id)
  const [node] = (first === undefined ? [] : nodesFrom(first.id, world, starting))
    .filter(({ state }) => state !== 'running' && state !== 'left' && state !== 'failed')
    .sort((a, b) => b.sinceMs - a.sinceMs)
  if (node === undefined || !facts.nodes.some((other) => isLive(other) && other.id !== node.id)) return narrator
  const kind = actionOf({ before: null, after: node.state }) ?? 'join'
  return begun(narrator, kind, node.id, node.sinceMs - CRASH_LEAD_MS)
}

export function afterBatch(before: Narrator, { events, flights, atMs }: Batch, facts: Facts): Narrator {
  const narrator = { ...events.reduce(afterEvent, before), world: worldOf(facts), lastBatchAtMs: atMs }
  if (narrator.narration === null) return narrator
  // A message that left and arrived within one batch was never seen.
  const inFlight = (narration: Narration): Narration => ({
    ...narration,
    drawn: narration.drawn.filter((flight) => flights?.gone.includes(flight) !== true)
  })
  const afterFlight = (last: Narrator, flight: FlightView): Narrator => {
    const tracked = following(last)
    if (tracked === null) return last
    const { narration, calls, beat } = afterDeparture(tracked, flight)
    const next = { ...last, narration: inFlight(beat === undefined ? narration : { ...narration, beat }), calls }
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
  const { narration, query, world } = narrator
  if (query?.number !== number) return narrator
  const listed = keys === null || narration === null ? narration : withKeys(narration, keys, world)
  return { ...narrator, narration: listed, query: null }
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
  const narrator = { ...before, world }
  const { narration, calls } = narrator
  const action = event.type === 'node-state' ? actionOf(event) : null
  if (action !== null && 'node' in event)
    if (narration === null || isOver(narrator) || !continues(narration, event.node, action))
      return begun(narrator, action, event.node, beforeMs)
  if (narration === null) return narrator
  // The result stays on show until the user does something else.
  if (isOver(narrator) && event.type === 'user' && !event.action.startsWith('clock.'))
    return { ...narrator, narration: null }
  const [folded, beat] = narrationAfter(narration, event, world)
  const next = advanced(narrator, afterTimeout({ narration: folded, calls, beat }, event))
  // The hold at a new owner shows the votes that chose it.
  const hasNewView = next.narration !== null && folded.members !== narration.members
  return hasNewView ? { ...next, narration: { ...(next.narration as Narration), votes: null } } : next
}

function afterSides(before: Narrator, sides: World['sides'], beforeMs: number): Narrator {
  const narrator = { ...before, world: { ...before.world, sides } }
  if (sides.length === before.world.sides.length) return narrator
  const isCut = sides.length > before.world.sides.length
  // A side also vanishes when its last node stops, which has a narration of its own.
  const subject = nodeBeforeCut(isCut ? sides : before.world.sides, narrator.world)
  return subject === undefined ? narrator : begun(narrator, isCut ? 'partition' : 'heal', subject, beforeMs)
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

function begun(before: Narrator, kind: Narration['kind'], subject: Id, atMs: number): Narrator {
  const narration = beginNarration(kind, subject, before.world)
  const narrator = withBeat({ ...before, calls: NO_CALLS }, narration, true)
  const query = { number: narrator.beatNumber, start: narration.start, end: subject, atMs }
  return narrator.isProgram ? narrator : { ...narrator, query }
}

/** Whether an action at `node` is part of the narration. A join splits a range, and so has its own. */
function continues(narration: Narration, node: Id, action: Narration['kind']): boolean {
  const isNear = columnOf(narration, node) !== undefined && narration.nodes.some(isLive)
  return isNear && (action !== 'join' || node !== narration.subject)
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
