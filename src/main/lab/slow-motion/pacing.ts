/**
 * The state machine of one run of slow motion: a pure function from a state and an input to the next state and its
 * effects. It sets the speed of the slow clock, runs steps, and ends an automatic run. controller.ts drives it.
 */
import isEqual from 'fast-deep-equal'
import type { Accepted } from '../../../shared/api/contract'
import type { FlightView, SlowView } from '../../../shared/model/schemas/slow-motion'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { KeyListing } from '../../../shared/narration/placement'
import {
  type Brakes,
  DEFAULT_MESSAGE_MS,
  FLIGHT_MS,
  isBackground,
  MIN_MESSAGE_MS,
  slowMotionObstacle,
  slowTimeAt
} from '../../../shared/model/slow-motion'
import { outdatedNodes } from '../../../shared/model/settled'
import { endsStep } from '../../../shared/model/step-end'
import type { ClockRequest } from '../../host/protocol/operations'
import { brakesOf, directed, type Director, newDirector, withNarrator } from './director'
import type { Facts } from './facts'
import type { KeyQuery } from './list-keys'
import { afterBatch, afterListing, afterUserDrop, type Narrator } from './narrator'
import { isProgress } from './progress'
import { type Activity, isAtRest, isRepairing, isRunOver, isStalled, lacksProgress } from './run-end'

/** The nodes' clock cannot run faster than real time. Full speed would also let their timers fire early. */
const MAX_SPEED = 0.99
/** Outside a narration: how much faster a wait passes, and how long it must have lasted. A reply leaves a moment after its request arrives. */
const WAIT_SPEEDUP = 4
const WAIT_AFTER_MS = 100

/** A reading of the slow clock at a lab time. */
type Reading = Pick<SlowView, 'atMs' | 'slowMs'>

/** The slow clock, as the window and the hosts were last told. */
interface Clock {
  readonly view: SlowView
  readonly brakes: Brakes | undefined
  /** When the nodes' wall clock last showed the true time. */
  readonly wallSync: Reading
  /** When a host last stopped the clock by itself, and whether it still waits for the lab to set it. */
  readonly brakedAtMs: number
  readonly isBraked: boolean
}

export interface Pacing {
  readonly choice: Readonly<Record<'automatic' | 'paused' | 'paced', boolean> & { messageMs: number }>
  readonly clock: Clock
  readonly activity: Activity
  /** Since when only background messages fly, and whether the clock runs faster for that. Null while others fly. */
  readonly wait: { readonly sinceMs: number; readonly isFast: boolean } | null
  /** Set while the ring runs to its next change. */
  readonly step: { readonly wasAtRest: boolean; readonly busyAtMs: number } | null
  readonly director: Director
}

export type Input =
  | { type: 'choose'; request: Accepted<'clock.slow'> }
  | { type: 'step' }
  | { type: 'breakpoint'; atMs: number }
  | { type: 'drop'; flight: FlightView }
  /** A host has stopped the clock by itself. */
  | { type: 'brake'; brake: Reading }
  /** A host has returned to real time for a client's call. */
  | { type: 'client-call' }
  | { type: 'command-ended' }
  /** Sets the nodes' wall clock to the true time. */
  | { type: 'sync-wall' }
  | { type: 'keys'; query: number; keys: KeyListing | null }
  | { type: 'batch'; batch: Batch }
  | { type: 'tick' }

export type Effect =
  | { do: 'set-clock'; request: ClockRequest }
  /** Answers the running step, once the hosts have the clock. */
  | { do: 'end-step'; changed: boolean }
  | { do: 'list-keys'; query: KeyQuery }
  /** Returns to real time. */
  | { do: 'end' }

export interface Transition {
  readonly state: Pacing
  readonly effects: readonly Effect[]
}

/** Begins a run. Its clock is set with the first `choose`. */
export function beginPacing(facts: Facts): Transition {
  const { nowMs: atMs } = facts
  const choice = { messageMs: DEFAULT_MESSAGE_MS, automatic: false }
  const view = { ...choice, sinceMs: atMs, atMs, slowMs: 0, speed: 0 }
  const director = newDirector(facts)
  const state: Pacing = {
    choice: { ...choice, paused: false, paced: false },
    clock: { view, brakes: undefined, wallSync: view, brakedAtMs: -1, isBraked: false },
    activity: acted(-Infinity, facts),
    wait: null,
    step: null,
    director
  }
  return { state, effects: newQuery(null, director) }
}

export function pacingAfter(before: Pacing, input: Input, facts: Facts): Transition {
  const { state, effects } = handle(before, input, facts)
  return { state, effects: [...newQuery(before.director.narrator.query, state.director), ...effects] }
}

