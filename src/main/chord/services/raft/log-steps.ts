/** How a leader brings its log to the others, as pure steps. */
import type { Answered } from './election-steps'
import { append, baseAt, changedAt, type Content, entryAt, lastIndex, type RaftMember, membersOf } from './log'
import { merge, rebased, termAt } from './log'
import type { AppendAnswer, AppendRequest, SnapshotRequest } from './messages'
import { committed, follow, isSettled, type Progress, type Raft, votersOf } from './state'

/** Entries in one message at most, to whom is known to have those before; others get them one by one. */
const MAX_ENTRIES = 64

/** A leader takes an entry into its log, which may fulfil an order. */
export function propose(raft: Raft, content: Content, operation = ''): Raft {
  return committed({ ...raft, log: append(raft.log, { term: raft.term, content, operation }) })
}

/** Whether the members may be changed now: one change after the other, and none before the leader has committed one of its own entries. */
export function mayChange(raft: Raft): boolean {
  return raft.role === 'leader' && isSettled(raft) && changedAt(raft.log) <= raft.commit
}

/** Changes the members: at most one voter comes or goes, so that any two majorities meet. */
export function change(raft: Raft, members: readonly RaftMember[], operation = ''): Raft {
  const voters = members.filter((one) => !one.isLearner)
  const has = (some: readonly RaftMember[], one: RaftMember): boolean => some.some((other) => other.cell === one.cell)
  const old = votersOf(raft)
  const moved = [...old.filter((one) => !has(voters, one)), ...voters.filter((one) => !has(old, one))]
  if (!mayChange(raft) || moved.length > 1) return raft
  const next = lastIndex(raft.log) + 1
  const others = members
    .filter((one) => one.cell !== raft.cell && !raft.others.some(({ member }) => member.cell === one.cell))
    .map((member) => ({ member, match: 0, next, round: 0, isActive: true }))
  // A member may have another address from now on.
  const known = raft.others.map((one) => ({
    ...one,
    member: members.find(({ cell }) => cell === one.member.cell) ?? one.member
  }))
  return propose({ ...raft, others: [...known, ...others] }, { kind: 'members', members }, operation)
}

/** A leader wants to know whether it still leads: `confirmedRound` tells. */
export function question(raft: Raft): Raft {
  return { ...raft, round: raft.round + 1 }
}

/** Forgets entries that are committed, but for what they came to. */
export function compact(raft: Raft, index = raft.commit): Raft {
  if (index > raft.commit || index <= raft.log.base.index) return raft
  return { ...raft, log: rebased(raft.log, baseAt(raft.log, index)) }
}

/** What a leader says to another member next. */
export type LeaderMessage =
  | { readonly method: 'raftAppend'; readonly request: AppendRequest }
  | { readonly method: 'raftSnapshot'; readonly request: SnapshotRequest }

export function messageTo(raft: Raft, { member, match, next }: Progress): LeaderMessage {
  const { group, cell, term, log, commit, round } = raft
  const envelope = { group, from: cell, to: member.cell, term, round }
  const previousIndex = next - 1
  const previousTerm = termAt(log, previousIndex)
  if (previousTerm === null) return { method: 'raftSnapshot', request: { ...envelope, base: log.base } }
  const first = previousIndex - log.base.index
  const entries = log.entries.slice(first, first + (match > 0 ? MAX_ENTRIES : 1))
  return { method: 'raftAppend', request: { ...envelope, previousIndex, previousTerm, entries, commit } }
}

/** Whether a member has yet to hear something that `sent`, the last message to it, did not say. */
export function isBehind(raft: Raft, { next }: Progress, { request }: LeaderMessage): boolean {
  const isTold = 'commit' in request && request.commit === raft.commit && request.round === raft.round
  return !isTold || next <= lastIndex(raft.log)
}

/** Takes in what the leader's log has behind an entry that both have, and no more of what it has committed than that. */
export function answerAppend(before: Raft, request: AppendRequest): Answered<AppendAnswer> {
  if (request.to !== before.cell) return { raft: before, answer: null }
  if (request.term < before.term) return { raft: before, answer: refused(before, 0) }
  const raft = follow(before, request.term, request.from)
  const { previousIndex, previousTerm, entries } = request
  const isKnown = previousIndex < raft.log.base.index || termAt(raft.log, previousIndex) === previousTerm
  if (!isKnown) return { raft, answer: refused(raft, commonBefore(raft, previousIndex, previousTerm)) }
  const log = merge(raft.log, previousIndex, entries)
  const commit = Math.max(raft.commit, Math.min(request.commit, previousIndex + entries.length))
  return { raft: { ...raft, log, commit }, answer: taken(raft) }
}

/** Takes a base in place of entries that the leader has no more. */
export function answerSnapshot(before: Raft, request: SnapshotRequest): Answered<AppendAnswer> {
  if (request.to !== before.cell) return { raft: before, answer: null }
  if (request.term < before.term) return { raft: before, answer: refused(before, 0) }
  const raft = follow(before, request.term, request.from)
  const { base } = request
  if (base.index <= raft.commit) return { raft, answer: taken(raft) }
  return { raft: { ...raft, log: rebased(raft.log, base), commit: base.index }, answer: taken(raft) }
}

/** What a leader learns from the answer to entries, or to a base. */
export function countAppend(raft: Raft, { request }: LeaderMessage, answer: AppendAnswer): Raft {
  if (answer.term > raft.term) return follow(raft, answer.term)
  if (raft.role !== 'leader' || request.term !== raft.term) return raft
  const heard = (one: Progress): Progress => {
    if (one.member.cell !== request.to) return one
    const round = Math.max(one.round, request.round)
    const came = 'base' in request ? request.base.index : request.previousIndex + request.entries.length
    const match = answer.isTaken ? Math.max(one.match, came) : one.match
    const next = answer.isTaken
      ? match + 1
      : Math.max(match, commonBefore(raft, answer.hintIndex + 1, answer.hintTerm)) + 1
    return { ...one, match, next, round, isActive: true }
  }
  return committed(withoutLeft({ ...raft, others: raft.others.map(heard) }, request))
}

/** Whoever is no member any more is told so, and then nothing. */
function withoutLeft(raft: Raft, request: LeaderMessage['request']): Raft {
  const isTold = 'commit' in request && request.commit >= changedAt(raft.log)
  const isMember = membersOf(raft.log).some((one) => one.cell === request.to)
  return isMember || !isTold ? raft : dismissed(raft, request.to)
}

/** A leader says nothing more to a member. */
export function dismissed(raft: Raft, cell: string): Raft {
  return { ...raft, others: raft.others.filter((one) => one.member.cell !== cell) }
}

function taken({ term }: Raft): AppendAnswer {
  return { term, isTaken: true, hintIndex: 0, hintTerm: 0 }
}

function refused({ term, log }: Raft, hintIndex: number): AppendAnswer {
  return { term, isTaken: false, hintIndex, hintTerm: termAt(log, hintIndex) ?? 0 }
}

/**
 * The last entry before `index` that may be the same in a log that has `term` there: none of a later term is. So both sides skip
 * whole terms, and need a message for each that they differ in at most.
 */
function commonBefore({ log }: Raft, index: number, term: number): number {
  let at = Math.min(index - 1, lastIndex(log))
  while (at > log.base.index && (entryAt(log, at)?.term ?? 0) > term) at--
  return at
}
