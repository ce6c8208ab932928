/**
 * The change of a view as pure steps of its proposer, a member of the old view. It fences a quorum of the old members and
 * takes from each what it holds newer; brings all of that to a quorum of the members to come; and only then has the old
 * members accept the views to come. So every acknowledged write is with a quorum of the next view before that view exists.
 * A proposer that dies is followed by another one, whose higher ballot finds what may have been decided and decides the
 * same. view-change.ts does what these steps say.
 */
import { majorityOf } from '../../../shared/consistency'
import { type Incarnation, sameIncarnation } from '../incarnation'
import { type AcceptedProposal, TIE_ROUND, type Ballot, compareBallots } from './acceptor-steps'
import { coordinatorOf, isMember, type ViewMember, type View } from './view'

/** What a proposer knows of its change. Never changed in place. */
export interface ViewChangeState {
  readonly view: View
  readonly self: Incarnation
  readonly ballot: Ballot
  /** What this proposer wants; what was accepted under a lower ballot goes before. */
  readonly wanted: readonly View[]
  readonly phase: 'preparing' | 'pushing' | 'accepting' | 'decided' | 'failed'
  readonly promised: readonly Incarnation[]
  /** Members whose newer records are here. */
  readonly collected: readonly Incarnation[]
  /** Of all that was accepted before, that of the highest ballot. */
  readonly best: AcceptedProposal | null
  readonly ceilingMs: number
  /** When it began by the proposer's clock, ms. */
  readonly wallMs: number
  /** Members of the old view that are proven dead. */
  readonly dead: readonly Incarnation[]
  readonly next: readonly View[]
  /** Members to come that hold everything, and those that could not be reached. */
  readonly pushed: readonly Incarnation[]
  readonly unreached: readonly Incarnation[]
  readonly acceptedBy: readonly Incarnation[]
}

/** What happens to a change: answers of members, and proof that one of them is dead. */
export type ChangeInput =
  | { type: 'promised'; from: Incarnation; accepted: AcceptedProposal | null; ceilingMs: number }
  | { type: 'collected'; from: Incarnation }
  | { type: 'pushed'; to: Incarnation }
  /** A member to come cannot be reached now. */
  | { type: 'unreached'; to: Incarnation }
  | { type: 'accepted'; from: Incarnation }
  | { type: 'dead'; incarnation: Incarnation }
  /** Outbid, superseded, or out of time. */
  | { type: 'failed' }

/** What the driver has to do: take records from a member, bring them to one, ask all to accept, or tell all. */
export type ChangeEffect =
  | { do: 'collect'; from: Incarnation }
  | { do: 'push'; to: ViewMember }
  | { do: 'accept'; next: readonly View[] }
  | { do: 'install'; next: readonly View[] }

/** What a proposer knows after a step, and what the driver has to do then. */
export interface ChangeStep {
  readonly state: ViewChangeState
  readonly effects: readonly ChangeEffect[]
}

/** A change before anybody was asked. */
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

/** One step of a change: `input` happened to it. */
export function step(state: ViewChangeState, input: ChangeInput): ChangeStep {
  switch (input.type) {
    case 'promised':
      return promised(state, input)
    case 'collected':
      if (state.phase !== 'preparing') return same(state)
      return settled({ ...state, collected: plus(state.collected, input.from) })
    case 'dead':
      if (!isMember(state.view, input.incarnation)) return same(state)
      return settled({ ...state, dead: plus(state.dead, input.incarnation) })
    case 'pushed':
      return settled({ ...state, pushed: plus(state.pushed, input.to) })
    case 'unreached':
      return settled({ ...state, unreached: plus(state.unreached, input.to) })
    case 'accepted':
      return settled({ ...state, acceptedBy: plus(state.acceptedBy, input.from) })
    case 'failed':
      return same(state.phase === 'decided' ? state : { ...state, phase: 'failed' })
  }
}

function promised(
  state: ViewChangeState,
  { from, accepted, ceilingMs }: ChangeInput & { type: 'promised' }
): ChangeStep {
  if (state.phase !== 'preparing' || has(state.promised, from)) return same(state)
  // To tie a view is no proposal of what follows on it.
  const isProposal = accepted !== null && accepted.ballot.round !== TIE_ROUND
  const isBetter = isProposal && (state.best === null || compareBallots(accepted.ballot, state.best.ballot) > 0)
  const next: ViewChangeState = {
    ...state,
    promised: plus(state.promised, from),
    best: isBetter ? accepted : state.best,
    ceilingMs: Math.max(state.ceilingMs, ceilingMs)
  }
  // A coordinator holds every committed write, so it collects nothing.
  if (isCoordinator(state) || sameIncarnation(from, state.self))
    return settled({ ...next, collected: plus(next.collected, from) })
  return { state: next, effects: [{ do: 'collect', from }] }
}

