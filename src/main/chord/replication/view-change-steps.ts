/**
 * The proposer side of a view change (reconfiguration), as pure functions; view-change.ts drives them. The proposer is
 * a member of the old view. It fences a quorum of the old members (Paxos phase 1) and collects their newer records,
 * pushes all records to a quorum of the new members, and only then has the old members accept the new views (phase 2).
 * So every acknowledged write is on a quorum of the next view before that view exists. If the proposer dies, another
 * one with a higher ballot finds any proposal that may have been chosen, and completes it.
 */
import { majorityOf } from '../../../shared/ring/consistency'
import { common, outside } from '../arcs'
import { type Incarnation, sameIncarnation } from '../incarnation'
import { type AcceptedProposal, TIE_ROUND, type Ballot, compareBallots } from './acceptor-steps'
import { coordinatorOf, isMember, sameView, type ViewMember, type View } from './view'

/** The proposer's state. Immutable. */
export interface ViewChangeState {
  readonly view: View
  readonly self: Incarnation
  readonly ballot: Ballot
  /** This proposer's own proposal. One already accepted under a lower ballot takes precedence. */
  readonly wanted: readonly View[]
  /** Whether this proposer, or a member that it has collected from, may have dropped records of the view (hand-off-log.ts). */
  readonly hasGap: boolean
  readonly phase: 'preparing' | 'pushing' | 'accepting' | 'decided' | 'failed'
  readonly promised: readonly Incarnation[]
  /** Members whose newer records have been collected. */
  readonly collected: readonly Incarnation[]
  /** The previously accepted proposal with the highest ballot. */
  readonly best: AcceptedProposal | null
  readonly ceilingMs: number
  /** When the change began, by the proposer's clock. */
  readonly wallMs: number
  /** Members of the old view that are proven dead. */
  readonly dead: readonly Incarnation[]
  readonly next: readonly View[]
  /** New members that hold all records, and those that could not be reached. */
  readonly pushed: readonly Incarnation[]
  readonly unreached: readonly Incarnation[]
  readonly acceptedBy: readonly Incarnation[]
}

/** An input to a view change: a member's reply, or proof that a member is dead. */
export type ChangeInput =
  | { type: 'promised'; from: Incarnation; accepted: AcceptedProposal | null; ceilingMs: number }
  | { type: 'collected'; from: Incarnation; hasGap?: boolean }
  | { type: 'pushed'; to: Incarnation }
  /** A new member is currently unreachable. */
  | { type: 'unreached'; to: Incarnation }
  | { type: 'accepted'; from: Incarnation }
  | { type: 'dead'; incarnation: Incarnation }
  /** Outbid, superseded or timed out. */
  | { type: 'failed' }

/** Work for the driver: collect records from a member, push them to one, run phase 2, or announce the decision. */
export type ChangeEffect =
  | { do: 'collect'; from: Incarnation }
  | { do: 'push'; to: ViewMember }
  | { do: 'accept'; next: readonly View[] }
  | { do: 'install'; next: readonly View[] }

/** The result of a step: the proposer's new state and the effects to perform. */
export interface ChangeStep {
  readonly state: ViewChangeState
  readonly effects: readonly ChangeEffect[]
}

/** The initial state, before any message is sent. */
export function begin(
  view: View,
  self: Incarnation,
  ballot: Ballot,
  wanted: readonly View[],
  wallMs = 0
): ViewChangeState {
  return {
    view,
    self,
    ballot,
    wanted,
    hasGap: false,
    phase: 'preparing',
    promised: [],
    collected: [],
    best: null,
    ceilingMs: view.floorMs,
    wallMs,
    dead: [],
    next: [],
    pushed: [],
    unreached: [],
    acceptedBy: []
  }
}

