/**
 * Takes the steps of a member at their time: waits for a leader, asks for votes, brings the log to others. What a step changed is
 * kept before anybody hears of it. Waits pass by protocol time: while the lab is paused nobody stands for election.
 */
import { ChordError } from '../../errors'
import type { Cancel } from '../../ports'
import { AdaptiveTimeout } from '../../adaptive-timeout'
import type { ServiceContext } from '../service'
import { startPreVote, countVote, doubt, stand, voteRequest } from './election-steps'
import { lastIndex, restoreLog, type RaftMember, membersOf } from './log'
import { compact, countAppend, dismissed, isBehind, type LeaderMessage, messageTo } from './log-steps'
import type { AppendAnswer, RaftMethods } from './messages'
import { applied, type Registry } from './state-machine'
import { type PersistentState, type Raft, restart, votersOf } from './state'
import { isSeen, eventsBetween } from './status'

export type RaftContext = ServiceContext<RaftMethods, PersistentState>

/** A leader says so at least this often, ms. */
const BEAT_MS = 250
/**
 * After so many beats without a word of a leader there may be none. They are counted one by one: when all nodes of a process stand
 * still for a while, no more than one of them passes.
 */
const MISSED_BEATS = 4
/** No answer is waited for longer, ms: whoever leads is silent meanwhile, should the question be lost. */
const MOST_ANSWER_MS = 1_500
/** An answer that does not come doubles the time that the next one has, up to so many times. */
const MOST_PATIENCE = 4
/** What each answer that comes leaves of that. */
const CALMER = 0.9
/**
 * Then each member waits for a time of its own, so that one of them stands first. Shorter than the waits that all nodes of a
 * host end together (host/system-clock.ts).
 */
const OWN_WAIT_MS = 155
/** A group that had no leader for so long may be over, ms: an election takes a second or two. */
const OVER_MS = 10_000
/** Committed entries that a log has at most, and how many it keeps for members that are a little behind. */
const MAX_LOG = 256
const KEPT_ENTRIES = 64

/** The step by which a leader commits: a mutant has another one. */
export const RAFT_STEPS = { countAppend }
export type RaftSteps = typeof RAFT_STEPS

export class Driver {
  readonly context: RaftContext
  readonly #steps: RaftSteps
  readonly #onSeen: () => void
  #raft: Raft | null
  #registry: { readonly index: number; readonly items: Registry } = { index: 0, items: [] }
  /** What is being written now; null when all is kept. */
  #writing: Promise<void> | null = null
  #isUnkept = false
  /** The last entry that is kept. */
  #keptIndex: number
  #shown: Raft | null
  #isHalted = false
  /** The last entry that a leader has called committed. */
  #told = 0
  /** The term of an election that somebody ordered. */
  #forcedTerm = 0
  #isOver = false
  #cancelOver: Cancel = () => {}
  #cancelWait: Cancel = () => {}
  #cancelBeat: Cancel = () => {}
  /** Members that have yet to answer, with the term. */
  readonly #asked = new Set<string>()
  readonly #waiting = new Set<(raft: Raft) => void>()
  readonly #patience = new AdaptiveTimeout(BEAT_MS)
  #morePatience = 1

  /** `onSeen` hears of every change that observers see. */
  constructor(seat: RaftContext, steps: RaftSteps, onSeen: () => void) {
    this.context = seat
    this.#steps = steps
    this.#onSeen = onSeen
    const kept = seat.durable.read()
    this.#raft = kept === null ? null : restart({ ...kept, log: restoreLog(kept.log) })
    this.#keptIndex = kept === null ? 0 : lastIndex(kept.log)
    this.#shown = this.#raft
    if (kept === null) return
    this.wait()
    this.#awaitLeader()
  }

  /** Null while the node is in no group. */
  get raft(): Raft | null {
    return this.#raft
  }

  /** The state as observers see it. */
  get shown(): Raft | null {
    return this.#shown
  }

