/**
 * What a member of views promises, as pure steps: whom it supports, when it is fenced, what it accepted, and which views
 * it knows of. The members of a view are the acceptors of one decision, which view comes next (Lamport's single-decree
 * Paxos): whoever promised a ballot supports the coordinator of the old view no more. The driver is replica.ts.
 */
import type { Id } from '../../../shared/ids'
import { type Arc, overlaps, without } from '../arcs'
import { type Incarnation, sameIncarnation } from '../incarnation'
import { coordinatorOf, isMember, sameView, type View, type ViewName, textOf } from './view'

/** Orders the proposals of one decision: by round, then by who makes them. */
export interface Ballot {
  readonly round: number
  readonly proposer: string
}

/** What a member accepted: the next views, under the ballot of who proposed them. */
export interface AcceptedProposal {
  readonly ballot: Ballot
  readonly next: readonly View[]
}

/** This node as a member of one view, which no newer one has replaced as far as it knows: an acceptor of Paxos. */
export interface Acceptor {
  readonly view: View
  /** The highest ballot that it promised; then it is fenced: it supports the coordinator no more. */
  readonly promised: Ballot | null
  readonly accepted: AcceptedProposal | null
  /** No version given in this view with this member's support has a later wall time. */
  readonly ceilingMs: number
}

/** The newest view known of an arc, which may be what newer ones left of it. */
export interface Known {
  readonly start: Id
  readonly end: Id
  readonly view: View
}

/** All that a node knows of views. Never changed in place; arcs of its own views, and of known ones, do not overlap. */
export interface ReplicaState {
  readonly self: Incarnation
  readonly acceptors: readonly Acceptor[]
  /**
   * Views for which only some of the next views are known. This node stays their acceptor, so that the rest can be recovered
   * if the proposer died.
   */
  readonly ending: readonly Acceptor[]
  readonly known: readonly Known[]
}

/** What a member answers who is asked for its support, its promise, or its acceptance. */
export type AcceptorVerdict =
  | 'granted'
  /** The next view is being decided: this one is over, whatever comes of it. */
  | 'fenced'
  /** Another ballot was promised. */
  | 'outbid'
  /** A newer view holds for some of the arc. */
  | 'superseded'
  /** Never heard of it. */
  | 'unknown'
  /** The view means another node, or another life of this one. */
  | 'stranger'

/** A verdict with what the asker has to know beside it. */
export interface AcceptorReply {
  readonly verdict: AcceptorVerdict
  readonly promised: Ballot | null
  readonly accepted: AcceptedProposal | null
  readonly ceilingMs: number
  /** What holds for the arc as far as this node knows, when the view asked about does not. */
  readonly newer: readonly View[]
}

/** What a member knows after a step, and what it answers. */
export interface MemberStep {
  readonly state: ReplicaState
  readonly answer: AcceptorReply
}

/** Views known at most; the oldest of those that this node is no member of go first. */
const MAX_KNOWN = 1024

/** The round by which a coordinator ties a view to another (merges.ts). It lies below all proposals, so it needs no `prepare`. */
export const TIE_ROUND = 0
/** A merged view skips this many epochs. So a view with an epoch in between shows that the merge did not happen. */
export const MERGE_EPOCHS = 16

/** A node that is a member of nothing and has heard of nothing. */
export function noViews(self: Incarnation): ReplicaState {
  return { self, acceptors: [], ending: [], known: [] }
}

/** Positive when `a` is the higher ballot. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round - b.round || (a.proposer < b.proposer ? -1 : a.proposer > b.proposer ? 1 : 0)
}

/** What this node promised as a member of the view; undefined where it is none. */
export function acceptorOf(state: ReplicaState, name: ViewName): Acceptor | undefined {
  return state.acceptors.find(({ view }) => sameView(view, name))
}

/**
 * Whether `a` holds where both lie. By epoch; two views of one epoch come only of a decision made without those who were
 * thought dead, and then all nodes prefer the same one.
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

/** Why a view that this node is no member of is refused. */
function refuse(state: ReplicaState, name: ViewName): MemberStep {
  const newer = state.known.filter((one) => overlaps(one, name) && one.view.epoch > name.epoch).map((one) => one.view)
  return answer(state, newer.length > 0 ? 'superseded' : 'unknown', { newer: [...new Set(newer)] })
}

function withAcceptor(state: ReplicaState, acceptor: Acceptor): ReplicaState {
  const put = (one: Acceptor): Acceptor => (sameView(one.view, acceptor.view) ? acceptor : one)
  return { ...state, acceptors: state.acceptors.map(put), ending: state.ending.map(put) }
}

