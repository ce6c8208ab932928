/**
 * The member side of replication. A replica stores the records that a coordinator sends (`replicate`), confirms that a
 * view is still current (`confirm`), acts as a Paxos acceptor in view changes (`prepare`, `accept`), and serves
 * anti-entropy. The rules are pure functions in acceptor-steps.ts; this class holds their state. Promises and ceilings
 * live only in memory, which is safe because a restarted node is a new incarnation and no member of its old views.
 */
import { type Id, inArc } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { type Arc, overlaps } from '../arcs'
import { violated } from '../assert'
import { type Incarnation, sameIncarnation } from '../incarnation'
import { PAGE } from '../records/dedup-log'
import type { Storage } from '../records/storage'
import { plausibleCeiling } from '../records/validation'
import { ChordError } from '../errors'
import type { ReplacedWrite, RequestOf, ResponseOf, StoredRecord, ViewAnswer } from '../messages'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import * as member from './acceptor-steps'
import { type AcceptorReply, type Acceptor, noViews, type ReplicaState } from './acceptor-steps'
import { recordsOf } from './anti-entropy'
import { HandOffLog } from './hand-off-log'
import { brokenByTransition } from './invariants'
import { isForgotten } from './tombstones'
import { coordinatorOf, hasDistinctMembers, isMember, type View, type ViewName } from './view'

export interface ReplicaDeps {
  readonly self: NodeRef
  readonly life: string
  readonly storage: Storage
  readonly peers: Peers
  readonly clock: Clock
  readonly batchRecords: number
  /** Throws ChordError `invalid` if the record must be rejected. */
  check(record: StoredRecord): void
  /** The peers that are unresponsive but not proven dead. */
  silentPeers(): Pick<ResponseOf<'viewsOf'>, 'hasSilent' | 'silent'>
  /** Called when a message arrives from this incarnation. */
  onContact(incarnation: Incarnation): void
  /** Checks whether the view's coordinator is dead or silent. */
  probeCoordinator(view: View): void
  /** Called after this member has confirmed a view to its coordinator. */
  onConfirmed(view: ViewName): void
}

export class Replica {
  readonly incarnation: Incarnation
  readonly handOffs: HandOffLog
  readonly #deps: ReplicaDeps
  #state: ReplicaState
  /** Ranges that a peer has compared or pushed records to since `clearTouched`. */
  #touched: Arc[] = []
  #onChange: (before: ReplicaState) => void = () => {}
  #reportedCeilingMs = 0

  constructor(deps: ReplicaDeps) {
    this.#deps = deps
    this.incarnation = { id: deps.self.id, life: deps.life }
    this.handOffs = new HandOffLog(deps.clock)
    this.#state = noViews(this.incarnation)
  }

  get state(): ReplicaState {
    return this.#state
  }