  /** The last entry that it knows to be committed, which its log may not have yet. */
  get committed(): number {
    return Math.max(this.#raft?.commit ?? 0, this.#told)
  }

  /** A leader says that the entries up to this one are committed. */
  advanceCommit(index: number): void {
    this.#told = Math.max(this.#told, index)
  }

  /** Whether it has had no leader for so long that its group may be over. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Begins to count the time without a leader, or ends that. */
  #awaitLeader(): void {
    this.#cancelOver()
    this.#isOver = false
    if (this.#raft?.isLed === false)
      this.#cancelOver = this.context.clock.schedule(OVER_MS, () => (this.#isOver = true))
  }

  /** What the committed entries come to. */
  registry(): Registry {
    if (this.#raft === null) return []
    const { log, commit } = this.#raft
    let { index, items } = this.#registry
    if (index < log.base.index) ({ index, registry: items } = log.base)
    for (const { content } of log.entries.slice(index - log.base.index, commit - log.base.index))
      items = applied(items, content, ++index)
    this.#registry = { index, items }
    return items
  }

  /** Begins anew in another group. */
  enter(raft: Raft): void {
    this.#registry = { index: 0, items: [] }
    this.#told = this.#keptIndex = 0
    this.take(raft)
  }

  /** Goes on from what a step came to. */
  take(next: Raft): void {
    const before = this.#raft
    if (this.#isHalted || next === before) return
    const { log } = next
    if (next.commit - log.base.index > MAX_LOG) return this.take(compact(next, next.commit - KEPT_ENTRIES))
    this.#raft = next
    if (before?.isLed !== next.isLed || before.group !== next.group) this.#awaitLeader()
    if (before?.term !== next.term || before.vote !== next.vote || before.log !== log || before.cell !== next.cell)
      this.#keep(next)
    this.#show()
    const isNew = before?.role !== next.role || before.term !== next.term || before.vote !== next.vote
    if (isNew) this.wait()
    // Asked again, it gives no more time: two that each have some for them would ask for ever.
    if (next.tried !== '' && next.tried !== before?.tried) this.wait(true)
    if (isNew && next.role === 'leader') this.#beat(next.term)
    if (isNew && next.role === 'candidate') this.#askForVotes(next)
    if (next.role === 'leader' && (before?.log !== log || before.commit !== next.commit || before.round !== next.round))
      this.#bringAll()
    for (const look of this.#waiting) look(next)
    if (isSeen(before, next)) this.#onSeen()
  }

  /** The only voter of a group commits an entry at once. A crash can still take it, so observers hear of that when it is kept. */
  #show(): void {
    const [before, raft] = [this.#shown, this.#raft]
    if (this.#isHalted || raft === null) return
    const shown = raft.role === 'leader' && raft.commit > this.#keptIndex ? { ...raft, commit: this.#keptIndex } : raft
    this.#shown = shown
    for (const [what, facts] of eventsBetween(before, shown)) this.context.emit(what, facts)
    if (isSeen(before, shown)) this.context.changed()
  }

  /** What `look` finds as soon as it is not null; null after so many ms. */
  until<T>(look: (raft: Raft) => T | null, ms: number): Promise<T | null> {
    const now = this.#raft === null ? null : look(this.#raft)
    if (now !== null) return Promise.resolve(now)
    return new Promise((resolve) => {
      const end = (result: T | null): void => {
        this.#waiting.delete(again)
        cancel()
        resolve(result)
      }
      const again = (raft: Raft): void => {
        const result = look(raft)
        if (result !== null) end(result)
      }
      const cancel = this.context.clock.deadline(Math.max(0, ms), () => end(null))
      this.#waiting.add(again)
    })
  }

  /** To be awaited before anybody hears of what was taken; null when it is kept. Rejects with ChordError. */
  whenSaved(): Promise<void> | null {
    if (this.#isUnkept && this.#raft !== null) this.#keep(this.#raft)
    return this.#writing
  }

  /** Begins to wait for a sign of a leader, or for the end of an election: its own, or that of somebody who has `begun` one. */
  wait(begun = false): void {
    const isElection = begun || this.#raft?.role === 'asking' || this.#raft?.role === 'candidate'
    // To whom stood still itself the last answer seems to have taken as long.
    const most = (ms: number): number => Math.min(ms, MISSED_BEATS * BEAT_MS)
    if (isElection) this.#waitFor(1, this.#answerMs)
    else this.#waitFor(MISSED_BEATS, Math.max(BEAT_MS, most(this.#patience.answerMs)))
  }

  #waitFor(beats: number, beatMs: number): void {
    this.#cancelWait()
    this.#cancelWait = this.context.clock.schedule(beatMs, () => {
      if (beats > 1) this.#waitFor(beats - 1, beatMs)
      else this.#doubt()
    })
  }

  #doubt(): void {
    const { clock, random } = this.context
    const isLeader = this.#raft?.role === 'leader'
    this.#step(doubt)
    if (isLeader) {
      if (this.#raft?.role === 'leader') this.wait()
      return
    }
    this.#cancelWait()
    this.#cancelWait = clock.schedule(random.next() * OWN_WAIT_MS, () => this.#ask())
  }

  /** Asks who would vote for it, once more where not enough have answered. */
  #ask(): void {
    this.#step(startPreVote)
    if (this.#raft?.role !== 'asking') return
    this.#askForVotes(this.#raft)
    this.wait()
  }

  /** How long an answer may take, ms. */
  get #answerMs(): number {
    return Math.min(MOST_ANSWER_MS, this.#patience.timeoutMs * this.#morePatience)
  }

  /** Stands for election, whoever leads. */
  force(): void {
    this.#forcedTerm = (this.#raft?.term ?? 0) + 1
    this.#step(stand)
  }

  halt(): void {
    this.#isHalted = true
    this.#cancelWait()
    this.#cancelBeat()
    this.#cancelOver()
  }

  #step(step: (raft: Raft) => Raft): void {
    if (this.#raft !== null) this.take(step(this.#raft))
  }

  #keep({ group, cell, term, vote, log }: Raft): void {
    const written = this.context.durable.write({ group, cell, term, vote, log })
    this.#isUnkept = false
    if (written === null) this.#keptIndex = lastIndex(log)
    const end = (isUnkept: boolean): void => {
      if (!isUnkept && this.#raft?.cell === cell) this.#keptIndex = lastIndex(log)
      this.#show()
      if (this.#writing !== writing) return
      this.#writing = null
      this.#isUnkept = isUnkept
    }
    const writing =
      written?.then(
        () => end(false),
        (cause) => {
          end(true)
          throw cause
        }
      ) ?? null
    writing?.catch(() => {})
    this.#writing = writing
  }

  #askForVotes(raft: Raft): void {
    for (const member of votersOf(raft)) {
      if (member.cell === raft.cell) continue
      const isForced = raft.role === 'candidate' && raft.term === this.#forcedTerm
      const request = voteRequest(raft, member.cell, isForced)
      void this.#call((timeoutMs) => this.context.call(member, 'raftVote', request, timeoutMs)).then((answer) => {
        if (answer !== null) this.#step((now) => countVote(now, request, answer))
      })
    }
  }

  #beat(term: number): void {
    this.#cancelBeat()
    this.#cancelBeat = this.context.clock.schedule(BEAT_MS, () => {
      if (this.#raft?.role !== 'leader' || this.#raft.term !== term) return
      this.#bringAll()
      this.#beat(term)
    })
  }

  #bringAll(): void {
    for (const { member } of this.#raft?.others ?? []) void this.#bring(member)
  }

  /** One message at a time, until the member has heard all. Where no answer comes the next beat tries again. */
  async #bring(member: RaftMember): Promise<void> {
    const name = `${this.#raft?.term} ${member.cell}`
    if (this.#asked.has(name)) return
    this.#asked.add(name)
    for (let sent: LeaderMessage | null = null; ;) {
      const raft = this.#raft
      const progress = raft?.others.find((one) => one.member.cell === member.cell)
      if (raft === null || progress === undefined || name !== `${raft.term} ${member.cell}`) break
      if (sent !== null && !isBehind(raft, progress, sent)) break
      const message = messageTo(raft, progress)
      const answer = await this.#call((timeoutMs) => this.#send(member, message, timeoutMs))
      if (answer === null) {
        const isMember = membersOf(raft.log).some((one) => one.cell === member.cell)
        if (!isMember) this.#step((now) => dismissed(now, member.cell))
        break
      }
      this.#step((now) => this.#steps.countAppend(now, message, answer))
      sent = message
    }
    this.#asked.delete(name)
  }

  #send(to: RaftMember, message: LeaderMessage, timeoutMs: number): Promise<AppendAnswer> {
    return message.method === 'raftAppend'
      ? this.context.call(to, message.method, message.request, timeoutMs)
      : this.context.call(to, message.method, message.request, 4 * timeoutMs)
  }

  /** The answer of a call that leaves when all is kept; null where none came. */
  async #call<T>(call: (timeoutMs: number) => Promise<T>): Promise<T | null> {
    try {
      const kept = this.whenSaved()
      if (kept !== null) await kept
      if (this.#isHalted) return null
      const startedMs = this.context.clock.now()
      const answer = await call(this.#answerMs)
      this.#patience.answered(this.context.clock.now() - startedMs)
      this.#morePatience = Math.max(1, CALMER * this.#morePatience)
      return answer
    } catch (cause) {
      const isLate = ChordError.from(cause).code === 'timeout'
      if (isLate) this.#morePatience = Math.min(MOST_PATIENCE, 2 * this.#morePatience)
      return null
    }
  }
}
