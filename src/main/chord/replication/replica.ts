/**
 * A node as a member of views: it answers coordinators, proposers and whoever compares copies, by the steps of
 * acceptor-steps.ts. It holds one state; everybody else reads it here.
 */
import { type Id, inArc } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { type Arc, overlaps } from '../arcs'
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
import { isForgotten } from './tombstones'
import { coordinatorOf, isMember, type View, type ViewName } from './view'

export interface ReplicaDeps {
  readonly self: NodeRef
  readonly life: string
  readonly storage: Storage
  readonly peers: Peers
  readonly clock: Clock
  /** Throws ChordError `invalid` for a record that may not be taken in. */
  check(record: StoredRecord): void
  /** Whether somebody fell silent who may still come back. */
  hasSilent(): boolean
  /** The party spoke. */
  onContact(party: Incarnation): void
  /** Finds out whether the coordinator of a view is dead. */
  probeCoordinator(view: View): void
  /** This member has confirmed a view to its coordinator. */
  onConfirmed(view: ViewName): void
}

export class Replica {
  readonly incarnation: Incarnation
  readonly #deps: ReplicaDeps
  #state: ReplicaState
  /** Arcs that somebody compared, or brought records of, since `clearTouched`. */
  #touched: Arc[] = []
  #onChange: (before: ReplicaState) => void = () => {}
  #highestHeardMs = 0

  constructor(deps: ReplicaDeps) {
    this.#deps = deps
    this.incarnation = { id: deps.self.id, life: deps.life }
    this.#state = noViews(this.incarnation)
  }

  get state(): ReplicaState {
    return this.#state
  }

  /** No version that this node has heard of has a later wall time, ms. */
  get ceilingMs(): number {
    return Math.max(this.#highestHeardMs, this.#deps.storage.latestMs)
  }

  /** Another node says that versions were given up to this wall time. */
  raiseVersionFloor(untilMs: number): void {
    this.#highestHeardMs = Math.max(this.#highestHeardMs, plausibleCeiling(untilMs, this.#deps.clock.wall()))
  }

  /** `listener` is told after each change of views and promises, with the state before. */
  onChange(listener: (before: ReplicaState) => void): void {
    this.#onChange = listener
  }

  /** orphans.ts calls this before it sends records home. */
  clearTouched(): void {
    this.#touched = []
  }

  #touch(arc: Arc): void {
    if (!this.#touched.some((one) => one.start === arc.start && one.end === arc.end)) this.#touched.push(arc)
  }

  /** Whether a peer compared or pushed records of the arc meanwhile. Then its strays stay: that peer may count on them. */
  wasTouched(arc: Arc): boolean {
    return this.#touched.some((one) => overlaps(one, arc))
  }

  /** The view of an id that this node is a member of, with what it promised there. */
  acceptorAt(keyId: Id): Acceptor | undefined {
    return this.#state.acceptors.find(({ view }) => inArc(view.start, keyId, view.end))
  }

  /** The newest view of an id that this node has heard of. */
  knownAt(keyId: Id): View | undefined {
    return this.#state.known.find((one) => inArc(one.start, keyId, one.end))?.view
  }

  /** Whether this node, in its present life, coordinates the view. */
  coordinates({ view }: Acceptor): boolean {
    return sameIncarnation(coordinatorOf(view), this.incarnation)
  }

  install(views: readonly View[]): void {
    this.#set(member.install(this.#state, views))
  }

  // What peers ask. The members choose the next view by Paxos (`prepare`, `accept`). A member that has promised a ballot is
  // fenced: it refuses `replicate` and `confirm` for the rest of this view.

  replicate({ view, from, ceilingMs, records, replaced }: RequestOf<'replicate'>): ViewAnswer | Promise<ViewAnswer> {
    this.#check(records, view)
    const answer = this.#toViewAnswer(this.#support(from, view, ceilingMs))
    if (answer.verdict !== 'granted') return answer
    this.#keep(from, view, records, replaced)
    return this.#deps.storage.store.flushed()?.then(() => answer) ?? answer
  }

  confirm({ view, from, ceilingMs }: RequestOf<'confirm'>): ViewAnswer {
    const answer = this.#support(from, view, ceilingMs)
    if (answer.verdict === 'granted') this.#deps.onConfirmed(view)
    return this.#toViewAnswer(answer)
  }

  #support(from: Incarnation, view: ViewName, ceilingMs: number): AcceptorReply {
    const { onContact: heard, clock } = this.#deps
    heard(from)
    this.raiseVersionFloor(ceilingMs)
    return this.#apply(member.support(this.#state, from, view, plausibleCeiling(ceilingMs, clock.wall())))
  }

