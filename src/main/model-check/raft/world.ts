/** A few members of a group and the messages between them: the states that the exhaustive check of Raft goes through. All of it is plain data. */
import type { Id } from '../../../shared/ids'
import type { RaftView } from '../../../shared/services/raft'
import type { AppendAnswer, VoteAnswer, VoteRequest } from '../../chord/services/raft/messages'
import { EMPTY_LOG, type RaftMember } from '../../chord/services/raft/log'
import type { LeaderMessage } from '../../chord/services/raft/log-steps'
import { type PersistentState, type Raft, restart } from '../../chord/services/raft/state'
import { viewOf } from '../../chord/services/raft/status'
import { type RaftHistory, NO_HISTORY } from '../../chord/services/raft/invariants'

export interface Node {
  readonly id: Id
  readonly raft: Raft
  /** What a crash leaves. */
  readonly saved: PersistentState
}

/** A message that comes when its sender has given up, or an answer that comes late. */
export type Late =
  | { readonly type: 'vote request'; readonly request: VoteRequest }
  | { readonly type: 'vote answer'; readonly request: VoteRequest; readonly answer: VoteAnswer }
  | { readonly type: 'log request'; readonly message: LeaderMessage }
  | { readonly type: 'log answer'; readonly message: LeaderMessage; readonly answer: AppendAnswer }

/** What may still happen. */
export interface Budget {
  /** Elections that somebody stands for; the last term is as high. */
  readonly terms: number
  /** Entries beside those with which leaders begin. */
  readonly entries: number
  /** Members that crash and start again, with what they kept. */
  readonly crashes: number
  /** Members that start again with an emptied disk. */
  readonly wipes: number
  /** Answers that never come. A request that gets lost is one that was not sent. */
  readonly lost: number
  /** Requests and answers that come late, or never. */
  readonly late: number
  /** Messages that begin with the first entry that the other is not known to have, though it was sent before. */
  readonly again: number
  /** Changes of the members. */
  readonly changes: number
  /** Logs that are compacted. */
  readonly compactions: number
}

export const NOTHING: Budget = {
  terms: 0,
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
  /** What the last move broke; empty for nothing. */
  readonly broken: string
}

/** `members` of these nodes are in the group, with nothing in their logs; the others may come into it. */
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

/** How a node looks, with all of its log. */
export function seen(raft: Raft): RaftView | null {
  const known = views.get(raft)
  if (known !== undefined) return known
  const view = viewOf(raft, Infinity)
  views.set(raft, view)
  return view
}
