/**
 * Decides which moment of the narration the window shows, and how fast the clock runs: at the chosen speed under a drawn
 * message, not at all at a key moment, and fast otherwise. Pure.
 */
import type { Beat, Narration } from '../../../shared/model/schemas/narration'
import type { Id } from '../../../shared/ring/ids'
import { isSettled } from '../../../shared/model/settled'
import type { Brakes } from '../../../shared/model/slow-motion'
import {
  actorOf,
  areKeysLost,
  columnOf,
  nextHolders,
  servingOwner,
  stalePointers,
  type World
} from '../../../shared/narration/frame'
import { isRequestShown } from '../../../shared/narration/request'
import { membersAt } from '../../../shared/narration/ring-state'
import { cuesOf, hasNewCopy, isKeyVote } from './calls'
import type { Facts } from './facts'
import { following, isOver, type Moment, movedTo, type Narrator, newNarrator } from './narrator'

/** How long the clock stops at each key moment, at the default speed. */
const HOLD_MS: Partial<Record<Beat['kind'], number>> = {
  began: 1800,
  stale: 700,
  placed: 1300,
  refused: 2400,
  timeout: 800,
  skipping: 1500,
  'gave-up': 1600,
  dropped: 2200,
  successor: 1200,
  predecessor: 1200,
  copied: 1200,
  owner: 2000,
  lingering: 1200,
  stuck: 3000,
  done: 2600
}
/** The caption of an owner without a majority takes this much longer to read. */
const WAIVER_FACTOR = 2.5
/** These stop the clock only the first time in a narration. */
const HELD_ONCE: readonly Beat['kind'][] = ['stale', 'timeout', 'skipping', 'lingering']
/** These describe a wait, so they stay true for as long as it lasts. */
const WAITS: readonly Beat['kind'][] = ['stale', 'unanswered', 'timeout', 'skipping', 'dropped', 'lingering', 'closer']

/** Multiples of the chosen speed: under keys in flight, between two beats, and in a wait. */
const KEYS_PACE = 0.5
const FAST_PACE = 6
const WAIT_PACE = 16
/** After this long without a beat, at the default speed, the narration is waiting. Later, the caption says what for. */
const WAIT_AFTER_MS = 500
const EXPLAIN_AFTER_MS = 1200
const WAIT_STEP_MS = 500
/** A reply leaves a moment after its request has arrived. */
const REPLY_MS = 300

export interface Circumstances {
  /** The chosen time of a message, as a multiple of the default. */
  scale: number
  /** Whether the narration may stop the clock. If not, the window shows its latest moment. */
  canHold: boolean
  isPaused: boolean
  /** Whether the ring has made no progress for too long. */
  isStalled: boolean
}

export interface Director {
  readonly narrator: Narrator
  /** The moment of the narration that the window shows. */
  readonly shown: Moment | null
  /** The multiple of the chosen speed that the narration calls for; null if there is no narration to follow. */
  readonly pace: number | null
  /** The key moments that are yet to be shown. Several can happen within one batch. */
  readonly holds: readonly Moment[]
  /** The kinds of beat that the narration has had. */
  readonly seen: readonly Beat['kind'][]
  readonly holdUntilMs: number
  /** When the shown beat began or its hold ended, and when a message was last drawn. */
  readonly beatAtMs: number
  readonly drawnAtMs: number
  /** Since when the nodes have only been waiting, on their clock. */
  readonly waitAtNodeMs: number
}

export function newDirector(facts: Facts): Director {
  const times = { holdUntilMs: 0, beatAtMs: 0, drawnAtMs: 0, waitAtNodeMs: 0 }
  return withNarrator({ shown: null, pace: null, holds: [], seen: [], ...times }, newNarrator(facts))
}

/** Whether a narration has been shown to its end. */
export const hasEnded = ({ narrator, pace }: Director): boolean => isOver(narrator) && pace === null

/** Where a host must stop a fast clock. */
export function brakesOf({ narrator }: Director): Brakes {
  const tracked = following(narrator)
  return { nodes: narrator.narration?.nodes.map(({ id }) => id) ?? [], cues: tracked === null ? [] : cuesOf(tracked) }
}