  /** An upper bound on the wall time of every version known to this node. */
  get ceilingMs(): number {
    return Math.max(this.#reportedCeilingMs, this.#deps.storage.latestMs)
  }

  /** Notes that another node may have assigned versions up to this wall time, unless its clock is a day ahead. */
  noteCeiling(untilMs: number): void {
    this.#reportedCeilingMs = Math.max(this.#reportedCeilingMs, plausibleCeiling(untilMs, this.#deps.clock.wall()))
  }

  /** Calls `listener` with the previous state after each change to views or promises. */
  onChange(listener: (before: ReplicaState) => void): void {
    this.#onChange = listener
  }

  /** Called by orphans.ts before it hands off records. */
  clearTouched(): void {
    this.#touched = []
  }

  #touch(arc: Arc): void {
    if (!this.#touched.some((one) => one.start === arc.start && one.end === arc.end)) this.#touched.push(arc)
  }

  /** Whether a peer has compared or pushed records in the range. It may rely on them, so orphans there must stay. */
  wasTouched(arc: Arc): boolean {
    return this.#touched.some((one) => overlaps(one, arc))
  }

  /** This node's acceptor state for the view that covers a key; undefined if it is not a member. */
  acceptorAt(keyId: Id): Acceptor | undefined {
    return this.#state.acceptors.find(({ view }) => inArc(view.start, keyId, view.end))
  }

  /** The newest known view that covers a key, whether or not this node is a member. */
  knownAt(keyId: Id): View | undefined {
    return this.#state.known.find((one) => inArc(one.start, keyId, one.end))?.view
  }

  /** Whether this incarnation of the node is the view's coordinator. */
  coordinates({ view }: Acceptor): boolean {
    return sameIncarnation(coordinatorOf(view), this.incarnation)
  }

  /**
   * Ignores malformed views, which may come with any reply. A coordinator that may lack records starts fenced: it then
   * replaces the view, and collects them from the members.
   */
  install(views: readonly View[]): void {
    let state = member.install(this.#state, views.filter(hasDistinctMembers))
    if (state === this.#state) return
    for (const one of state.acceptors)
      if (one.promised === null && this.coordinates(one) && this.handOffs.hasGap(one.view))
        state = member.prepare(state, one.view, { round: 1, proposer: this.incarnation.id }).state
    this.#setState(state)
  }

  // RPC handlers. A member that has promised a ballot in a view change is fenced: it refuses `replicate` and `confirm`
  // for the rest of that view, so the old coordinator loses its majority.

  replicate({ view, from, ceilingMs, records, replaced }: RequestOf<'replicate'>): ViewAnswer | Promise<ViewAnswer> {
    this.#validate(records, view)
    const answer = this.#toViewAnswer(this.#support(from, view, ceilingMs))
    if (answer.verdict !== 'granted') return answer
    this.#storeRecords(from, view, records, replaced)
    return this.#deps.storage.store.flushed()?.then(() => answer) ?? answer
  }

  confirm({ view, from, ceilingMs }: RequestOf<'confirm'>): ViewAnswer {
    const answer = this.#support(from, view, ceilingMs)
    if (answer.verdict === 'granted') this.#deps.onConfirmed(view)
    return this.#toViewAnswer(answer)
  }

  /** Grants a coordinator's request if its view is current and this member is not fenced, and stores its ceiling. */
  #support(from: Incarnation, view: ViewName, ceilingMs: number): AcceptorReply {
    const { onContact, clock } = this.#deps
    onContact(from)
    this.noteCeiling(ceilingMs)
    return this.#apply(member.support(this.#state, from, view, plausibleCeiling(ceilingMs, clock.wall())))
  }

  prepare({ view, ballot }: Pick<RequestOf<'prepare'>, 'view' | 'ballot'>): ResponseOf<'prepare'> {
    checkViews([view])
    const answer = this.#apply(member.prepare(this.#state, view, ballot))
    const { accepted, ceilingMs } = answer
    return { answer: this.#toViewAnswer(answer), accepted, ceilingMs, hasGap: this.handOffs.hasGap(view) }
  }

  accept({ view, ballot, next }: Pick<RequestOf<'accept'>, 'view' | 'ballot' | 'next'>): ViewAnswer {
    checkViews(next)
    return this.#toViewAnswer(this.#apply(member.accept(this.#state, view, ballot, next)))
  }

  onInstall({ views }: RequestOf<'install'>): ResponseOf<'install'> {
    checkViews(views)
    // A peer that sends a view already installed here may be waiting for its coordinator.
    for (const view of views) if (member.acceptorOf(this.#state, view) !== undefined) this.#deps.probeCoordinator(view)
    this.install(views)
    return { life: this.incarnation.life }
  }

  async push({ from, start, end, records, replaced }: RequestOf<'push'>): Promise<ResponseOf<'push'>> {
    this.#validate(records, { start, end })
    this.#touch({ start, end })
    const isIgnored = (record: StoredRecord): boolean => this.#isPresumedDeleted(record, from)
    const ignored = records.find((record) => !record.deleted && isIgnored(record))
    const wanted = records.filter((record) => !isIgnored(record))
    this.#storeRecords(from, { start, end }, wanted, replaced)
    if (ignored !== undefined) {
      // Either the sender or this node is out of date. In the second case, the sender must not count on this copy.
      this.install((await this.#deps.peers.call(from.id, 'viewsOf', { start, end }).catch(() => null))?.views ?? [])
      throw new ChordError('refused', `record is older than the tombstone horizon: ${ignored.keyId}`)
    }
    await this.#deps.storage.store.flushed()
    return { life: this.incarnation.life }
  }

  #validate(records: readonly StoredRecord[], { start, end }: Arc): void {
    for (const record of records) {
      this.#deps.check(record)
      if (!inArc(start, record.keyId, end))
        throw new ChordError('invalid', `record is outside the range: ${record.keyId}`)
    }
  }

  /** Stores the records that are newer. For each one that was deleted long ago, sends a tombstone back. */
  #storeRecords(
    from: Incarnation,
    { start, end }: Arc,
    records: readonly StoredRecord[],
    replaced: readonly ReplacedWrite[]
  ): void {
    const { storage, peers, clock } = this.#deps
    const tombstones: StoredRecord[] = []
    for (const record of records) {
      const stored = storage.storeReplica(record)
      if (stored !== null && stored !== record) tombstones.push(stored)
    }
    const nowMs = clock.now()
    for (const write of replaced) storage.recent.replaced.add(write, nowMs)
    const request = { from: this.incarnation, start, end, records: tombstones, replaced: [] }
    if (tombstones.length > 0) peers.send(from.id, 'push', request)
  }

  /** An old record from a non-member is ignored if it is missing here, as its tombstone may have been collected. */
  #isPresumedDeleted(record: StoredRecord, from: Incarnation): boolean {
    const view = this.acceptorAt(record.keyId)?.view
    if (view === undefined || isMember(view, from) || !isForgotten(record, view)) return false
    return this.#deps.storage.store.get(record.keyId, record.key) === undefined
  }

  branches({ start, end, prefixes }: RequestOf<'branches'>): ResponseOf<'branches'> {
    const { tree } = this.#deps.storage.store
    this.#touch({ start, end })
    return { branches: prefixes.map(({ prefix }) => ({ bytes: tree.branch(prefix, start, end) })) }
  }

  fetch({ ids, after }: RequestOf<'fetch'>): ResponseOf<'fetch'> {
    const { store } = this.#deps.storage
    const page = recordsOf(store, ids, after, this.#deps.batchRecords)
    // Sent with the page, because a hand-off removes records and their horizon together.
    const forgotten = store.forgotten.filter(({ start, end }) => ids.some((id) => inArc(start, id, end)))
    return forgotten.length === 0 ? page : { ...page, forgotten }
  }

  replacedWrites({ start, end, after }: RequestOf<'replacedWrites'>): ResponseOf<'replacedWrites'> {
    const { storage, clock } = this.#deps
    const replaced: ReplacedWrite[] = []
    for (const write of storage.recent.replaced.of(start, end, clock.now(), after)) {
      if (replaced.length === PAGE) return { replaced, more: true }
      replaced.push(write)
    }
    return { replaced, more: false }
  }

  viewsOf(arc: RequestOf<'viewsOf'>): ResponseOf<'viewsOf'> {
    const views = this.#state.known.filter((one) => overlaps(one, arc)).map((one) => one.view)
    return { views: [...new Set(views)], ...this.#deps.silentPeers(), ceilingMs: this.ceilingMs }
  }

  #apply({ state, answer }: member.MemberStep): AcceptorReply {
    this.#setState(state)
    return answer
  }

  #setState(state: ReplicaState): void {
    const before = this.#state
    if (state === before) return
    const broken = brokenByTransition(before, state)
    if (broken !== null) violated(this.#deps.clock, broken)
    this.#state = state
    this.#onChange(before)
  }

  #toViewAnswer({ verdict, promised, newer }: AcceptorReply): ViewAnswer {
    const { isHalfFull } = this.#deps.storage.store
    return { verdict, promised, newer, life: this.incarnation.life, isHalfFull }
  }
}

function checkViews(views: readonly View[]): void {
  for (const view of views)
    if (!hasDistinctMembers(view))
      throw new ChordError('invalid', `view has no members, or a duplicate member: epoch ${view.epoch}`)
}
