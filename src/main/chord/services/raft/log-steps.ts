/** Log replication and membership changes as pure functions. */
import type { Answered } from './election-steps'
import {
  append,
  baseAt,
  changedAt,
  type Content,
  type Entry,
  entryAt,
  lastIndex,
  type RaftMember,
  membersOf
} from './log'
import { fitting, merge, rebased, termAt } from './log'
import type { AppendAnswer, AppendRequest, SnapshotRequest } from './messages'
import { committed, follow, isSettled, type Progress, type Raft, votersOf } from './state'

/** The limit on entries per message. A follower whose match index is unknown is probed with one entry at a time. */
const MAX_ENTRIES = 64

/** Appends an entry to the leader's log, with the id of its client request, if any. */
export function propose(raft: Raft, content: Content, operation = ''): Raft {
  return committed({ ...raft, log: append(raft.log, { term: raft.term, content, operation }) })
}

/** Appends the deletion of an item that the entry at `setAt` set, unless it is gone or the log renews or deletes it. */
export function expire(raft: Raft, name: string, setAt: number): Raft {
  const { base, entries } = raft.log
  const isAbout = ({ content }: Entry): boolean =>
    (content.kind === 'set' || (content.kind === 'delete' && [0, setAt].includes(content.setAt))) &&
    content.name === name
  const isSet = setAt > base.index ? setAt <= raft.commit : base.registry.some((one) => one.setAt === setAt)
  if (!isSet || entries.slice(Math.max(0, setAt - base.index)).some(isAbout)) return raft
  return propose(raft, { kind: 'delete', name, setAt })
}

/** Membership changes run one at a time, and only after the leader has committed an entry in its term. */
export function mayChange(raft: Raft): boolean {
  return raft.role === 'leader' && isSettled(raft) && changedAt(raft.log) <= raft.commit
}

/** Proposes a membership change. At most one voter is added or removed, so old and new majorities overlap. */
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
  // A member's address may have changed.
  const known = raft.others.map((one) => ({
    ...one,
    member: members.find(({ cell }) => cell === one.member.cell) ?? one.member
  }))
  return propose({ ...raft, others: [...known, ...others] }, { kind: 'members', members }, operation)
}

/** Starts a leadership check for a read (read index). `confirmedRound` reports when a majority has acknowledged it. */
export function question(raft: Raft): Raft {
  return { ...raft, round: raft.round + 1 }
}

/** Replaces the committed entries up to `index` with a snapshot. */
export function compact(raft: Raft, index = raft.commit): Raft {
  if (index > raft.commit || index <= raft.log.base.index) return raft
  return { ...raft, log: rebased(raft.log, baseAt(raft.log, index)) }
}

/** The leader's next message to a member. */
export type LeaderMessage =
  | { readonly method: 'raftAppend'; readonly request: AppendRequest }
  | { readonly method: 'raftSnapshot'; readonly request: SnapshotRequest }

export function messageTo(raft: Raft, { member, match, next }: Progress, maxBytes = Infinity): LeaderMessage {
  const { group, cell, term, log, commit, round } = raft
  const envelope = { group, from: cell, to: member.cell, term, round }
  const previousIndex = next - 1
  const previousTerm = termAt(log, previousIndex)
  if (previousTerm === null) return { method: 'raftSnapshot', request: { ...envelope, base: log.base } }
  const first = previousIndex - log.base.index
  const entries = fitting(log.entries.slice(first, first + (match > 0 ? MAX_ENTRIES : 1)), maxBytes)
  return { method: 'raftAppend', request: { ...envelope, previousIndex, previousTerm, entries, commit } }
}

/** Whether a member needs more than the last message sent to it contained. */
export function isBehind(raft: Raft, { next }: Progress, { request }: LeaderMessage): boolean {
  const wasSent = 'commit' in request && request.commit === raft.commit && request.round === raft.round
  return !wasSent || next <= lastIndex(raft.log)
}

/** Handles AppendEntries. The commit index advances no further than the entries that this request shows to match. */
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

/** Handles InstallSnapshot, which the leader sends in place of entries that it has compacted. */
export function answerSnapshot(before: Raft, request: SnapshotRequest): Answered<AppendAnswer> {
  if (request.to !== before.cell) return { raft: before, answer: null }
  if (request.term < before.term) return { raft: before, answer: refused(before, 0) }
  const raft = follow(before, request.term, request.from)
  const { base } = request
  if (base.index <= raft.commit) return { raft, answer: taken(raft) }
  return { raft: { ...raft, log: rebased(raft.log, base), commit: base.index }, answer: taken(raft) }
}

/** Updates the leader from a reply to AppendEntries or InstallSnapshot. */
export function countAppend(raft: Raft, { request }: LeaderMessage, answer: AppendAnswer): Raft {
  if (answer.term > raft.term) return follow(raft, answer.term)
  if (raft.role !== 'leader' || request.term !== raft.term) return raft
  const updated = (one: Progress): Progress => {
    if (one.member.cell !== request.to) return one
    const round = Math.max(one.round, request.round)
    const came = 'base' in request ? request.base.index : request.previousIndex + request.entries.length
    const match = answer.isTaken ? Math.max(one.match, came) : one.match
    const next = answer.isTaken
      ? match + 1
      : Math.max(match, commonBefore(raft, answer.hintIndex + 1, answer.hintTerm)) + 1
    return { ...one, match, next, round, isActive: true }
  }
  return committed(withoutLeft({ ...raft, others: raft.others.map(updated) }, request))
}

/** Stops replicating to a removed member once it has been sent the commit of its removal. */
function withoutLeft(raft: Raft, request: LeaderMessage['request']): Raft {
  const wasSent = 'commit' in request && request.commit >= changedAt(raft.log)
  const isMember = membersOf(raft.log).some((one) => one.cell === request.to)
  return isMember || !wasSent ? raft : dismissed(raft, request.to)
}

/** Stops replicating to a member. */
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
 * The last entry before `index` that could match a log with `term` at that position; no entry of a later term can. Both
 * sides skip whole terms this way, so they need at most one message per conflicting term.
 */
function commonBefore({ log }: Raft, index: number, term: number): number {
  let at = Math.min(index - 1, lastIndex(log))
  while (at > log.base.index && (entryAt(log, at)?.term ?? 0) > term) at--
  return at
}