/** Replaces the narrator, and queues those of its new beats that stop the clock. */
export function withNarrator(director: Omit<Director, 'narrator'>, narrator: Narrator): Director {
  // The beats get their keys with the listing.
  if (narrator.isListing) return { ...director, narrator }
  let { holds, seen, holdUntilMs } = director
  for (const { isFirst, narration, number } of narrator.unseen) {
    const { kind, method } = narration.beat
    if (isFirst) seen = []
    // The user's action is shown at once.
    if (kind === 'began' || kind === 'dropped') [holds, holdUntilMs] = [[], 0]
    const isRepeated = HELD_ONCE.includes(kind) && seen.includes(kind) && method === undefined
    if (HOLD_MS[kind] !== undefined && !isRepeated) holds = [...holds, { narration, number }]
    if (!seen.includes(kind)) seen = [...seen, kind]
  }
  return { ...director, holds, seen, holdUntilMs, narrator: { ...narrator, unseen: [] } }
}

/** Updates `shown` and `pace`. */
export function directed(before: Director, circumstances: Circumstances, facts: Facts): Director {
  const { scale, canHold, isPaused } = circumstances
  const { nowMs, nodeMs } = facts
  if (before.narrator.narration === null) return { ...before, shown: null, pace: null }
  if (before.narrator.isListing) return { ...before, pace: 0 }
  const isHolding = nowMs < before.holdUntilMs
  if (canHold && isHolding && !(isPaused && before.holds.length > 0)) return before
  const isUpToDate = !isOver(before.narrator) && !isPaused && (before.holds.length === 0 || !canHold)
  const beat = isUpToDate ? concludedBeat(before, before.narrator.narration, circumstances, facts) : null
  const director = beat === null ? before : withNarrator(before, movedTo(before.narrator, beat))
  const { narrator } = director
  const latest = { narration: narrator.narration as Narration, number: narrator.beatNumber }
  const [held, ...holds] =
    canHold && !isPaused
      ? director.holds
      : director.holds.filter(({ number }) => isOver(narrator) && number === latest.number)
  if (held === undefined) return running({ ...director, holds }, latest, { scale, isHolding, isPaused }, facts)
  const untilMs = nowMs + holdMsOf(held.narration) * scale
  return { ...director, holds, shown: held, pace: 0, holdUntilMs: untilMs, beatAtMs: untilMs, waitAtNodeMs: nodeMs }
}

function holdMsOf(narration: Narration): number {
  const { beat, waived = [] } = narration
  const isWaived = beat.kind === 'owner' && waived.length > 0 && !areKeysLost(narration)
  return (HOLD_MS[beat.kind] ?? 0) * (isWaived ? WAIVER_FACTOR : 1)
}

/** Shows the latest moment, at the pace that it calls for. */
function running(
  before: Director,
  { narration, number }: Moment,
  { scale, isHolding, isPaused }: { scale: number; isHolding: boolean; isPaused: boolean },
  facts: Facts
): Director {
  const isDrawing = narration.drawn.length > 0
  const director = {
    ...before,
    beatAtMs: isDrawing || number !== before.shown?.number ? facts.nowMs : before.beatAtMs,
    drawnAtMs: isDrawing ? facts.nowMs : before.drawnAtMs
  }
  const hasRetry = facts.flights.some(({ progress }) => progress !== undefined && !isRequestShown(narration, progress))
  const finalPace = isHolding ? 0 : hasRetry ? FAST_PACE : null
  const pace = isOver(director.narrator) ? finalPace : paceOf(director, narration, scale, facts)
  const waitAtNodeMs = pace === WAIT_PACE ? director.waitAtNodeMs : facts.nodeMs
  // A long wait shows its length, which is what a timeout costs.
  const waitedMs = WAIT_STEP_MS * Math.floor((facts.nodeMs - waitAtNodeMs) / WAIT_STEP_MS)
  const { voteFlights } = director.narrator.calls
  const shown = {
    ...narration,
    // Most messages of a vote pass too fast to be labelled, unless the user pauses to choose one.
    ...(isPaused &&
      narration.beat.kind === 'voting' && {
        drawn: facts.flights.map(({ flight }) => flight).filter((flight) => voteFlights.includes(flight))
      }),
    // A further vote, which only admits the new copy, would be mistaken for the one that chose the owner.
    ...(narration.beat.kind === 'owner' && { votes: null }),
    ...(waitedMs > WAIT_STEP_MS && { waitedMs })
  }
  return { ...director, shown: { narration: shown, number }, pace, waitAtNodeMs }
}