  prepare({ view, ballot }: Pick<RequestOf<'prepare'>, 'view' | 'ballot'>): ResponseOf<'prepare'> {
    checkViews([view])
    const answer = this.#apply(member.prepare(this.#state, view, ballot))
    const { accepted, ceilingMs } = answer
    return { answer: this.#toViewAnswer(answer), accepted, ceilingMs }
  }

  accept({ view, ballot, next }: Pick<RequestOf<'accept'>, 'view' | 'ballot' | 'next'>): ViewAnswer {
    checkViews(next)
    return this.#toViewAnswer(this.#apply(member.accept(this.#state, view, ballot, next)))
  }

  onInstall({ views }: RequestOf<'install'>): ResponseOf<'install'> {
    checkViews(views)
    // Whoever sends a view that is known here may be waiting for its coordinator.
    for (const view of views) if (member.acceptorOf(this.#state, view) !== undefined) this.#deps.probeCoordinator(view)
    this.install(views)
    return { life: this.incarnation.life }
  }

  async push({ from, start, end, records, replaced }: RequestOf<'push'>): Promise<ResponseOf<'push'>> {
    this.#check(records, { start, end })
    this.#touch({ start, end })
    const wanted = records.filter((record) => !this.#passesForDeleted(record, from))
    this.#keep(from, { start, end }, wanted, replaced)
    await this.#deps.storage.store.flushed()
    return { life: this.incarnation.life }
  }

  #check(records: readonly StoredRecord[], { start, end }: Arc): void {
    for (const record of records) {
      this.#deps.check(record)
      if (!inArc(start, record.keyId, end))
        throw new ChordError('invalid', `record is outside of the arc: ${record.keyId}`)
    }
  }

  /** Keeps what is new here. The sender gets a tombstone for each record that was deleted long ago. */
  #keep(
    from: Incarnation,
    { start, end }: Arc,
    records: readonly StoredRecord[],
    replaced: readonly ReplacedWrite[]
  ): void {
    const { storage, peers, clock } = this.#deps
    const tombstones: StoredRecord[] = []
    for (const record of records) {
      const kept = storage.keepCopy(record)
      if (kept !== null && kept !== record) tombstones.push(kept)
    }
    const nowMs = clock.now()
    for (const write of replaced) storage.recent.replaced.add(write, nowMs)
    const request = { from: this.incarnation, start, end, records: tombstones, replaced: [] }
    if (tombstones.length > 0) peers.send(from.id, 'push', request)
  }

  /** An old record that a non-member brings and this node lacks is ignored, because its tombstone may have been dropped. */
  #passesForDeleted(record: StoredRecord, from: Incarnation): boolean {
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
    return recordsOf(this.#deps.storage.store, ids, after)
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
    return { views: [...new Set(views)], hasSilent: this.#deps.hasSilent(), ceilingMs: this.ceilingMs }
  }

  #apply({ state, answer }: member.MemberStep): AcceptorReply {
    this.#set(state)
    return answer
  }

  #set(state: ReplicaState): void {
    const before = this.#state
    if (state === before) return
    this.#state = state
    this.#onChange(before)
  }

  #toViewAnswer({ verdict, promised, newer }: AcceptorReply): ViewAnswer {
    return { verdict, promised, newer, life: this.incarnation.life }
  }
}

function checkViews(views: readonly View[]): void {
  for (const { members, epoch } of views) {
    const ids = new Set(members.map((one) => one.id))
    if (ids.size > 0 && ids.size === members.length) continue
    throw new ChordError('invalid', `view has no members, or one twice: epoch ${epoch}`)
  }
}
