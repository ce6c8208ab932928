/** What observers get to see of a member, and what it tells. */
import type { Id } from '../../../../shared/ids'
import type { RaftView } from '../../../../shared/services/raft'
import type { EventFields } from '../../../../shared/services/words'
import { type Content, entryAt, lastIndex, type RaftMember, membersOf } from './log'
import { isVoter, type Raft } from './state'

/** Entries in a view: the end of the log. */
const SHOWN = 16
/** A value that is longer is cut there, as the log shows it. */
const SHOWN_CHARS = 40

/** Null for a node that is no member, or none any more. */
export function viewOf(raft: Raft, shown = SHOWN): RaftView | null {
  const members = membersOf(raft.log)
  const isMember = members.some((one) => one.cell === raft.cell) && !raft.isOut
  // A leader that goes leads until that is committed.
  if (!isMember && raft.role === 'follower') return null
  const { group, role, term, log, commit, granted } = raft
  const first = Math.max(log.base.index, lastIndex(log) - shown)
  const entries = log.entries.slice(first - log.base.index)
  return {
    group,
    role: role === 'asking' ? 'candidate' : role === 'follower' && !isVoter(raft) ? 'learner' : role,
    term,
    leader: idOf(members, raft.leader),
    vote: idOf(members, raft.vote),
    votes: granted.flatMap((cell) => idOf(members, cell) ?? []),
    members: members.map(({ id, isLearner }) => ({ id, isLearner })),
    commit,
    last: lastIndex(log),
    entries: entries.map((entry, i) => ({ index: first + i + 1, term: entry.term, text: textOf(entry.content) }))
  }
}

/** Whether observers see a difference. */
export function isSeen(before: Raft | null, { role, term, vote, leader, commit, log, granted, isOut }: Raft): boolean {
  if (before === null || before.role !== role || before.term !== term || before.vote !== vote) return true
  if (before.leader !== leader || before.commit !== commit || before.log !== log) return true
  return before.granted !== granted || before.isOut !== isOut
}

/** What happened between two states that belongs into the log of the run; what all members come to is told by the leader. */
export function eventsBetween(before: Raft | null, after: Raft): [what: string, facts: EventFields][] {
  const { group, role, term, vote, log, commit } = after
  const members = membersOf(log)
  const news: [string, EventFields][] = []
  if (role !== before?.role && (role === 'leader' || role === 'candidate')) news.push(['role', { group, role, term }])
  if (vote !== '' && vote !== after.cell && (vote !== before?.vote || term !== before.term))
    news.push(['vote', { term, for: idOf(members, vote) ?? '' }])
  if (role !== 'leader') return news
  for (let index = (before?.commit ?? 0) + 1; index <= commit; index++) {
    const entry = entryAt(log, index)
    // That a leader begins is told already.
    if (entry === undefined || entry.content.kind === 'begin') continue
    news.push(['commit', { index, term: entry.term, text: textOf(entry.content) }])
    if (entry.content.kind === 'members') news.push(['members', { members: entry.content.members.map(({ id }) => id) }])
  }
  return news
}

function idOf(members: readonly RaftMember[], cell: string): Id | null {
  return members.find((one) => one.cell === cell)?.id ?? null
}

function textOf(content: Content): string {
  switch (content.kind) {
    case 'begin':
      return 'begin'
    case 'members':
      return `members ${content.members.map(({ id, isLearner }) => `${id.slice(0, 4)}${isLearner ? '?' : ''}`).join(' ')}`
    case 'set':
      return `${content.name} = ${content.value.slice(0, SHOWN_CHARS)}`
    case 'delete':
      return `${content.name} gone`
  }
}
