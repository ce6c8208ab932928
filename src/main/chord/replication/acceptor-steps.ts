/**
 * The acceptor side of a view change, as pure functions; replica.ts drives them. The members of a view are the
 * acceptors in one instance of Lamport's single-decree Paxos, which chooses the next view. A member that has promised a
 * ballot is fenced: it no longer supports the old view's coordinator. The state also tracks the newest known view of
 * every range.
 */
import type { Id } from '../../../shared/ring/ids'
import { type Arc, outside, overlaps, without } from '../arcs'
import { type Incarnation, sameIncarnation } from '../incarnation'
import { coordinatorOf, isMember, sameView, type View, type ViewName, textOf } from './view'

/** A Paxos ballot number, ordered by round and then by proposer. */
export interface Ballot {
  readonly round: number
  readonly proposer: string
}

/** The next views that an acceptor has accepted, with the ballot that proposed them. */
export interface AcceptedProposal {
  readonly ballot: Ballot
  readonly next: readonly View[]
}

/** This node's Paxos state in one view that it belongs to and believes to be current. */
export interface Acceptor {
  readonly view: View
  /** The highest ballot promised. Once this is set, the member is fenced. */
  readonly promised: Ballot | null
  readonly accepted: AcceptedProposal | null
  /** An upper bound on the wall time of every version assigned in this view with this member's support. */
  readonly ceilingMs: number
}

/** The newest known view of a range. The range is smaller than the view's if newer views have replaced the rest. */
export interface Known {
  readonly start: Id
  readonly end: Id
  readonly view: View
}

/** Everything that a node knows about views. Immutable. Ranges do not overlap within `acceptors` or within `known`. */
export interface ReplicaState {
  readonly self: Incarnation
  readonly acceptors: readonly Acceptor[]
  /** Views with partly unknown successors. This node stays their acceptor to recover the rest if the proposer died. */
  readonly ending: readonly Acceptor[]
  readonly known: readonly Known[]
}

/** A member's verdict on a request for its support, promise or acceptance. */
export type AcceptorVerdict =
  | 'granted'
  /** A view change has started, so this view is over whatever the outcome. */
  | 'fenced'
  /** A higher ballot has been promised. */
  | 'outbid'
  /** A newer view covers part of the range. */
  | 'superseded'
  /** The member has never seen this view. */
  | 'unknown'
  /** The view lists another node, or another incarnation of this one. */
  | 'stranger'

/** A verdict, with the state that the caller needs to act on it. */
export interface AcceptorReply {
  readonly verdict: AcceptorVerdict
  readonly promised: Ballot | null
  readonly accepted: AcceptedProposal | null
  readonly ceilingMs: number
  /** If the requested view is stale, the views that this node knows for its range. */
  readonly newer: readonly View[]
}

/** The result of a step: the member's new state and its reply. */
export interface MemberStep {
  readonly state: ReplicaState
  readonly answer: AcceptorReply
}

/** The limit on known views. Beyond it, the oldest view that this node does not belong to is evicted. */
const MAX_KNOWN = 1024

/** The round that ties a view to another for a merge (merges.ts). It is the lowest round, so it needs no `prepare`. */
export const TIE_ROUND = 0
/** A merged view skips this many epochs, so a view with a skipped epoch proves that the merge did not happen. */
export const MERGE_EPOCHS = 16

/** The initial state, with no views. */
export function noViews(self: Incarnation): ReplicaState {
  return { self, acceptors: [], ending: [], known: [] }
}

/** Positive if `a` is the higher ballot. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round - b.round || (a.proposer < b.proposer ? -1 : a.proposer > b.proposer ? 1 : 0)
}

/** This node's acceptor state for a view; undefined if it is not a member. */
export function acceptorOf(state: ReplicaState, name: ViewName): Acceptor | undefined {
  return state.acceptors.find(({ view }) => sameView(view, name))
}

/**
 * Whether `a` supersedes `b` where they overlap. The higher epoch wins. Equal epochs arise only from a decision that
 * excluded members wrongly believed dead, and all nodes break that tie identically.
 */
export function outranks(a: View, b: View): boolean {
  if (a.epoch !== b.epoch) return a.epoch > b.epoch
  return rank(a) > rank(b)
}

function rank(view: View): string {
  return `${textOf(view)} ${view.members.map((one) => `${one.id} ${one.life}`).join(',')}`
}

function answer(state: ReplicaState, verdict: AcceptorVerdict, more: Partial<AcceptorReply> = {}): MemberStep {
  return { state, answer: { verdict, promised: null, accepted: null, ceilingMs: 0, newer: [], ...more } }
}

/** The refusal for a view in which this node is not an acceptor. */
function refuse(state: ReplicaState, name: ViewName): MemberStep {
  const newer = state.known.filter((one) => overlaps(one, name) && one.view.epoch > name.epoch).map((one) => one.view)
  return answer(state, newer.length > 0 ? 'superseded' : 'unknown', { newer: [...new Set(newer)] })
}

function withAcceptor(state: ReplicaState, acceptor: Acceptor): ReplicaState {
  const put = (one: Acceptor): Acceptor => (sameView(one.view, acceptor.view) ? acceptor : one)
  return { ...state, acceptors: state.acceptors.map(put), ending: state.ending.map(put) }
}

/** Like `acceptorOf`, but includes partly replaced views, whose members must still report what replaced them. */
export function anyAcceptorOf(state: ReplicaState, name: ViewName): Acceptor | undefined {
  return acceptorOf(state, name) ?? state.ending.find(({ view }) => sameView(view, name))
}