/** Applies one input to a view change. */
export function step(state: ViewChangeState, input: ChangeInput): ChangeStep {
  switch (input.type) {
    case 'promised':
      return promised(state, input)
    case 'collected':
      if (state.phase !== 'preparing') return same(state)
      return advance({
        ...state,
        collected: plus(state.collected, input.from),
        hasGap: state.hasGap || input.hasGap === true
      })
    case 'dead':
      if (!isMember(state.view, input.incarnation)) return same(state)
      return advance({ ...state, dead: plus(state.dead, input.incarnation) })
    case 'pushed':
      return advance({ ...state, pushed: plus(state.pushed, input.to) })
    case 'unreached':
      return advance({ ...state, unreached: plus(state.unreached, input.to) })
    case 'accepted':
      return advance({ ...state, acceptedBy: plus(state.acceptedBy, input.from) })
    case 'failed':
      return same(state.phase === 'decided' ? state : { ...state, phase: 'failed' })
  }
}

function promised(
  state: ViewChangeState,
  { from, accepted, ceilingMs }: ChangeInput & { type: 'promised' }
): ChangeStep {
  if (state.phase !== 'preparing' || has(state.promised, from)) return same(state)
  // A tie (merges.ts) is not a proposal for the next view.
  const isProposal = accepted !== null && accepted.ballot.round !== TIE_ROUND
  const isBetter = isProposal && (state.best === null || compareBallots(accepted.ballot, state.best.ballot) > 0)
  const next: ViewChangeState = {
    ...state,
    promised: plus(state.promised, from),
    best: isBetter ? accepted : state.best,
    ceilingMs: Math.max(state.ceilingMs, ceilingMs)
  }
  // The coordinator holds every committed write, so it has nothing to collect unless it has dropped some.
  if ((isCoordinator(state) && !state.hasGap) || sameIncarnation(from, state.self))
    return advance({ ...next, collected: plus(next.collected, from) })
  return { state: next, effects: [{ do: 'collect', from }] }
}

/** Advances through the phases as far as the replies so far allow. */
function advance(state: ViewChangeState): ChangeStep {
  switch (state.phase) {
    case 'preparing': {
      if (!isQuorum(state.view, state.collected, state.dead)) return same(state)
      const next = proposalOf(state)
      const to = allMembers(next).filter((one) => !sameIncarnation(one, state.self))
      const pushing: ViewChangeState = { ...state, phase: 'pushing', next, pushed: [state.self] }
      const { state: after, effects } = advance(pushing)
      return { state: after, effects: [...to.map((one): ChangeEffect => ({ do: 'push', to: one })), ...effects] }
    }
    case 'pushing':
      if (!isPushed(state)) return same(isHopeless(state) ? { ...state, phase: 'failed' } : state)
      return same({ ...state, phase: 'accepting' }, { do: 'accept', next: state.next })
    case 'accepting':
      if (!isQuorum(state.view, state.acceptedBy, state.dead)) return same(state)
      return same({ ...state, phase: 'decided' }, { do: 'install', next: decided(state) })
    default:
      return same(state)
  }
}

/**
 * The accepted proposal with the highest ballot, if there is one. It leaves out the parts for which its proposer knew
 * views of another lineage. Nothing was chosen for those, so this proposer adds its own.
 */
function proposalOf(state: ViewChangeState): readonly View[] {
  const { view, wanted, best } = state
  if (best === null) return wanted.map((one) => withHistory(state, one))
  const undecided = outside(view, best.next)
  const added = wanted
    .filter(({ epoch }) => epoch === view.epoch + 1)
    .flatMap((one) => undecided.flatMap((arc) => common(one, arc)).map(({ start, end }) => ({ ...one, start, end })))
  return added.length === 0 ? best.next : [...best.next, ...added.map((one) => withHistory(state, one))]
}

/**
 * A quorum is a majority of the members. If proven deaths make that impossible, it is all remaining members, which
 * includes every survivor of an earlier quorum.
 */
export function isQuorum(view: View, answered: readonly Incarnation[], dead: readonly Incarnation[]): boolean {
  const theirs = view.members.filter((one) => has(answered, one))
  if (theirs.length >= majorityOf(view.members.length)) return true
  const alive = view.members.filter((one) => !has(dead, one))
  return lacksMajority(view, dead) && alive.length > 0 && alive.every((one) => has(answered, one))
}

/**
 * Whether a majority of each new view, including its coordinator, holds all records. A previously accepted proposal met
 * this condition already, so one attempt per member is enough for it.
 */
