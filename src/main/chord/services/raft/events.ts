/** The events that a Raft member emits: each step of an election, and the path of an entry from append to commit. */
import type { Id } from '../../../../shared/ring/ids'
import type { RaftEventFacts } from '../../../../shared/model/services/raft-events'
import type { ServiceContext } from '../service'
import { refusalOf } from './election-steps'
import { type Entry, entryAt, lastIndex, lastTerm, membersOf, termAt } from './log'
import type { VoteRequest } from './messages'
import { type Raft, votersOf } from './state'
import { idOf, textOf } from './status'

/** Events about client entries are sampled: a burst of this many of each type, then one per `REFILL_MS`. */
const BURST = 10
const REFILL_MS = 1_000

type Context = Pick<ServiceContext<object, never>, 'emit' | 'clock'>
type Sampled = 'appended' | 'stored' | 'commit-index' | 'commit'

export class RaftEvents {
  readonly #context: Context
  /** For each sampled type, the time at which its whole burst is available again. */
  readonly #refilledAtMs = new Map<Sampled, number>()
  /** The election events since the term or the leader changed. A member that cannot win repeats its pre-vote forever. */
  readonly #reported = new Set<string>()

  constructor(context: Context) {
    this.#context = context
  }

  /** The election timer of a member other than the leader has expired. */
  timedOut(raft: Raft, isForced: boolean): void {
    const facts = { group: raft.group, term: raft.term, leader: nodeOf(raft, raft.leader), isForced }
    if (isForced || this.#isFirst('timeout')) this.#emit('timeout', facts)
  }

  /** The member is sending pre-vote or vote requests. */
  requested(raft: Raft): void {
    const { group, cell, log } = raft
    const what = raft.role === 'asking' ? 'pre-vote-requested' : 'vote-requested'
    if (!this.#isFirst(what)) return
    const term = raft.role === 'asking' ? raft.term + 1 : raft.term
    const to = votersOf(raft).flatMap((one) => (one.cell === cell ? [] : one.id))
    this.#emit(what, { group, term, to, lastIndex: lastIndex(log), lastTerm: lastTerm(log) })
  }

  /** The member, in the state `before`, has answered a request. `changed` reports a granted vote. */
  answered(before: Raft, request: VoteRequest): void {
    const reason = refusalOf(before, request)
    if (reason === null && !request.isTrial) return
    if (!this.#isFirst(`${request.from} ${request.term} ${request.isTrial} ${reason}`)) return
    const facts = { group: before.group, term: request.term, for: nodeOf(before, request.from) }
    if (reason === null) this.#emit('pre-vote', facts)
    else this.#emit(request.isTrial ? 'pre-vote-refused' : 'vote-refused', { ...facts, reason })
  }

  /** Reports a state transition. */
  changed(previous: Raft | null, after: Raft): void {
    const before = previous?.cell === after.cell ? previous : null
    const { group, role, term, vote, granted } = after
    if (before?.term !== term || (after.isLed && !before.isLed)) this.#reported.clear()
    if ((role !== before?.role || term !== before.term) && (role === 'leader' || role === 'candidate'))
      this.#emit('role', { group, role, term, voters: granted.map((cell) => nodeOf(after, cell)) })
    if (vote !== '' && vote !== after.cell && (vote !== before?.vote || term !== before.term))
      this.#emit('vote', { group, term, for: nodeOf(after, vote) })
    if (before === null) return
    if (before.log !== after.log) this.#logChanged(before, after)
    // Only the leader reports commits, which are the same on all members.
    if (role === 'leader' && after.commit > before.commit) this.#committed(before.commit + 1, after)
  }

  #logChanged(before: Raft, after: Raft): void {
    const { group, term, log } = after
    const index = lastIndex(log)
    let first = Math.min(lastIndex(before.log), index) + 1
    while (first - 1 > log.base.index && termAt(before.log, first - 1) !== termAt(log, first - 1)) first--
    const leader = nodeOf(after, after.leader)
    const lost = entryAt(before.log, first)
    if (lost !== undefined) {
      const range = { first, index: lastIndex(before.log) }
      this.#emit('overwritten', { group, term, leader, ...range, entryTerm: lost.term, text: textOf(lost.content) })
    }
    const entry = entryAt(log, index)
    const what = after.role === 'leader' ? 'appended' : 'stored'
    if (first > index || entry === undefined || !this.#isSampled(what, entry)) return
    this.#emit(what, { group, term, leader, first, index, entryTerm: entry.term, text: textOf(entry.content) })
  }

  #committed(first: number, raft: Raft): void {
    const { group, cell, term, log, commit, others } = raft
    const last = entryAt(log, commit)
    if (last !== undefined && this.#isSampled('commit-index', last)) {
      const cells = new Set([cell, ...others.flatMap((one) => (one.match >= commit ? one.member.cell : []))])
      const holders = votersOf(raft).flatMap((one) => (cells.has(one.cell) ? one.id : []))
      const voters = votersOf(raft).map(({ id }) => id)
      this.#emit('commit-index', { group, term, first, index: commit, holders, voters, text: textOf(last.content) })
    }
    for (let index = first; index <= commit; index++) {
      const entry = entryAt(log, index)
      // The `role` event already reports a new leader.
      if (entry === undefined || entry.content.kind === 'begin' || !this.#isSampled('commit', entry)) continue
      this.#emit('commit', { group, index, term: entry.term, text: textOf(entry.content) })
      if (entry.content.kind === 'members')
        this.#emit('members', { group, members: entry.content.members.map(({ id }) => id) })
    }
  }

  /** Whether to report this entry. A new leader's no-op and membership changes are rare, and always reported. */
  #isSampled(what: Sampled, { content }: Entry): boolean {
    if (content.kind === 'begin' || content.kind === 'members') return true
    const nowMs = this.#context.clock.now()
    const refilledAtMs = Math.max(nowMs, this.#refilledAtMs.get(what) ?? nowMs) + REFILL_MS
    if (refilledAtMs - nowMs > BURST * REFILL_MS) return false
    this.#refilledAtMs.set(what, refilledAtMs)
    return true
  }

  #isFirst(key: string): boolean {
    return !this.#reported.has(key) && Boolean(this.#reported.add(key))
  }

  #emit<W extends keyof RaftEventFacts>(what: W, facts: RaftEventFacts[W]): void {
    this.#context.emit(what, facts)
  }
}

/** Empty if the member's log does not name the cell yet. */
function nodeOf({ log }: Raft, cell: string): Id {
  return idOf(membersOf(log), cell) ?? ''
}
