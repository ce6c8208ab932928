/** How a group finds its leader, as pure steps. driver.ts waits, asks, and keeps what they come to before anybody hears of it. */
import { append, changedAt, lastIndex, lastTerm, membersOf } from './log'
import type { VoteAnswer, VoteRequest } from './messages'
import { committed, follow, isMajority, isUpToDate, mayStand, type Raft } from './state'

/** What a member knows after a request, and its answer; null where another cell was meant. */
export interface Answered<A> {
  readonly raft: Raft
  readonly answer: A | null
}

/**
 * So long nothing was heard of a leader, or of enough votes, that there may be none. A leader that no majority has answered
 * meanwhile is none either.
 */
export function doubt(raft: Raft): Raft {
  if (raft.role !== 'leader') return { ...raft, isLed: false, tried: '' }
  const heard = raft.others.filter((one) => one.isActive).map((one) => one.member.cell)
  if (!isMajority(raft, [raft.cell, ...heard])) return follow(raft, raft.term)
  return { ...raft, others: raft.others.map((one) => ({ ...one, isActive: false })) }
}

/** Asks whether it would be elected. */
export function startPreVote(raft: Raft): Raft {
  if (!mayStand(raft) || raft.isOut || raft.role === 'leader') return raft
  const asking: Raft = { ...raft, role: 'asking', leader: '', isLed: false, granted: [raft.cell] }
  return isMajority(asking, asking.granted) ? stand(asking) : asking
}

/** Stands for election in the next term. */
export function stand(raft: Raft): Raft {
  if (!mayStand(raft)) return raft
  const { cell, term } = raft
  const candidate: Raft = { ...follow(raft, term + 1), role: 'candidate', vote: cell, granted: [cell] }
  return isMajority(candidate, candidate.granted) ? lead(candidate) : candidate
}

/** What a member that asks or stands says to another one. */
export function voteRequest(raft: Raft, to: string, isForced: boolean): VoteRequest {
  const { group, cell, term, log, role } = raft
  const isTrial = role === 'asking'
  const last = { lastIndex: lastIndex(log), lastTerm: lastTerm(log) }
  return { group, from: cell, to, term: isTrial ? term + 1 : term, isTrial, isForced, ...last }
}

/**
 * Whoever hears a leader stands by it: otherwise a member that was cut off would end its term by coming back. A learner votes
 * when it is asked: whoever asks may know that it is none any more.
 */
export function answerVote(before: Raft, request: VoteRequest): Answered<VoteAnswer> {
  if (request.to !== before.cell) return { raft: before, answer: null }
  const { from, term, isTrial, isForced } = request
  const isOut = hasLeft(before, request)
  const no = (raft: Raft): Answered<VoteAnswer> => ({ raft, answer: { term: raft.term, isGranted: false, isOut } })
  if (before.isLed && !isForced) return no(before)
  const isWorthy = isUpToDate(before, request.lastIndex, request.lastTerm)
  if (isTrial) {
    if (!isWorthy || term <= before.term || !letsTry(before, request)) return no(before)
    return { raft: { ...before, role: 'follower', tried: from }, answer: { term: before.term, isGranted: true, isOut } }
  }
  const raft = term > before.term ? follow(before, term) : before
  if (term < raft.term || !isWorthy || (raft.vote !== '' && raft.vote !== from)) return no(raft)
  return { raft: { ...raft, vote: from }, answer: { term, isGranted: true, isOut } }
}

/** One at a time may try: of two that stand at once both may fail. Whoever tries itself gives way to the longer log, or the later name. */
function letsTry({ role, cell, tried, log }: Raft, { from, ...request }: VoteRequest): boolean {
  if (role === 'follower') return tried === '' || tried === from
  return request.lastTerm > lastTerm(log) || request.lastIndex > lastIndex(log) || from > cell
}

/** Whether the committed members are without whoever asks, and its log has nothing later by which it came back. */
function hasLeft({ log, commit }: Raft, { from, lastIndex: last }: VoteRequest): boolean {
  const isKnown = commit > 0 && changedAt(log) <= commit && last <= commit
  return isKnown && !membersOf(log).some((one) => one.cell === from)
}

/** A vote counts in the term that it was asked for. */
export function countVote(raft: Raft, request: VoteRequest, answer: VoteAnswer): Raft {
  const isOpen = request.isTrial
    ? raft.role === 'asking' && request.term === raft.term + 1
    : raft.role === 'candidate' && request.term === raft.term
  // A late answer says nothing: it may have been taken in again.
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
