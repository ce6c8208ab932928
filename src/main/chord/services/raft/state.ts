/** The state of a Raft member, and pure functions over it (Ongaro, "Consensus: Bridging Theory and Practice", 2014). */
import { majorityOf } from '../../../../shared/ring/consistency'
import { changedAt, lastIndex, lastTerm, type Log, type RaftMember, membersOf, termAt } from './log'

/** The state that must survive a crash. It is saved as JSON. */
export interface PersistentState {
  readonly group: string
  /** The cell is a member's identity: a random id for this saved state. A node that loses the state gets a new cell. */
  readonly cell: string
  readonly term: number
  /** The cell that this member voted for in this term; empty for none. */
  readonly vote: string
  readonly log: Log
}

/** The leader's replication progress for another member. */
export interface Progress {
  readonly member: RaftMember
  /** The index of the last entry known to be in both logs. */
  readonly match: number
  /** The index of the next entry to send. */
  readonly next: number
  /** The last leadership check that the member has acknowledged. */
  readonly round: number
  /** Whether the member has replied since the last quorum check. */
  readonly isActive: boolean
}

export interface Raft extends PersistentState {
  /** `asking` is the pre-candidate role, during a pre-vote. */
  readonly role: 'follower' | 'asking' | 'candidate' | 'leader'
  /** The leader's cell; empty if unknown. */
  readonly leader: string
  /** Whether this member leads or has recently heard from the leader. If so, it refuses to vote. */
  readonly isLed: boolean
  /** Whether it has learned of its removal. It then stays idle until a leader contacts it. */
  readonly isOut: boolean
  /** The commit index. */
  readonly commit: number
  /** The cells that granted this member their pre-vote or vote. */
  readonly granted: readonly string[]
  /** On a leader, the progress of every other member that receives the log. */
  readonly others: readonly Progress[]
  readonly round: number
}

/** The state of a member that starts from its persistent state. */
export function restart({ group, cell, term, vote, log }: PersistentState): Raft {
  const quiet = {
    role: 'follower',
    leader: '',
    isLed: false,
    isOut: false,
    granted: [],
    others: [],
    round: 0
  } as const
  return { group, cell, term, vote, log, commit: log.base.index, ...quiet }
}

/** Becomes a follower in `term`, which is the current term or a later one. */
export function follow(raft: Raft, term: number, leader = ''): Raft {
  const vote = term > raft.term ? '' : raft.vote
  return {
    ...raft,
    term,
    vote,
    role: 'follower',
    leader,
    isLed: leader !== '',
    isOut: false,
    granted: [],
    others: []
  }
}

export function votersOf(raft: Raft): readonly RaftMember[] {
  return membersOf(raft.log).filter((one) => !one.isLearner)
}

export function isVoter(raft: Raft): boolean {
  return votersOf(raft).some((one) => one.cell === raft.cell)
}

/**
 * Whether the member may campaign. A removed voter still may until its removal is committed, because the others may
 * need entries that only its log has.
 */
export function mayStand(raft: Raft): boolean {
  const { log, cell, commit } = raft
  const at = changedAt(log)
  if (isVoter(raft)) return true
  const before = { ...log, entries: log.entries.slice(0, Math.max(0, at - log.base.index - 1)) }
  return at > commit && membersOf(before).some((one) => one.cell === cell && !one.isLearner)
}

export function isMajority(raft: Raft, cells: readonly string[]): boolean {
  const voters = votersOf(raft)
  return voters.filter((one) => cells.includes(one.cell)).length >= majorityOf(voters.length)
}

/** The highest value that a majority has reached, by the leader's progress table. `own` is the leader's value. */
function reachedBy(raft: Raft, own: number, of: (one: Progress) => number): number {
  const numbers = votersOf(raft).map(({ cell }) => {
    if (cell === raft.cell) return own
    const other = raft.others.find((one) => one.member.cell === cell)
    return other === undefined ? 0 : of(other)
  })
  // A group with no members left needs no quorum.
  return numbers.sort((a, b) => b - a)[majorityOf(numbers.length) - 1] ?? own
}

/** The last leadership check that a majority has acknowledged. */
export function confirmedRound(raft: Raft): number {
  return reachedBy(raft, raft.round, (one) => one.round)
}

/** Whether the leader has committed an entry in its own term, and so knows of every committed entry. */
export function isSettled(raft: Raft): boolean {
  return termAt(raft.log, raft.commit) === raft.term
}

/**
 * Advances the leader's commit index. Only an entry of its own term commits by majority: an older one may still be
 * overwritten (figure 8 of the paper), and commits with the first new entry. A removed leader steps down once its
 * removal is committed.
 */
export function committed(raft: Raft): Raft {
  if (raft.role !== 'leader') return raft
  const reached = reachedBy(raft, lastIndex(raft.log), (one) => one.match)
  if (reached <= raft.commit || termAt(raft.log, reached) !== raft.term) return raft
  const after = { ...raft, commit: reached }
  const isOut = !isVoter(after) && changedAt(after.log) <= reached
  return isOut ? follow(after, after.term) : after
}

/**
 * The outcome of an entry that this member appended as leader; null while undecided. It is `unknown` if another
 * leader's snapshot has replaced the log, or the node has joined another group.
 */
export function fateOf(
  { cell, log, commit }: Raft,
  written: { readonly cell: string; readonly term: number },
  index: number
): 'committed' | 'replaced' | 'unknown' | null {
  if (cell !== written.cell) return 'unknown'
  if (commit < index) return null
  const term = termAt(log, Math.max(index, log.base.index)) ?? 0
  // A snapshot from the same term contains everything that its leader appended earlier.
  if (term === written.term) return 'committed'
  return index < log.base.index && term > written.term ? 'unknown' : 'replaced'
}

/** The election restriction: whether a log with this last index and term is at least as up to date as this one. */
export function isUpToDate({ log }: Raft, index: number, term: number): boolean {
  return term > lastTerm(log) || (term === lastTerm(log) && index >= lastIndex(log))
}