function isPushed({ next, pushed, unreached, best }: ViewChangeState): boolean {
  return next.every((view) => {
    if (best?.next.some((one) => sameView(one, view)) === true)
      return view.members.every((one) => has(pushed, one) || has(unreached, one))
    const theirs = view.members.filter((one) => has(pushed, one))
    return theirs.length >= majorityOf(view.members.length) && has(pushed, coordinatorOf(view))
  })
}

/**
 * Whether every new member has been tried and too few hold all records, because one has died meanwhile. Waiting would
 * leave the records on a shrinking set of nodes, so the change fails and is replanned without that member.
 */
function isHopeless({ next, pushed, unreached }: ViewChangeState): boolean {
  return allMembers(next).every((one) => has(pushed, one) || has(unreached, one))
}

/**
 * Whether acknowledged writes may be missing, because a majority is dead. That holds even if the coordinator survived:
 * the others may have replaced it, and acknowledged writes in a view that died with them.
 */
function isLossy({ view, dead }: ViewChangeState): boolean {
  return isMajority(view, dead)
}

/**
 * Fills in a view's history. If records may be missing, it resets `forgottenMs`, so that they can return from the dead
 * members' disks or from the other lineage.
 */
function withHistory(state: ViewChangeState, view: View): View {
  // A merged view also carries the history of its other half.
  const lostMs = Math.max(view.lostMs, state.view.lostMs)
  const lossy = isLossy(state)
  const forgottenMs = lossy || state.hasGap ? 0 : Math.max(view.forgottenMs, state.view.forgottenMs)
  const floorMs = Math.max(state.ceilingMs, view.floorMs, forgottenMs)
  const forkedAtMs = Math.max(view.forkedAtMs, state.view.forkedAtMs, state.hasGap ? forkMs(state, floorMs) : 0)
  return {
    ...view,
    floorMs,
    lossy,
    forgottenMs,
    lostMs: lossy ? Math.max(floorMs, state.wallMs) : lostMs,
    forkedAtMs
  }
}

/** The views to install. Only now is it known whether a majority chose them. */
function decided(state: ViewChangeState): readonly View[] {
  const { view, dead, next } = state
  return lacksMajority(view, dead) ? next.map((one) => ({ ...one, forkedAtMs: forkMs(state, one.floorMs) })) : next
}

/**
 * A new `forkedAtMs`, which also identifies a lineage. So it exceeds the previous one, and two members of a view never
 * choose the same: its remainder is the proposer's position.
 */
function forkMs({ view, self, wallMs }: ViewChangeState, floorMs: number): number {
  const { members, forkedAtMs } = view
  const position = members.findIndex((one) => sameIncarnation(one, self))
  return Math.ceil(Math.max(floorMs, wallMs, forkedAtMs + 1) / members.length) * members.length + position
}

/** Whether these incarnations include a majority of the members. */
export function isMajority({ members }: View, incarnations: readonly Incarnation[]): boolean {
  return members.filter((one) => has(incarnations, one)).length >= majorityOf(members.length)
}

/** Whether so many members are dead that the rest are not a majority. */
export function lacksMajority({ members }: View, dead: readonly Incarnation[]): boolean {
  return members.filter((one) => !has(dead, one)).length < majorityOf(members.length)
}

function isCoordinator({ view, self }: ViewChangeState): boolean {
  return sameIncarnation(coordinatorOf(view), self)
}

function allMembers(views: readonly View[]): ViewMember[] {
  const all = views.flatMap((view) => view.members)
  return all.filter((one, i) => all.findIndex((other) => sameIncarnation(other, one)) === i)
}

function has(incarnations: readonly Incarnation[], one: Incarnation): boolean {
  return incarnations.some((other) => sameIncarnation(other, one))
}

function plus(incarnations: readonly Incarnation[], one: Incarnation): readonly Incarnation[] {
  return has(incarnations, one) ? incarnations : [...incarnations, { id: one.id, life: one.life }]
}

function same(state: ViewChangeState, ...effects: ChangeEffect[]): ChangeStep {
  return { state, effects }
}
