/** What a member of a group knows, as plain data, and what follows from it (Ongaro, "Consensus: Bridging Theory and Practice", 2014). */
import { majorityOf } from '../../../../shared/consistency'
import { changedAt, lastIndex, lastTerm, type Log, type RaftMember, membersOf, termAt } from './log'

/** What must outlive a crash. */
export interface PersistentState {
  readonly group: string
  /** Names what is kept here, and with it the member; drawn anew wherever nothing is kept. */
  readonly cell: string
  readonly term: number
  /** The cell that got this member's vote in this term; empty for none. */
  readonly vote: string
  readonly log: Log
}

/** What a leader knows of another member. */
export interface Progress {
  readonly member: RaftMember
  /** The last entry that both are known to have. */
  readonly match: number
  /** The entry that it gets next. */
  readonly next: number
  /** The last question whether this one leads that it has answered. */
  readonly round: number
  /** Has answered since the quorum was last checked. */
  readonly isActive: boolean
}

export interface Raft extends PersistentState {
  /** `asking`: whether it would be elected. */
  readonly role: 'follower' | 'asking' | 'candidate' | 'leader'
  /** The leader's cell; empty for none that is known. */
  readonly leader: string
  /** Heard the leader not long ago, or leads: votes for nobody else. */
  readonly isLed: boolean
  /** Heard that it is no member any more; it sleeps until a leader says otherwise. */
  readonly isOut: boolean
  /** Whom it let try not long ago; empty for nobody. */
  readonly tried: string
  /** The last entry that is known to be committed. */
  readonly commit: number
  /** Who would vote, or voted, for this one. */
  readonly granted: readonly string[]
  /** Of a leader: all others that are to have the log. */
  readonly others: readonly Progress[]
  readonly round: number
}

/** A member that starts with what it has kept. */
export function restart({ group, cell, term, vote, log }: PersistentState): Raft {
  const quiet = {
    role: 'follower',
    leader: '',
    isLed: false,
    isOut: false,
    tried: '',
    granted: [],
    others: [],
    round: 0
  } as const
  return { group, cell, term, vote, log, commit: log.base.index, ...quiet }
}

/** Follows in this term, which is its own or a later one. */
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
    tried: '',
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
 * Whether it may be elected. One that a change leaves out still may until that is committed: the others may need what only its
 * log has.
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

/** The highest number that a majority has reached, by what a leader knows of each member; `own` is that of the leader. */
function reachedBy(raft: Raft, own: number, of: (one: Progress) => number): number {
  const numbers = votersOf(raft).map(({ cell }) => {
    if (cell === raft.cell) return own
    const other = raft.others.find((one) => one.member.cell === cell)
    return other === undefined ? 0 : of(other)
  })
  // A group that has no members left needs nobody.
  return numbers.sort((a, b) => b - a)[majorityOf(numbers.length) - 1] ?? own
}

/** The last question whether this one leads that a majority has answered. */
export function confirmedRound(raft: Raft): number {
  return reachedBy(raft, raft.round, (one) => one.round)
}

/** Whether an entry of the leader's own term is committed: then it knows of every entry that is. */
export function isSettled(raft: Raft): boolean {
  return termAt(raft.log, raft.commit) === raft.term
}

/**
 * A leader commits what a majority has, of its own term alone: an older entry on a majority may yet be overwritten (figure 8 of
 * the paper), and is committed with the first new one. One that is no member any more leads until that is committed.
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
 * What became of an entry that this one wrote as a leader; null while that is open. Where another leader's base took the place of
 * the log, or the node is in another group by now, nobody here can tell.
 */
export function fateOf(
  { cell, log, commit }: Raft,
  written: { readonly cell: string; readonly term: number },
  index: number
): 'committed' | 'replaced' | 'unknown' | null {
  if (cell !== written.cell) return 'unknown'
  if (commit < index) return null
  const term = termAt(log, Math.max(index, log.base.index)) ?? 0
  // A base of the same term has all that its leader wrote before.
  if (term === written.term) return 'committed'
  return index < log.base.index && term > written.term ? 'unknown' : 'replaced'
}

/** Whether a log that ends so has all that this one may have committed. */
export function isUpToDate({ log }: Raft, index: number, term: number): boolean {
  return term > lastTerm(log) || (term === lastTerm(log) && index >= lastIndex(log))
}
