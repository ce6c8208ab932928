/**
 * The coordinator of one view, from its beginning to its end. It alone orders writes: it gives the version, keeps the
 * record, and acknowledges when enough members keep it too. It answers a read after a majority has confirmed, since the
 * read began, that the view still holds: then nobody else can have acknowledged anything. It answers with nothing that a
 * majority does not hold (commit-tracker.ts). There is no lease, so a wrong clock cannot make a read stale.
 */
import type { Id } from '../../../shared/ids'
import { majorityOf } from '../../../shared/consistency'
import type { Incarnation } from '../incarnation'
import { aged } from '../records/recent-writes'
import { isVisible } from '../records/records'
import type { Storage } from '../records/storage'
import { ChordError } from '../errors'
import type { DataReply, ReplacedWrite, RequestOf, StoredRecord, ViewAnswer, WriteRequest } from '../messages'
import { WAIT_SHARE } from '../adaptive-timeout'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import { deferred, withTimeout, pause } from '../timers'
import { CommitTracker, type CommitOutcome } from './commit-tracker'
import { ReplicationQueue } from './replication-queue'
import { CEILING_LEAD_MS, type ViewMember, nameOf, type View } from './view'

/** Pause before a majority that was out of reach is asked again, ms. */
const PAUSE_MS = 25

export interface CoordinatorDeps {
  readonly incarnation: Incarnation
  readonly peers: Peers
  readonly storage: Storage
  readonly clock: Clock
  /** Whether this node has promised a proposer of the next view. What it takes in from then on may not reach that view. */
  isFenced(view: View): boolean
  /** Neighbours that are no members. One of them begins the range anew if all members die. */
  neighbours(view: View): readonly Id[]
  /** A member said something else than yes: it is in another view, another life, or a change of this view is on its way. */
  onRefused(view: View, member: ViewMember, answer: ViewAnswer): void
}

export class Coordinator {
  readonly view: View
  readonly #deps: CoordinatorDeps
  readonly #others: readonly ViewMember[]
  readonly #majority: number
  readonly #outboxes: readonly ReplicationQueue[]
  readonly #holdings: CommitTracker
  /** The highest ceiling that a majority knows, ms: no version may pass it. */
  #confirmedCeilingMs: number
  /** The highest wall time that a waiting write needs, ms. It is ahead of this clock if a faster one wrote the key before. */
  #wantedMs = 0
  /** The highest ceiling that the neighbours know, ms. */
  #neighboursCeilingMs: number
  /** The confirmation under way, and the one that begins after it. */
  #round: Promise<CommitOutcome> | null = null
  #nextRound: Promise<CommitOutcome> | null = null
  /** Members that failed to answer the last question, or answered in another life. */
  readonly #unreached = new Set<Id>()
  #closed = false
  /** One function for each round of questions under way: it ends that round. */
  readonly #openRounds = new Set<(outcome: CommitOutcome) => void>()

  constructor(view: View, deps: CoordinatorDeps) {
    this.view = view
    this.#deps = deps
    this.#others = view.members.slice(1)
    this.#majority = majorityOf(view.members.length)
    this.#holdings = new CommitTracker(this.#majority)
    this.#neighboursCeilingMs = view.floorMs
    this.#confirmedCeilingMs = this.isAlone ? Number.POSITIVE_INFINITY : view.floorMs
    this.#outboxes = this.#others.map((one, place) => this.#outboxOf(one, place))
  }

  /** Whether this node is the only member: then nobody has to be asked or waited for. */
  get isAlone(): boolean {
    return this.#others.length === 0
  }

  /** Whether a majority answered when it was asked last. */
  get isReachable(): boolean {
    return this.reached >= this.#majority
  }

  /** Members that answer as far as is known, this node included. */
  get reached(): number {
    return this.view.members.length - this.#unreached.size
  }

