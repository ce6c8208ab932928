/** Mutants of Raft, each a small bug in one step, with the small configuration in which the checker must catch it. */
import { majorityOf } from '../../../../shared/ring/consistency'
import { answerVote, countVote } from '../../../chord/services/raft/election-steps'
import { append, lastIndex, type Log, membersOf } from '../../../chord/services/raft/log'
import { answerAppend, countAppend } from '../../../chord/services/raft/log-steps'
import type { Raft } from '../../../chord/services/raft/state'
import type { GroupCheckOptions } from '../../raft/check'
import { type GroupRules, RULES } from '../../raft/moves'
import { type Budget, NOTHING } from '../../raft/world'

export interface GroupMutant extends GroupCheckOptions {
  /** A one-line description of the bug. */
  readonly fault: string
  /** The predicate that it violates. */
  readonly predicate: string
}

function mutant(
  name: string,
  fault: string,
  predicate: string,
  rules: Partial<GroupRules>,
  budget: Partial<Budget>,
  more: Partial<GroupCheckOptions> = {}
): [string, GroupMutant] {
  return [
    name,
    { fault, predicate, budget: { ...NOTHING, ...budget }, ...more, rules: { ...RULES, ...rules }, maxStates: 50_000 }
  ]
}

/** Figure 8 of the paper with three members: an entry of term 1 is replicated to a majority in term 3. */
export const FIGURE_8 = [
  ...['a stands', 'a asks b for its vote', 'c stands', 'c stands', 'c asks b for its vote'],
  ...['a stands', 'a stands', 'a asks b for its vote', 'a brings b 3', 'a brings b 1']
] as const

/** A membership change is uncommitted, and the next leader does not know of it. */
const TWO_CHANGES = [
  ...['a stands', 'a asks b for its vote', 'a asks c for its vote', 'a brings b 1', 'a brings c 1', 'a brings d 1'],
  ...['a changes to a b c d e', 'a brings e 1', 'a brings e 1', 'a brings e 1'],
  ...['b stands', 'b asks c for its vote', 'b asks d for its vote']
] as const

const withCommit = (raft: Raft, commit: number): Raft => (commit > raft.commit ? { ...raft, commit } : raft)

/** Truncates the log after `index`. */
const cut = (log: Log, index: number): Log => ({ ...log, entries: log.entries.slice(0, index - log.base.index) })

const VOTES = [
  mutant(
    'pre-vote-by-name',
    'of two pre-candidates, the one with the higher name refuses the other',
    'E1',
    {
      answerVote(raft, request) {
        const isRefused = request.isTrial && raft.role === 'asking' && request.from < raft.cell
        return isRefused
          ? { raft, answer: { term: raft.term, isGranted: false, isOut: false } }
          : answerVote(raft, request)
      }
    },
    { preVotes: 1 }
  ),
  mutant(
    'vote-unkept',
    'a member answers before its vote is saved',
    'R1',
    { keep: (before, raft) => ({ ...RULES.keep(before, raft), vote: '' }) },
    { terms: 2, crashes: 1 }
  ),
  mutant(
    'old-votes-counted',
    'a candidate counts votes that it got in an earlier term',
    'R1',
    { countVote: (raft, request, answer) => countVote(raft, { ...request, term: raft.term }, answer) },
    { terms: 4, late: 1 },
    { after: ['a stands', 'a asks b for its vote, the answer is late', 'a stands'] }
  ),
  mutant(
    'emptied-disk-votes',
    'a node with an emptied disk votes as the member that it was',
    'R1',
    { answerVote: (raft, request) => answerVote(raft, { ...request, to: raft.cell }) },
    { terms: 2, wipes: 1 }
  ),
  mutant(
    'logs-not-compared',
    'a member votes for a candidate whose log is behind its own',
    'R4',
    { answerVote: (raft, request) => answerVote(raft, { ...request, lastTerm: Infinity }) },
    { terms: 3 }
  )
]

const LOGS = [
  mutant(
    'old-terms-counted',
    'a leader commits entries of earlier terms by counting who has them',
    'R4',
    {
      countAppend(raft, message, answer) {
        const after = countAppend(raft, message, answer)
        const has = [lastIndex(after.log), ...after.others.map((one) => one.match)].sort((a, b) => b - a)
        return after.role === 'leader' ? withCommit(after, has[majorityOf(has.length) - 1] ?? 0) : after
      }
    },
    { terms: 7 },
    { after: FIGURE_8 }
  ),
  mutant(
    'late-append-cuts',
    'a member ends its log where the entries of a message end',
    'R4',
    {
      answerAppend(raft, request) {
        const { raft: after, answer } = answerAppend(raft, request)
        if (answer?.isTaken !== true || request.entries.length === 0) return { raft: after, answer }
        return { raft: { ...after, log: cut(after.log, request.previousIndex + request.entries.length) }, answer }
      }
    },
    { terms: 2, entries: 1, late: 1 },
    { after: ['a stands', 'a asks b for its vote', 'a brings b 1, the request is late'] }
  ),
  mutant(
    'uncompared-committed',
    'a member commits entries of its own that the leader has not compared',
    'R5',
    {
      answerAppend(raft, request) {
        const { raft: after, answer } = answerAppend(raft, request)
        if (answer?.isTaken !== true) return { raft: after, answer }
        return { raft: withCommit(after, Math.min(request.commit, lastIndex(after.log))), answer }
      }
    },
    { terms: 2, entries: 1, again: 1 },
    { after: ['a stands', 'a asks b for its vote', 'a brings b 1', 'a writes'] }
  ),
  mutant(
    'members-too-soon',
    'a leader changes the members before it has committed an entry of its own',
    'R4',
    {
      change(raft, members) {
        if (raft.role !== 'leader' || members.length === membersOf(raft.log).length) return raft
        const others = members
          .filter((one) => one.cell !== raft.cell && !raft.others.some(({ member }) => member.cell === one.cell))
          .map((member) => ({ member, match: 0, next: lastIndex(raft.log) + 1, round: 0, isActive: true }))
        const log = append(raft.log, { term: raft.term, content: { kind: 'members', members }, operation: '' })
        return { ...raft, log, others: [...raft.others, ...others] }
      }
    },
    { terms: 4, changes: 2 },
    { nodes: 5, members: 4, after: [...TWO_CHANGES, 'b changes to b c d', 'b brings c 2', 'b brings c 2'] }
  )
]

export const GROUP_MUTANTS: ReadonlyMap<string, GroupMutant> = new Map([...VOTES, ...LOGS])