function paceOf(director: Director, narration: Narration, scale: number, { nowMs, flights }: Facts): number {
  const { drawn, push, beat } = narration
  if (drawn.length > 0) return push === null ? 1 : KEYS_PACE
  const hasRequest = flights.some(({ progress }) => progress !== undefined && isRequestShown(narration, progress))
  const awaitsReply = director.narrator.calls.awaited !== null && nowMs - director.drawnAtMs < REPLY_MS
  if (hasRequest || awaitsReply) return 1
  const isWaiting = beat.kind !== 'voting' && nowMs - director.beatAtMs > WAIT_AFTER_MS * scale
  return isWaiting || WAITS.includes(beat.kind) ? WAIT_PACE : FAST_PACE
}

/** The new beat that follows from the state as a whole: the end, a vote, or a wait. Null if there is none. */
function concludedBeat(
  { narrator, shown, beatAtMs }: Director,
  narration: Narration,
  { scale, isStalled }: Circumstances,
  facts: Facts
): Beat | null {
  const { beat, votes, subject } = narration
  const next = (kind: Beat['kind'], node: Id = subject): Beat | null => (beat.kind === kind ? null : { kind, node })
  if (isRepaired(narration, narrator.world, facts)) return next('done')
  if (isStalled) return next('stuck')
  if (narration.drawn.length > 0 || narrator.calls.awaited !== null || narration.push !== null) return null
  // A vote often begins before the keys are copied, and runs unseen until then.
  const isVoting = votes !== null && isKeyVote(narration)
  if (isVoting && beat.kind !== 'dropped' && (hasNewCopy(narration) || votes.accepted.length > 0))
    return next('voting', votes.proposer)
  const actor = actorOf(narration)
  const isReplaced = columnOf(narration, actor)?.state === 'leaving' && !narration.members.includes(actor)
  const lingers = isReplaced && isReplicaElsewhere(actor, narrator.world)
  if (lingers && (beat.kind === 'owner' || beat.kind === 'voting')) return next('lingering', actor)
  if ((beat.kind === 'voting' && votes === null) || (beat.kind === 'lingering' && !lingers)) return next('stale')
  const isWaiting = narrator.beatNumber === shown?.number && facts.nowMs - beatAtMs > EXPLAIN_AFTER_MS * scale
  return isWaiting && !WAITS.includes(beat.kind) ? next('stale') : null
}

const isReplicaElsewhere = (node: Id, world: World): boolean =>
  world.views.some(({ end }) => membersAt(end, world).indexOf(node) > 0)

/** Whether a node is due to replace a holder. The present ones are a full set, so only the ring's order shows it. */
function awaitsHolder(narration: Narration, world: World, { nodes, faults }: Facts): boolean {
  if (narration.keys === null || servingOwner(narration) === null) return false
  const due = nextHolders(narration, world).filter((id) => !narration.members.includes(id))
  // A faulty link, or a short successor list among virtual nodes, can keep the owner from the ideal holders for good.
  const isPlain =
    faults.every(({ what }) => what.kind === 'hang') && nodes.every(({ machine }) => machine === undefined)
  return isPlain && narration.kind !== 'heal' ? due.length > 0 : due.includes(narration.actor ?? '')
}

function isRepaired(narration: Narration, world: World, facts: Facts): boolean {
  if (awaitsHolder(narration, world, facts)) return false
  const inTransition = narration.nodes.filter(({ state }) => state !== 'running').map(({ id }) => id)
  const among = [...narration.pointers.map(({ node }) => node), ...narration.members.slice(0, 1), ...inTransition]
  return stalePointers(narration).length === 0 && isSettled(facts, 'replicas', among)
}