const newQuery = (before: KeyQuery | null, { narrator: { query } }: Director): Effect[] =>
  query === null || query.number === before?.number ? [] : [{ do: 'list-keys', query }]

function handle(state: Pacing, input: Input, facts: Facts): Transition {
  const { clock, activity, director } = state
  const narrated = (narrator: Narrator): Pacing => ({ ...state, director: withNarrator(director, narrator) })
  switch (input.type) {
    case 'choose':
      return chosen(state, input.request, facts)
    case 'step':
      return chosen(stepping(state, facts), {}, facts)
    case 'breakpoint':
      return state.choice.paused
        ? unchanged(state)
        : pausedAt(state, Math.max(input.atMs, clock.view.atMs), false, facts)
    case 'drop':
      return checked(narrated(afterUserDrop(director.narrator, input.flight)), facts)
    case 'brake':
      return unchanged(input.brake.atMs < clock.view.sinceMs ? state : { ...state, clock: braked(clock, input.brake) })
    case 'client-call':
      // The host needs the clock again if the user has taken over since.
      return state.choice.automatic ? ended(state) : published(state, facts)
    case 'command-ended':
      // The end of a command is a result to show, like that of a repair.
      return unchanged({
        ...state,
        activity: { ...activity, unsettledAtMs: facts.nowMs, progressAtNodeMs: facts.nodeMs }
      })
    case 'sync-wall': {
      const wallSync = { atMs: facts.nowMs, slowMs: slowTimeAt(clock.view, facts.nowMs) }
      return published({ ...state, clock: { ...clock, wallSync } }, facts)
    }
    case 'keys':
      return checked(narrated(afterListing(director.narrator, input.query, input.keys)), facts)
    case 'batch':
      if (preventsSlowMotion(input.batch, facts)) return ended(state)
      return afterEvents(narrated(afterBatch(director.narrator, input.batch, facts)), input.batch, facts)
    case 'tick':
      return checked(state, facts)
  }
}

const unchanged = (state: Pacing): Transition => ({ state, effects: [] })
const ended = (state: Pacing): Transition => ({ state, effects: [{ do: 'end' }] })

const acted = (unsettledAtMs: number, { nowMs, nodeMs }: Facts): Activity => ({
  actedAtMs: nowMs,
  unsettledAtMs,
  actedAtNodeMs: nodeMs,
  progressAtNodeMs: nodeMs
})

const stepping = (state: Pacing, facts: Facts): Pacing => ({
  ...state,
  choice: { ...state.choice, paused: false },
  step: { wasAtRest: isAtRest(facts), busyAtMs: facts.nowMs }
})

/** Applies the user's choice. One that pauses or resumes the ring ends a step. */
function chosen(before: Pacing, request: Accepted<'clock.slow'>, facts: Facts): Transition {
  const { choice, step, activity } = before
  const {
    messageMs = choice.messageMs,
    automatic = choice.automatic,
    paused = choice.paused,
    paced = choice.paced
  } = request
  const endsTheStep = step !== null && request.paused !== undefined
  const next = {
    ...before,
    choice: { messageMs, automatic, paused, paced },
    activity: acted(activity.unsettledAtMs, facts),
    wait: null,
    step: endsTheStep ? null : step
  }
  const { state, effects } = published(redirected(next, facts), facts)
  return { state, effects: endsTheStep ? [...effects, { do: 'end-step', changed: false }] : effects }
}

function pausedAt(before: Pacing, atMs: number, changed: boolean, facts: Facts): Transition {
  const next = redirected({ ...before, choice: { ...before.choice, paused: true }, step: null }, facts)
  const { state, effects } = published(next, facts, atMs)
  return { state, effects: before.step === null ? effects : [...effects, { do: 'end-step', changed }] }
}

/** The clock has stood still on the host since the brake, so the lab's extrapolation of it is taken back. */
const braked = (clock: Clock, brake: Reading): Clock => ({
  ...clock,
  view: { ...clock.view, ...brake, speed: 0 },
  brakedAtMs: Math.max(clock.brakedAtMs, brake.atMs),
  isBraked: true
})

function preventsSlowMotion({ events, nodes }: Batch, facts: Facts): boolean {
  const hasHostEnded = events.some((event) => event.type === 'error' && event.reasonCode === 'host-ended')
  return hasHostEnded || (nodes.length > 0 && slowMotionObstacle(facts.nodes) !== null)
}

function afterEvents(before: Pacing, { events }: Batch, facts: Facts): Transition {
  const { activity, step, director } = before
  // What happened before a step began may be published after that.
  const recent = events.filter(({ atMs }) => atMs >= activity.actedAtMs)
  const hasProgress = recent.some(isProgress)
  const state = hasProgress ? { ...before, activity: { ...activity, progressAtNodeMs: facts.nodeMs } } : before
  // Successor lists and fingers end a step only when nothing more important is left to wait for.
  const { ring } = director.narrator.world
  if (step !== null && (hasProgress || (step.wasAtRest && recent.some((one) => endsStep(one, ring)))))
    return pausedAt(state, facts.nowMs, true, facts)
  return checked(state, facts)
}