/** As `acceptorOf`, also for a view that was replaced in part: its members have to tell by what. */
export function anyAcceptorOf(state: ReplicaState, name: ViewName): Acceptor | undefined {
  return acceptorOf(state, name) ?? state.ending.find(({ view }) => sameView(view, name))
}

/**
 * The view that this one is tied to, as long as that one may decide to merge them; until then this member proposes nothing.
 * A later promise ends it too: its proposer had either never tied the view, or knew that the merge failed.
 */
export function tiedTo({ promised, accepted }: Acceptor): View | undefined {
  return promised?.round === TIE_ROUND ? accepted?.next[0] : undefined
}

/** Unties the views whose merge has failed, as one of `views` shows. They stay fenced. */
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

/** The coordinator asks for support: to take records in, or to confirm that its view holds. */
export function support(state: ReplicaState, from: Incarnation, name: ViewName, ceilingMs: number): MemberStep {
  const acceptor = acceptorOf(state, name)
  if (acceptor === undefined) return refuse(state, name)
  if (!sameIncarnation(coordinatorOf(acceptor.view), from))
    return answer(state, 'superseded', { newer: [acceptor.view] })
  if (acceptor.promised !== null) return answer(state, 'fenced', { promised: acceptor.promised })
  const raised = ceilingMs > acceptor.ceilingMs ? withAcceptor(state, { ...acceptor, ceilingMs }) : state
  return answer(raised, 'granted')
}

/** A proposer asks for a promise. It knows the view as decided, so a member that has not heard of it yet begins it here. */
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

/** A proposer asks to accept what comes next. */
export function accept(state: ReplicaState, name: ViewName, ballot: Ballot, next: readonly View[]): MemberStep {
  const acceptor = anyAcceptorOf(state, name)
  if (acceptor === undefined) return refuse(state, name)
  const { promised } = acceptor
  if (promised !== null && compareBallots(promised, ballot) > 0) return answer(state, 'outbid', { promised })
  // Only who is still in the other view hears what follows on it.
  if (ballot.round === TIE_ROUND && next.some((to) => acceptorOf(state, to) === undefined))
    return answer(state, 'unknown')
  const accepted = { ballot, next }
  return answer(withAcceptor(state, { ...acceptor, promised: ballot, accepted }), 'granted', { promised: ballot })
}

/**
 * Views that were decided. One that overlaps with another that outranks it was replaced as a whole: nobody serves by it any
 * more. What no newer view is known of is still known by it, for it says who may know more.
 */
export function install(before: ReplicaState, views: readonly View[]): ReplicaState {
  const state = untied(before, views)
  let { acceptors, known, ending } = state
  for (const view of views) {
    const there = known.filter((one) => overlaps(one, view))
    if (there.some((one) => sameMembers(one.view, view))) continue
    const above = there.filter((one) => outranks(one.view, view))
    const parts = outside(view, above)
    if (parts.length === 0) continue
    known = [
      ...known.flatMap((one) => (there.includes(one) && !above.includes(one) ? left(one, view) : one)),
      ...parts.map(({ start, end }) => ({ start, end, view }))
    ]
    const own = isMember(view, state.self) ? [{ view, promised: null, accepted: null, ceilingMs: view.floorMs }] : []
    if (above.length > 0) {
      // Part of this view is already replaced. As a member, this node must help to find out what replaced the rest.
      ending = [...ending, ...own]
      continue
    }
    ending = [...ending, ...acceptors.filter((one) => overlaps(one.view, view))]
    acceptors = [...acceptors.filter((one) => !overlaps(one.view, view)), ...own]
  }
  if (known === state.known) return state
  const isOpen = ({ view }: Acceptor): boolean => unknownAfter(view, known).length > 0
  return { ...state, acceptors, ending: ending.filter(isOpen), known: bounded(known, state.self) }
}

/** What of the arc of a view lies in no newer one that is known. */
export function unknownAfter(view: View, known: readonly Known[]): Arc[] {
  return outside(
    view,
    known.filter((one) => one.view.epoch > view.epoch)
  )
}

function outside(arc: Arc, parts: readonly Arc[]): Arc[] {
  return parts.reduce<Arc[]>((left, part) => left.flatMap((one) => without(one, part)), [arc])
}

function sameMembers(a: View, b: View): boolean {
  return sameView(a, b) && rank(a) === rank(b)
}

function left(one: Known, view: View): Known[] {
  return without(one, view).map((arc) => ({ ...arc, view: one.view }))
}

function bounded(known: readonly Known[], self: Incarnation): readonly Known[] {
  if (known.length <= MAX_KNOWN) return known
  const at = known.findIndex((one) => !isMember(one.view, self))
  return at < 0 ? known : known.filter((_, i) => i !== at)
}
