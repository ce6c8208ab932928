/**
 * Drives a member's pure Raft steps with timers and calls: election timeouts, vote requests and log replication. State
 * is saved before any message reveals it. Timers run on protocol time, so no election starts while the lab is paused.
 */
import { violated } from '../../assert'
import { ChordError } from '../../errors'
import type { Cancel } from '../../ports'
import { AdaptiveTimeout } from '../../adaptive-timeout'
import type { ServiceContext } from '../service'
import { startPreVote, countVote, doubt, stand, voteRequest } from './election-steps'
import { RaftEvents } from './events'
import { lastIndex, restoreLog, type RaftMember, membersOf } from './log'
import { compact, countAppend, dismissed, isBehind, type LeaderMessage } from './log-steps'
import type { RaftMethods } from './messages'
import { Sender } from './sender'
import { applied, type Registry } from './state-machine'
import { mayStand, type PersistentState, type Raft, restart, votersOf } from './state'
import { isSeen } from './status'
import { brokenByStep } from './transitions'
import { detach } from '../../timers'

export type RaftContext = ServiceContext<RaftMethods, PersistentState>

/** The heartbeat interval. */
const BEAT_MS = 250
/** The election timeout, in heartbeats. They are timed one by one, so a process pause uses up only one of them. */
const MISSED_BEATS = 4
/** The upper bound on the call timeout. If a request is lost, the leader sends that member nothing for this long. */
const MAX_CALL_TIMEOUT_MS = 1_500
/** Each timeout doubles the next call's timeout, up to this factor. */
const MAX_BACKOFF = 4
/** Each reply multiplies that factor by this. */
const BACKOFF_DECAY = 0.9
/**
 * The maximum random delay after an election timeout on a fast network, so that one member campaigns first. It is
 * shorter than the waits that a host coalesces across its nodes (host/time/system-clock.ts).
 */
const JITTER_MS = 155
/** A group with no leader for this long may be defunct. An election takes a second or two. */
const OVER_MS = 10_000
/** The most committed entries that a log holds, and how many survive compaction for slightly lagging followers. */
const MAX_LOG = 256
const RETAINED_ENTRIES = 64

/** The step in which a leader commits. A mutation test replaces it. */
export const RAFT_STEPS = { countAppend }
export type RaftSteps = typeof RAFT_STEPS

export class Driver {
  readonly context: RaftContext
  readonly events: RaftEvents
  readonly #steps: RaftSteps
  readonly #onSeen: () => void
  #raft: Raft | null
  #registry: { readonly index: number; readonly items: Registry } = { index: 0, items: [] }
  /** The disk write in flight; null if there is none. */
  #writing: Promise<void> | null = null
  #isUnsaved = false
  /** The index of the last saved entry. */
  #savedIndex: number
  #shown: Raft | null
  #isHalted = false
  /** The highest commit index that a leader has announced. */
  #leaderCommit = 0
  /** The term of an election that a user forced. */
  #forcedTerm = 0
  #isOver = false
  #cancelOver: Cancel = () => {}
  #cancelWait: Cancel = () => {}
  #cancelBeat: Cancel = () => {}
  /** The senders of the current leadership, by cell. */
  readonly #senders = new Map<string, Sender>()
  readonly #waiting = new Set<(raft: Raft) => void>()
  readonly #timeout = new AdaptiveTimeout(BEAT_MS)
  #backoff = 1