/** Goes on as far as what is known by now allows. */
function settled(state: ViewChangeState): ChangeStep {
  switch (state.phase) {
    case 'preparing': {
      if (!isQuorum(state.view, state.collected, state.dead)) return same(state)
      const next = state.best?.next ?? state.wanted.map((view) => begun(state, view))
      const to = everybody(next).filter((one) => !sameIncarnation(one, state.self))
      const pushing: ViewChangeState = { ...state, phase: 'pushing', next, pushed: [state.self] }
      const { state: after, effects } = settled(pushing)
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
 * More than half of the members. Where those that are proven dead make that impossible, all the others: whoever was in
 * a quorum and lives is among them.
 */
export function isQuorum(view: View, answered: readonly Incarnation[], dead: readonly Incarnation[]): boolean {
  const theirs = view.members.filter((one) => has(answered, one))
  if (theirs.length >= majorityOf(view.members.length)) return true
  const alive = view.members.filter((one) => !has(dead, one))
  return lacksMajority(view, dead) && alive.length > 0 && alive.every((one) => has(answered, one))
}

/**
 * Whether each view to come has a quorum of members that hold everything, its coordinator among them. What an earlier
 * proposer had accepted was with them before: then it is enough to have tried.
 */
function isPushed({ next, pushed, unreached, best }: ViewChangeState): boolean {
  if (best !== null) return everybody(next).every((one) => has(pushed, one) || has(unreached, one))
  return next.every((view) => {
    const theirs = view.members.filter((one) => has(pushed, one))
    return theirs.length >= majorityOf(view.members.length) && has(pushed, coordinatorOf(view))
  })
}

/**
 * Whether all members to come have been tried, and too few of them hold everything: one of them died meanwhile. To wait would
 * leave the records where they are, with fewer and fewer who hold them; the next change is planned without it.
 */
function isHopeless({ next, pushed, unreached }: ViewChangeState): boolean {
  return everybody(next).every((one) => has(pushed, one) || has(unreached, one))
}

/** Whether acknowledged writes may be missing: the coordinator is dead, and so many with it as acknowledge a write. */
function isLossy({ view, dead, self }: ViewChangeState): boolean {
  return coordinatorOf(view).id !== self.id && dead.length >= majorityOf(view.members.length)
}

/** `forgottenMs` never falls, except to 0 in a lossy view: then records from the disks of the dead are taken. */
function begun(state: ViewChangeState, view: View): View {
  // A merged view brings the past of its other half.
  const lostMs = Math.max(view.lostMs, state.view.lostMs)
  const partedMs = Math.max(view.partedMs, state.view.partedMs)
  const lossy = isLossy(state)
  const forgottenMs = lossy ? 0 : Math.max(view.forgottenMs, state.view.forgottenMs)
  const floorMs = Math.max(state.ceilingMs, view.floorMs, forgottenMs)
  return { ...view, floorMs, lossy, forgottenMs, lostMs: lossy ? Math.max(floorMs, state.wallMs) : lostMs, partedMs }
}

/** The views as they begin. Only now is it known whether a majority decided on them. */
function decided({ view, dead, next, wallMs }: ViewChangeState): readonly View[] {
  return lacksMajority(view, dead) ? next.map((one) => ({ ...one, partedMs: Math.max(one.floorMs, wallMs) })) : next
}

/** Whether so many members are dead that the others are no majority. */
export function lacksMajority({ members }: View, dead: readonly Incarnation[]): boolean {
  return members.filter((one) => !has(dead, one)).length < majorityOf(members.length)
}

function isCoordinator({ view, self }: ViewChangeState): boolean {
  return sameIncarnation(coordinatorOf(view), self)
}

function everybody(views: readonly View[]): ViewMember[] {
  const all = views.flatMap((view) => view.members)
  return all.filter((one, i) => all.findIndex((other) => sameIncarnation(other, one)) === i)
}

function has(parties: readonly Incarnation[], one: Incarnation): boolean {
  return parties.some((party) => sameIncarnation(party, one))
}

function plus(parties: readonly Incarnation[], one: Incarnation): readonly Incarnation[] {
  return has(parties, one) ? parties : [...parties, { id: one.id, life: one.life }]
}

function same(state: ViewChangeState, ...effects: ChangeEffect[]): ChangeStep {
  return { state, effects }
}