  /** The view is over. Nothing is acknowledged by that: whoever waits asks again in the next view. */
  close(): void {
    this.#closed = true
    for (const outbox of this.#outboxes) outbox.close()
    for (const end of this.#openRounds) end('ended')
    this.#holdings.close()
  }

  /** Whether this view may answer nothing more: records that it keeps from now on may not reach the next view. */
  get #isClosedOrFenced(): boolean {
    return this.#closed || this.#deps.isFenced(this.view)
  }

  /** Reads the record here, for `all` as for `quorum`. Resolves to null when the view ended before: then the next one is asked. */
  async read({ keyId, key }: RequestOf<'read'>, timeoutMs: number): Promise<DataReply | null> {
    const { storage, clock } = this.#deps
    const deadlineMs = clock.now() + timeoutMs * WAIT_SHARE
    for (;;) {
      const confirmed = await this.#within(this.confirm(), deadlineMs)
      if (confirmed === 'ended' || this.#isClosedOrFenced) return null
      if (confirmed === 'enough') {
        const held = storage.store.get(keyId, key)
        if (held === undefined || this.#holdings.isCommitted(held)) return storage.read(keyId, key)
        // The read waits for this version only, not for writes that come after it.
        const outcome = await this.#within(this.awaitCopies(held), deadlineMs)
        if (outcome === 'ended' || this.#isClosedOrFenced) return null
        if (outcome === 'enough') return { kind: 'found', record: isVisible(held, clock.wall()) ? held : null }
      }
      if (clock.now() + PAUSE_MS >= deadlineMs) return this.#unreachable()
      await pause(clock, PAUSE_MS)
    }
  }

  /** Resolves to the reply. If the view ends first: to `stored` when the write is kept here, else to null. */
  async write(request: WriteRequest, timeoutMs: number): Promise<DataReply | 'stored' | null> {
    const { storage, clock } = this.#deps
    const startedMs = clock.now()
    const deadlineMs = startedMs + timeoutMs * WAIT_SHARE
    // A version may not pass the ceiling that a majority knows, so the ceiling is raised first.
    let nextMs: number
    while ((nextMs = storage.nextWallMs(request.keyId, request.key)) > this.#confirmedCeilingMs) {
      this.#wantedMs = Math.max(this.#wantedMs, nextMs)
      const confirmed = await this.#within(this.confirm(), deadlineMs)
      if (confirmed === 'ended' || this.#closed) return null
      if (confirmed === 'enough') continue
      if (clock.now() + PAUSE_MS >= deadlineMs) return this.#unreachable()
      await pause(clock, PAUSE_MS)
    }
    if (this.#isClosedOrFenced) return null
    this.#lookAhead()
    // The storage calls `took`, which queues the record for every member. A disk is waited for below.
    const written = storage.write(aged(request, clock.now() - startedMs), this.view.partedMs, nextMs)
    const record = storage.store.get(request.keyId, request.key)
    // The write is in doubt, or repeats a deletion whose tombstone was dropped: there is nothing to copy.
    if (record === undefined) return written
    if (record.version.wallMs > this.#neighboursCeilingMs) this.#tellNeighbours()
    const need = request.consistency === 'all' ? this.view.members.length : this.#majority
    // A retry waits, too: enough members may still have to get what its first attempt wrote.
    const kept = this.awaitCopies(record, need)
    const reply = written instanceof Promise ? await written : written
    if (reply.kind !== 'written') return reply
    const outcome = await this.#within(kept, deadlineMs)
    if (outcome === 'ended') return 'stored'
    if (outcome !== 'enough') return this.#unreachable()
    const { version, existed } = reply
    return { kind: 'written', version, existed, copies: need, members: this.view.members.length }
  }

  /** Writes where this node is the only member. */
  writeAlone(request: WriteRequest): DataReply | Promise<DataReply> {
    const { storage } = this.#deps
    const reply = storage.write(request, this.view.partedMs)
    if (storage.givenMs > this.#neighboursCeilingMs) this.#tellNeighbours()
    return reply
  }

  /**
   * Queues a stored record for every member, with the write that it replaced, so that they recognise retries. For a record
   * from another node it sends all remembered writes of the key.
   */
  took(record: StoredRecord, replaced: ReplacedWrite | null): void {
    if (this.#isClosedOrFenced || this.isAlone) return
    this.#holdings.took(record)
    const { recent } = this.#deps.storage
    const past = replaced === null ? [...recent.replaced.past(record.keyId, record)] : [replaced]
    for (const outbox of this.#outboxes) outbox.add(record, past)
  }

  /** Resolves when `copies` members hold a record that is here, this node included. */
  awaitCopies(record: StoredRecord, copies = this.#majority): Promise<CommitOutcome> {
    if (this.#isClosedOrFenced) return Promise.resolve('ended')
    if (this.isAlone) return Promise.resolve('enough')
    // A record whose copies are not counted is sent again, unless it is committed and a majority is enough.
    if (!this.#holdings.isCounted(record) && !(copies <= this.#majority && this.#holdings.isCommitted(record)))
      this.took(record, null)
    return this.#holdings.wait(record, copies)
  }

  /** One promise for each record that is not committed. */
  awaitUncommitted(): Promise<CommitOutcome>[] {
    return this.#holdings.waitForAll()
  }

  /**
   * Upkeep has made a member hold the same as this node. That counts only if the member is not fenced, which an empty
   * `replicate` shows. Once a majority has passed, the records from before this view are committed.
   */
  async noteInSync(member: ViewMember): Promise<void> {
    if ((await this.#send(member, [], []))?.verdict === 'granted') this.#holdings.noteInSync(member.id)
  }

  /** Neighbours that are no members refuse `confirm` but note its ceiling. If the range is lost, they begin it above that. */
  #tellNeighbours(): void {
    const { peers, incarnation: party, neighbours } = this.#deps
    this.#neighboursCeilingMs = this.#nextCeilingMs()
    const request = { view: nameOf(this.view), from: party, ceilingMs: this.#neighboursCeilingMs }
    for (const id of neighbours(this.view)) peers.send(id, 'confirm', request)
  }

  /** A majority hears of the next ceiling before this one is reached: no write has to wait for it. */
  #lookAhead(): void {
    if (this.#nextCeilingMs() > this.#confirmedCeilingMs + CEILING_LEAD_MS / 2) void this.confirm()
  }

  #outboxOf(member: ViewMember, place: number): ReplicationQueue {
    const { clock } = this.#deps
    return new ReplicationQueue({
      send: (records, replaced) => this.#send(member, records, replaced),
      onReplicated: (record) => this.#holdings.holds(place, record),
      isRecent: (write) => this.#deps.storage.recent.replaced.remembers(write),
      pause: (ms) => pause(clock, ms),
      soon: (task) => void Promise.resolve().then(task)
    })
  }

  #send(
    member: ViewMember,
    records: readonly StoredRecord[],
    replaced: readonly ReplacedWrite[]
  ): Promise<ViewAnswer | null> {
    const { incarnation: party } = this.#deps
    const ceilingMs = this.#nextCeilingMs()
    const view = nameOf(this.view)
    return this.#answerOf(member, 'replicate', { view, from: party, ceilingMs, records, replaced })
  }

  /** The ceiling that members are asked for next, ms. Where versions run ahead of the clock it covers one more version only. */
  #nextCeilingMs(): number {
    const { storage, clock } = this.#deps
    return Math.max(Math.floor(clock.wall()) + CEILING_LEAD_MS, storage.givenMs + 1, this.#wantedMs + 1)
  }

  async #answerOf<M extends 'replicate' | 'confirm'>(
    member: ViewMember,
    method: M,
    request: RequestOf<M>
  ): Promise<ViewAnswer | null> {
    const { peers } = this.#deps
    try {
      let answer: ViewAnswer = await peers.call(member.id, method, request)
      if (answer.verdict === 'unknown' && answer.life === member.life && !this.#closed) {
        await peers.call(member.id, 'install', { views: [this.view] })
        answer = await peers.call(member.id, method, request)
      }
      // A member that has restarted holds nothing of this view.
      if (answer.life === member.life) this.#unreached.delete(member.id)
      else this.#unreached.add(member.id)
      if (answer.verdict !== 'granted' && !this.#closed) this.#deps.onRefused(this.view, member, answer)
      return answer
    } catch (cause) {
      const error = ChordError.from(cause)
      if (error.code === 'cancelled') return null
      this.#unreached.add(member.id)
      void peers.suspect(member.id, error)
      return null
    }
  }

  /** Resolves when a majority has confirmed the view by questions that are asked from now on. */
  confirm(): Promise<CommitOutcome> {
    if (this.#closed) return Promise.resolve('ended')
    if (this.isAlone) return Promise.resolve('enough')
    if (this.#round === null) return (this.#round = this.#ask())
    // The round under way began earlier, so it does not count: all who ask now share the next one.
    this.#nextRound ??= this.#round.then(() => {
      this.#nextRound = null
      return this.#closed ? 'ended' : (this.#round = this.#ask())
    })
    return this.#nextRound
  }

  #ask(): Promise<CommitOutcome> {
    const ceilingMs = this.#nextCeilingMs()
    const request = { view: nameOf(this.view), from: this.#deps.incarnation, ceilingMs }
    let granted = 1
    let left = this.#others.length
    const { promise: outcome, resolve: end } = deferred<CommitOutcome>()
    this.#openRounds.add(end)
    for (const one of this.#others) {
      void this.#answerOf(one, 'confirm', request).then((answer) => {
        left--
        if (answer?.verdict === 'granted') granted++
        if (granted === this.#majority && answer?.verdict === 'granted') {
          this.#confirmedCeilingMs = Math.max(this.#confirmedCeilingMs, ceilingMs)
          end('enough')
        }
        if (left === 0) end('unreachable')
      })
    }
    const clear = (): void => {
      this.#openRounds.delete(end)
      if (this.#round === outcome) this.#round = null
    }
    void outcome.then(clear)
    return outcome
  }

  /** Resolves to null when the deadline comes first. */
  #within(awaited: Promise<CommitOutcome>, deadlineMs: number): Promise<CommitOutcome | null> {
    const { clock } = this.#deps
    return withTimeout(clock, awaited, deadlineMs - clock.now())
  }

  #unreachable(): DataReply {
    const { start, end, members } = this.view
    return { kind: 'unreachable', start, end, reached: this.reached, copies: members.length }
  }
}
