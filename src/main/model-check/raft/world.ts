/** The state of the Raft model, as plain data: a few members and the messages in flight between them. */
import type { Id } from '../../../shared/ring/ids'
import type { RaftView } from '../../../shared/model/services/raft'
import type { AppendAnswer, VoteAnswer, VoteRequest } from '../../chord/services/raft/messages'
import { EMPTY_LOG, type RaftMember } from '../../chord/services/raft/log'
import type { LeaderMessage } from '../../chord/services/raft/log-steps'
import { type PersistentState, type Raft, restart } from '../../chord/services/raft/state'
import { viewOf } from '../../chord/services/raft/status'
import { type RaftHistory, NO_HISTORY } from '../../chord/services/raft/invariants'

export interface Node {
  readonly id: Id
  readonly raft: Raft
  /** What survives a crash. */
  readonly saved: PersistentState
}

/** A request that arrives after its sender has given up, or a late reply. */
export type Late =
  | { readonly type: 'vote request'; readonly request: VoteRequest }
  | { readonly type: 'vote answer'; readonly request: VoteRequest; readonly answer: VoteAnswer }
  | { readonly type: 'log request'; readonly message: LeaderMessage }
  | { readonly type: 'log answer'; readonly message: LeaderMessage; readonly answer: AppendAnswer }

/** How many more of each event may happen. */
export interface Budget {
  /** Candidacies, which also bounds the term. */
  readonly terms: number
  /** Pre-votes. Each one that succeeds is a candidacy in addition to `terms`. */
  readonly preVotes: number
  /** Entries other than those that start a leader's term. */
  readonly entries: number
  /** Crashes with a restart from the saved state. */
  readonly crashes: number
  /** Restarts with a wiped disk. */
  readonly wipes: number
  /** Lost replies. A lost request is equivalent to one that was never sent. */
  readonly lost: number
  /** Requests and replies that arrive late or never. */
  readonly late: number
  /** Retransmissions, which start at the first entry that the follower is not known to have. */
  readonly again: number
  /** Membership changes. */
  readonly changes: number
  /** Log compactions. */
  readonly compactions: number
}

export const NOTHING: Budget = {
  terms: 0,
  preVotes: 0,
  entries: 0,
  crashes: 0,
  wipes: 0,
  lost: 0,
  late: 0,
  again: 0,
  changes: 0,
  compactions: 0
}

export interface World {
  readonly nodes: readonly Node[]
  readonly late: readonly Late[]
  readonly left: Budget
  readonly history: RaftHistory
  /** The violation that the last move caused; empty if none. */
  readonly broken: string
}

/** The initial state: the first `members` nodes form the group with empty logs, and the others may be added. */
export function start(left: Budget, nodes: number, members: number): World {
  const ids = 'abcde'.slice(0, nodes).split('')
  const all = ids.map((id): RaftMember => ({ id, address: id, cell: `${id}1`, isLearner: false }))
  const log = { ...EMPTY_LOG, base: { ...EMPTY_LOG.base, members: all.slice(0, members) } }
  return {
    nodes: all.map(({ id, cell }, at) => {
      const saved: PersistentState = { group: 'g', cell, term: 0, vote: '', log: at < members ? log : EMPTY_LOG }
      return { id, saved, raft: restart(saved) }
    }),
    late: [],
    left,
    history: NO_HISTORY,
    broken: ''
  }
}

const views = new WeakMap<Raft, RaftView | null>()

/** A node's view, with its whole log. */
export function seen(raft: Raft): RaftView | null {
  const known = views.get(raft)
  if (known !== undefined) return known
  const view = viewOf(raft, Infinity)
  views.set(raft, view)
  return view
}
