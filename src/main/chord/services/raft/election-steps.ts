/** Leader election as pure functions. driver.ts runs the timers and calls, and saves the state before sending. */
import type { VoteRefusal } from '../../../../shared/model/services/raft-events'
import { append, changedAt, lastIndex, lastTerm, membersOf } from './log'
import type { VoteAnswer, VoteRequest } from './messages'
import { committed, follow, isMajority, isUpToDate, mayStand, type Raft } from './state'

/** A member's state after a request, and its reply. The reply is null if the request was addressed to another cell. */
export interface Answered<A> {
  readonly raft: Raft
  readonly answer: A | null
}

/** Handles an election timeout. A leader steps down unless a majority has replied since the last one (check quorum). */
export function doubt(raft: Raft): Raft {
  if (raft.role !== 'leader') return { ...raft, isLed: false }
  const active = raft.others.filter((one) => one.isActive).map((one) => one.member.cell)
  if (!isMajority(raft, [raft.cell, ...active])) return follow(raft, raft.term)
  return { ...raft, others: raft.others.map((one) => ({ ...one, isActive: false })) }
}

/** Starts a pre-vote, which asks whether this member would win an election. */
export function startPreVote(raft: Raft): Raft {
  if (!mayStand(raft) || raft.isOut || raft.role === 'leader') return raft
  const preCandidate: Raft = { ...raft, role: 'asking', leader: '', isLed: false, granted: [raft.cell] }
  return isMajority(preCandidate, preCandidate.granted) ? stand(preCandidate) : preCandidate
}

/** Becomes a candidate in the next term. */
export function stand(raft: Raft): Raft {
  if (!mayStand(raft)) return raft
  const { cell, term } = raft
  const candidate: Raft = { ...follow(raft, term + 1), role: 'candidate', vote: cell, granted: [cell] }
  return isMajority(candidate, candidate.granted) ? lead(candidate) : candidate
}

/** The pre-vote or vote request for another member. */
export function voteRequest(raft: Raft, to: string, isForced: boolean): VoteRequest {
  const { group, cell, term, log, role } = raft
  const isTrial = role === 'asking'
  const last = { lastIndex: lastIndex(log), lastTerm: lastTerm(log) }
  return { group, from: cell, to, term: isTrial ? term + 1 : term, isTrial, isForced, ...last }
}

/**
 * Why a member refuses a vote or pre-vote; null if it grants it. A member with a current leader refuses, or a
 * partitioned member would depose the leader when it returned.
 */
export function refusalOf(raft: Raft, request: VoteRequest): VoteRefusal | null {
  const { from, term, isTrial, isForced } = request
  if (raft.isLed && !isForced) return 'has-leader'
  if (isTrial ? term <= raft.term : term < raft.term) return 'stale-term'
  if (!isUpToDate(raft, request.lastIndex, request.lastTerm)) return 'log-behind'
  // A pre-vote is not exclusive and changes no state: the member that asked first may be unable to reach a majority.
  if (isTrial) return null
  return term === raft.term && raft.vote !== '' && raft.vote !== from ? 'already-voted' : null
}

/** Handles a vote or pre-vote request. A learner votes if asked: the candidate may know that it has been promoted. */
export function answerVote(before: Raft, request: VoteRequest): Answered<VoteAnswer> {
  if (request.to !== before.cell) return { raft: before, answer: null }
  const { from, term, isTrial } = request
  const refusal = refusalOf(before, request)
  const isGranted = refusal === null
  const isOut = hasLeft(before, request)
  const reply = (raft: Raft): Answered<VoteAnswer> => ({ raft, answer: { term: raft.term, isGranted, isOut } })
  if (isTrial) return reply(before)
  const raft = term > before.term && refusal !== 'has-leader' ? follow(before, term) : before
  return reply(isGranted ? { ...raft, vote: from } : raft)
}

/** Whether the committed configuration excludes the candidate, and its log has no later entry to add it back. */
function hasLeft({ log, commit }: Raft, { from, lastIndex: last }: VoteRequest): boolean {
  const isKnown = commit > 0 && changedAt(log) <= commit && last <= commit
  return isKnown && !membersOf(log).some((one) => one.cell === from)
}

/** Counts a vote, but only in the term for which it was requested. */
export function countVote(raft: Raft, request: VoteRequest, answer: VoteAnswer): Raft {
  const isOpen = request.isTrial
    ? raft.role === 'asking' && request.term === raft.term + 1
    : raft.role === 'candidate' && request.term === raft.term
  // Ignore `isOut` in a stale reply: this member may have been added back since.
  if (isOpen && answer.isOut) return { ...follow(raft, raft.term), isOut: true }
  if (answer.term > raft.term) return follow(raft, answer.term)
  if (!isOpen || !answer.isGranted || raft.granted.includes(request.to)) return raft
  const after = { ...raft, granted: [...raft.granted, request.to] }
  if (!isMajority(after, after.granted)) return after
  return after.role === 'asking' ? stand(after) : lead(after)
}

function lead(raft: Raft): Raft {
  const next = lastIndex(raft.log) + 1
  const others = membersOf(raft.log)
    .filter((one) => one.cell !== raft.cell)
    .map((member) => ({ member, match: 0, next, round: 0, isActive: true }))
  const log = append(raft.log, { term: raft.term, content: { kind: 'begin' }, operation: '' })
  return committed({ ...raft, role: 'leader', leader: raft.cell, isLed: true, others, round: 0, log })
}