/** Follows the narration, ends a run or a step that is over, and sets the clock if it is out of date. */
function checked(before: Pacing, facts: Facts): Transition {
  const state = redirected(before, facts)
  if (state.choice.paused) return refreshed(state, facts)
  const { choice, director } = state
  const { nowMs, flights } = facts
  const isResting = isAtRest(facts)
  const activity = isResting ? state.activity : { ...state.activity, unsettledAtMs: nowMs }
  const isOver = choice.automatic && state.step === null && isRunOver(activity, director, isPaced(state, facts), facts)
  // A scenario's expectations have deadlines in real time.
  if (isOver || facts.hasScenario) return ended(state)
  const outdated = outdatedNodes(facts.nodes)
  const foreground = flights.filter((flight) => !isBackground(flight, outdated))
  const isBusy = !isResting || isRepairing(facts, foreground)
  const step = state.step !== null && isBusy ? { ...state.step, busyAtMs: nowMs } : state.step
  if (step !== null && (nowMs - step.busyAtMs > choice.messageMs || lacksProgress(activity, facts)))
    return pausedAt({ ...state, activity }, nowMs, false, facts)
  // On a ring at rest, the routine messages are all there is to watch.
  const isWaiting = isResting ? flights.length === 0 : foreground.every(({ isLost }) => isLost)
  const sinceMs = state.wait?.sinceMs ?? nowMs
  // The first lost message is shown at the set speed. Its retries only fill the wait for a timeout.
  const afterMs = foreground.length === 0 || state.wait?.isFast === true ? WAIT_AFTER_MS : choice.messageMs
  const wait = isWaiting ? { sinceMs, isFast: nowMs - sinceMs >= afterMs } : null
  return refreshed({ ...state, activity, step, wait }, facts)
}

/** A student's program has no narration to follow, and a step stops by itself. */
const isPaced = ({ choice, step }: Pacing, { settings }: Facts): boolean =>
  choice.paced && step === null && settings.program !== true

function redirected(state: Pacing, facts: Facts): Pacing {
  const { choice, step, activity, director } = state
  const circumstances = {
    scale: choice.messageMs / DEFAULT_MESSAGE_MS,
    canHold: isPaced(state, facts),
    isPaused: choice.paused,
    isStalled: facts.commands === 0 && step === null && isStalled(activity, facts)
  }
  return { ...state, director: directed(director, circumstances, facts) }
}

/** The speed that the run calls for, the moment of its narration, and where the hosts must stop a fast clock. */
function wanted(state: Pacing, facts: Facts): Pick<SlowView, 'speed' | 'narration'> & Pick<Clock, 'brakes'> {
  const { choice, wait, director } = state
  const { messageMs, paused } = choice
  const pace = isPaced(state, facts) ? director.pace : null
  const even = FLIGHT_MS / Math.max(MIN_MESSAGE_MS, messageMs / (wait?.isFast === true ? WAIT_SPEEDUP : 1))
  return {
    speed: paused ? 0 : pace === null ? even : Math.min(MAX_SPEED, (pace * FLIGHT_MS) / messageMs),
    narration: director.shown?.narration,
    brakes: pace !== null && pace > 1 && !paused ? brakesOf(director) : undefined
  }
}

function refreshed(state: Pacing, facts: Facts): Transition {
  const { view, brakes, isBraked } = state.clock
  const isCurrent = !isBraked && isEqual(wanted(state, facts), { speed: view.speed, narration: view.narration, brakes })
  return isCurrent ? unchanged(state) : published(state, facts)
}

/** Anchors the slow clock at `atMs`, with the speed that the run now calls for. */
function published(state: Pacing, facts: Facts, atMs = facts.nowMs): Transition {
  const { messageMs, automatic, paused } = state.choice
  const { view, wallSync, brakedAtMs } = state.clock
  const { speed, narration, brakes } = wanted(state, facts)
  const slowMs = slowTimeAt(view, atMs)
  const slow = { messageMs, automatic, sinceMs: view.sinceMs, atMs, slowMs, speed, ...(narration && { narration }) }
  const wallLagMs = atMs - wallSync.atMs - (slowMs - wallSync.slowMs)
  const request = { rate: 1, paused, slow, wallLagMs, brakedAtMs, ...(brakes && { brakes }) }
  return {
    state: { ...state, clock: { ...state.clock, view: slow, brakes, isBraked: false } },
    effects: [{ do: 'set-clock', request }]
  }
}