  /** `onSeen` is called on every change that is visible to observers. */
  constructor(context: RaftContext, steps: RaftSteps, onSeen: () => void) {
    this.context = context
    this.events = new RaftEvents(context)
    this.#steps = steps
    this.#onSeen = onSeen
    const saved = context.durable.read()
    this.#raft = saved === null ? null : restart({ ...saved, log: restoreLog(saved.log) })
    this.#savedIndex = saved === null ? 0 : lastIndex(saved.log)
    this.#shown = this.#raft
    if (saved === null) return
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

  /** The highest index known to be committed. The local log may not have that entry yet. */
  get committed(): number {
    return Math.max(this.#raft?.commit ?? 0, this.#leaderCommit)
  }

  /** Notes a commit index that a leader has announced. */
  advanceCommit(index: number): void {
    this.#leaderCommit = Math.max(this.#leaderCommit, index)
  }

  /** Whether there has been no leader for so long that the group may be defunct. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Starts or cancels the timer for `isOver`. */
  #awaitLeader(): void {
    this.#cancelOver()
    this.#isOver = false
    if (this.#raft?.isLed === false)
      this.#cancelOver = this.context.clock.schedule(OVER_MS, () => (this.#isOver = true))
  }

  /** The state machine with all committed entries applied. */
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

  /** Starts afresh in another group. */
  enter(raft: Raft): void {
    this.#registry = { index: 0, items: [] }
    this.#leaderCommit = this.#savedIndex = 0
    this.take(raft)
  }

  /** Adopts the state that a step returned, and performs the side effects of the transition. */
  take(next: Raft): void {
    const before = this.#raft
    if (this.#isHalted || next === before) return
    const broken = before === null ? null : brokenByStep(before, next)
    if (broken !== null) violated(this.context.clock, broken)
    const { log } = next
    if (next.commit - log.base.index > MAX_LOG) return this.take(compact(next, next.commit - RETAINED_ENTRIES))
    this.#raft = next
    if (before?.isLed !== next.isLed || before.group !== next.group) this.#awaitLeader()
    if (before?.term !== next.term || before.vote !== next.vote || before.log !== log || before.cell !== next.cell)
      this.#save(next)
    this.#show()
    const isNew = before?.role !== next.role || before.term !== next.term || before.vote !== next.vote
    if (isNew) this.wait()
    if (isNew) this.#senders.clear()
    if (isNew && next.role === 'leader') this.#beat(next.term)
    if (isNew && next.role === 'candidate') this.#requestVotes(next)
    if (next.role === 'leader' && (before?.log !== log || before.commit !== next.commit || before.round !== next.round))
      this.#replicateToAll()
    for (const check of this.#waiting) check(next)
    if (isSeen(before, next)) this.#onSeen()
  }

  /** A sole voter commits at once, but a crash could still lose the entry, so observers see it only once saved. */
  #show(): void {
    const [before, raft] = [this.#shown, this.#raft]
    if (this.#isHalted || raft === null) return
    const shown =
      raft.role === 'leader' && raft.commit > this.#savedIndex ? { ...raft, commit: this.#savedIndex } : raft
    this.#shown = shown
    this.events.changed(before, shown)
    if (isSeen(before, shown)) this.context.changed()
  }

  /** Resolves to the first non-null result of `check`, or to null after `ms`. */
  until<T>(check: (raft: Raft) => T | null, ms: number): Promise<T | null> {
    const now = this.#raft === null ? null : check(this.#raft)
    if (now !== null) return Promise.resolve(now)
    return new Promise((resolve) => {
      const end = (result: T | null): void => {
        this.#waiting.delete(again)
        cancel()
        resolve(result)
      }
      const again = (raft: Raft): void => {
        const result = check(raft)
        if (result !== null) end(result)
      }
      const cancel = this.context.clock.deadline(Math.max(0, ms), () => end(null))
      this.#waiting.add(again)
    })
  }

  /** Await this before revealing the current state. Returns null if it is already saved. Rejects with ChordError. */
  whenSaved(): Promise<void> | null {
    if (this.#isUnsaved && this.#raft !== null) this.#save(this.#raft)
    return this.#writing
  }

  /** Restarts the timer for a heartbeat, or for the end of the member's own election. */
  wait(): void {
    const isElection = this.#raft?.role === 'asking' || this.#raft?.role === 'candidate'
    // After a process pause, the last reply appears to have taken as long as the pause.
    const most = (ms: number): number => Math.min(ms, MISSED_BEATS * BEAT_MS)
    if (isElection) this.#waitFor(1, this.#answerMs)
    else this.#waitFor(MISSED_BEATS, Math.max(BEAT_MS, most(this.#timeout.answerMs)))
  }

  #waitFor(beats: number, beatMs: number): void {
    this.#cancelWait()
    this.#cancelWait = this.context.clock.schedule(beatMs, () => {
      if (beats > 1) this.#waitFor(beats - 1, beatMs)
      else this.#onElectionTimeout()
    })
  }

  #onElectionTimeout(): void {
    const { clock, random } = this.context
    const isLeader = this.#raft?.role === 'leader'
    if (this.#raft !== null && !isLeader && mayStand(this.#raft) && !this.#raft.isOut)
      this.events.timedOut(this.#raft, false)
    this.#step(doubt)
    if (isLeader) {
      if (this.#raft?.role === 'leader') this.wait()
      return
    }
    this.#cancelWait()
    // On a slow network, two candidates must start further apart, or they split the vote again and again.
    const jitterMs = Math.max(JITTER_MS, Math.min(MAX_CALL_TIMEOUT_MS, 2 * this.#timeout.answerMs))
    this.#cancelWait = clock.schedule(random.next() * jitterMs, () => this.#preVote())
  }

  /** Starts a pre-vote, or repeats it if too few members answered. */
  #preVote(): void {
    this.#step(startPreVote)
    if (this.#raft?.role !== 'asking') return
    this.#requestVotes(this.#raft)
    this.wait()
  }

  /** The current call timeout. */
  get #answerMs(): number {
    return Math.min(MAX_CALL_TIMEOUT_MS, this.#timeout.timeoutMs * this.#backoff)
  }

  /** Whether a member answered the leader's last request. */
  isResponsive(cell: string): boolean {
    return this.#senders.get(cell)?.isResponsive ?? true
  }

  /** Starts an election even if there is a leader. */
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

  #save({ group, cell, term, vote, log }: Raft): void {
    const written = this.context.durable.write({ group, cell, term, vote, log })
    this.#isUnsaved = false
    if (written === null) this.#savedIndex = lastIndex(log)
    const end = (isUnsaved: boolean): void => {
      if (!isUnsaved && this.#raft?.cell === cell) this.#savedIndex = lastIndex(log)
      this.#show()
      if (this.#writing !== writing) return
      this.#writing = null
      this.#isUnsaved = isUnsaved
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

  #requestVotes(raft: Raft): void {
    this.events.requested(raft)
    for (const member of votersOf(raft)) {
      if (member.cell === raft.cell) continue
      const isForced = raft.role === 'candidate' && raft.term === this.#forcedTerm
      const request = voteRequest(raft, member.cell, isForced)
      detach(
        this.context.clock,
        this.#call((timeoutMs) => this.context.call(member, 'raftVote', request, timeoutMs)).then((answer) => {
          if (answer !== null) this.#step((now) => countVote(now, request, answer))
        })
      )
    }
  }

  #beat(term: number): void {
    this.#cancelBeat()
    this.#cancelBeat = this.context.clock.schedule(BEAT_MS, () => {
      if (this.#raft?.role !== 'leader' || this.#raft.term !== term) return
      this.#replicateToAll()
      this.#beat(term)
    })
  }

  #replicateToAll(): void {
    for (const { member } of this.#raft?.others ?? []) detach(this.context.clock, this.#replicateTo(member))
  }

  /** Sends one message at a time until the member is up to date. If a call fails, the next heartbeat retries. */
  async #replicateTo(member: RaftMember): Promise<void> {
    const sender = this.#senders.get(member.cell) ?? new Sender(this.context)
    if (sender.isBusy) return
    this.#senders.set(member.cell, sender)
    sender.isBusy = true
    for (let sent: LeaderMessage | null = null; this.#senders.get(member.cell) === sender;) {
      const raft = this.#raft
      const progress = raft?.others.find((one) => one.member.cell === member.cell)
      if (raft === null || progress === undefined) break
      if (sent !== null && !isBehind(raft, progress, sent)) break
      const exchange = await this.#call((timeoutMs) => sender.send(raft, progress, timeoutMs))
      if (exchange === null) {
        const isMember = membersOf(raft.log).some((one) => one.cell === member.cell)
        if (!isMember) this.#step((now) => dismissed(now, member.cell))
        break
      }
      this.#step((now) => this.#steps.countAppend(now, exchange.message, exchange.answer))
      sent = exchange.message
    }
    sender.isBusy = false
  }

  /** Makes a call once the state is saved. Resolves to null if there is no reply. */
  async #call<T>(call: (timeoutMs: number) => Promise<T>): Promise<T | null> {
    try {
      const saved = this.whenSaved()
      if (saved !== null) await saved
      if (this.#isHalted) return null
      const startedMs = this.context.clock.now()
      const answer = await call(this.#answerMs)
      this.#timeout.answered(this.context.clock.now() - startedMs)
      this.#backoff = Math.max(1, BACKOFF_DECAY * this.#backoff)
      return answer
    } catch (cause) {
      const isLate = ChordError.from(cause).code === 'timeout'
      if (isLate) this.#backoff = Math.min(MAX_BACKOFF, 2 * this.#backoff)
      return null
    }
  }
}