/**
 * The view that this one is tied to while their merge is undecided. Until then, this member proposes nothing. A later
 * promise also ends the tie: its proposer either never tied the view or knew that the merge had failed.
 */
export function tiedTo({ promised, accepted }: Acceptor): View | undefined {
  return promised?.round === TIE_ROUND ? accepted?.next[0] : undefined
}

/** Unties each view whose merge `views` prove to have failed. Untied views stay fenced. */
function untied(state: ReplicaState, views: readonly View[]): ReplicaState {
  const hasFailed = (acceptor: Acceptor): boolean => {
    const to = tiedTo(acceptor)
    return (
      to !== undefined &&
      views.some((one) => overlaps(one, to) && one.epoch > to.epoch && one.epoch < to.epoch + MERGE_EPOCHS)
    )
  }
  const failed = [...state.acceptors, ...state.ending].filter(hasFailed)
  return failed.reduce((next, one) => withAcceptor(next, { ...one, accepted: null }), state)
}

/** Handles a coordinator's request to store records or to confirm that its view is current. */
export function support(state: ReplicaState, from: Incarnation, name: ViewName, ceilingMs: number): MemberStep {
  const acceptor = acceptorOf(state, name)
  if (acceptor === undefined) return refuse(state, name)
  if (!sameIncarnation(coordinatorOf(acceptor.view), from))
    return answer(state, 'superseded', { newer: [acceptor.view] })
  if (acceptor.promised !== null) return answer(state, 'fenced', { promised: acceptor.promised })
  const raised = ceilingMs > acceptor.ceilingMs ? withAcceptor(state, { ...acceptor, ceilingMs }) : state
  return answer(raised, 'granted')
}

/** Paxos phase 1. The proposer knows that `view` was decided, so a member that missed it installs it first. */
export function prepare(before: ReplicaState, view: View, ballot: Ballot): MemberStep {
  if (!isMember(view, before.self)) return answer(before, 'stranger')
  const state = install(before, [view])
  const acceptor = anyAcceptorOf(state, view)
  if (acceptor === undefined) return refuse(state, view)
  const { promised, accepted, ceilingMs } = acceptor
  if (promised !== null && compareBallots(promised, ballot) > 0) return answer(state, 'outbid', { promised })
  return answer(withAcceptor(state, { ...acceptor, promised: ballot }), 'granted', {
    promised: ballot,
    accepted,
    ceilingMs
  })
}

/** Paxos phase 2: accepts the proposed next views unless a higher ballot has been promised. */
export function accept(state: ReplicaState, name: ViewName, ballot: Ballot, next: readonly View[]): MemberStep {
  const acceptor = anyAcceptorOf(state, name)
  if (acceptor === undefined) return refuse(state, name)
  const { promised } = acceptor
  if (promised !== null && compareBallots(promised, ballot) > 0) return answer(state, 'outbid', { promised })
  // Only a current member of the other view will learn the outcome of the merge.
  if (ballot.round === TIE_ROUND && next.some((to) => acceptorOf(state, to) === undefined))
    return answer(state, 'unknown')
  const accepted = { ballot, next }
  return answer(withAcceptor(state, { ...acceptor, promised: ballot, accepted }), 'granted', { promised: ballot })
}

/**
 * Installs decided views. A view that is outranked anywhere in its range is replaced entirely and serves no more
 * requests. It stays in `known` for the parts with no known successor, because its members may know more.
 */
export function install(before: ReplicaState, views: readonly View[]): ReplicaState {
  const state = untied(before, views)
  let { acceptors, known, ending } = state
  for (const view of views) {
    const overlapping = known.filter((one) => overlaps(one, view))
    if (overlapping.some((one) => isIdentical(one.view, view))) continue
    const above = overlapping.filter((one) => outranks(one.view, view))
    const parts = outside(view, above)
    if (parts.length === 0) continue
    known = [
      ...known.flatMap((one) => (overlapping.includes(one) && !above.includes(one) ? left(one, view) : one)),
      ...parts.map(({ start, end }) => ({ start, end, view }))
    ]
    const joined = isMember(view, state.self) ? [{ view, promised: null, accepted: null, ceilingMs: view.floorMs }] : []
    const replaced = acceptors.filter((one) => overlaps(one.view, view) && outranks(view, one.view))
    ending = [...ending, ...replaced]
    acceptors = acceptors.filter((one) => !replaced.includes(one))
    // If part of this view has been replaced already, this node must help, as a member, to recover the rest.
    if (above.length > 0) ending = [...ending, ...joined]
    else acceptors = [...acceptors, ...joined]
  }
  if (known === state.known) return state
  const isOpen = ({ view }: Acceptor): boolean => unknownAfter(view, known).length > 0
  return { ...state, acceptors, ending: ending.filter(isOpen), known: withinLimit(known, state.self) }
}

/** The parts of a view's range that no known newer view covers. */
export function unknownAfter(view: View, known: readonly Known[]): Arc[] {
  return outside(
    view,
    known.filter((one) => one.view.epoch > view.epoch)
  )
}

function isIdentical(a: View, b: View): boolean {
  return sameView(a, b) && rank(a) === rank(b)
}

function left(one: Known, view: View): Known[] {
  return without(one, view).map((arc) => ({ ...arc, view: one.view }))
}

function withinLimit(known: readonly Known[], self: Incarnation): readonly Known[] {
  if (known.length <= MAX_KNOWN) return known
  const at = known.findIndex((one) => !isMember(one.view, self))
  return at < 0 ? known : known.filter((_, i) => i !== at)
}
