/**
 * Requests for keys of the views of this node: whoever coordinates the view of a key answers, once no change of that view is
 * under way; a request for a number of copies is done by any member.
 */
import { countOf } from '../../../shared/consistency'
import { type Id, inArc } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { sameIncarnation } from '../incarnation'
import { aged } from '../records/recent-writes'
import type { Storage } from '../records/storage'
import { ChordError } from '../errors'
import type { DataReply, RequestOf, ResponseOf, StoredRecord, WriteRequest } from '../messages'
import { WAIT_SHARE } from '../adaptive-timeout'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Membership } from '../ring/membership'
import type { Ring } from '../ring/ring'
import { withTimeout } from '../timers'
import { TunableConsistency } from './tunable-consistency'
import type { Coordinator } from './coordinator'
import type { MemberLiveness } from './member-liveness'
import type { Replica } from './replica'
import { isForgotten } from './tombstones'
import { coordinatorOf, isMember, type ViewMember, type View } from './view'

export interface RequestRouterDeps {
  readonly self: NodeRef
  readonly replica: Replica
  readonly liveness: MemberLiveness
  readonly ring: Ring
  readonly peers: Peers
  readonly storage: Storage
  readonly membership: Membership
  readonly clock: Clock
  /** What coordinates a view here; undefined where another node does. */
  coordinatorOf(view: View): Coordinator | undefined
}

export class RequestRouter {
  readonly #deps: RequestRouterDeps
  readonly #anyMember: TunableConsistency
  /** Who waits for the next change of a view. */
  readonly #waiters = new Set<() => void>()
  #coordinators: readonly Coordinator[] = []
  #closed = false

  constructor(deps: RequestRouterDeps) {
    this.#deps = deps
    this.#anyMember = new TunableConsistency({ ...deps, incarnation: deps.replica.incarnation })
  }

  /** Sets the coordinators that answer here. Those of views whose next one is being decided are left out. */
  begin(coordinators: readonly Coordinator[]): void {
    // A node that says goodbye ignores new views: a write that it acknowledged would be lost with it.
    if (!this.#closed) this.#coordinators = coordinators
  }

  /** What answers for a key here; undefined where another node does, or nobody for the moment. */
  coordinatorAt(keyId: Id): Coordinator | undefined {
    return this.#coordinators.find(({ view }) => inArc(view.start, keyId, view.end))
  }

  read(request: RequestOf<'read'>, timeoutMs: number): DataReply | Promise<DataReply> {
    const { keyId, consistency } = request
    if (this.coordinatorAt(keyId)?.isAlone === true) return this.#deps.storage.read(keyId, request.key)
    const count = countOf(consistency)
    if (count !== null) {
      return this.#atMember(keyId, (view) => this.#anyMember.read(view, request, count, timeoutMs))
    }
    return this.#serve(request.keyId, timeoutMs, (coordinator, leftMs) => coordinator.read(request, leftMs))
  }

  write(request: WriteRequest, timeoutMs: number): DataReply | Promise<DataReply> {
    const { keyId, consistency } = request
    const coordinator = this.coordinatorAt(keyId)
    if (coordinator?.isAlone === true) return coordinator.writeAlone(request)
    const count = countOf(consistency)
    if (count !== null) {
      return this.#atMember(keyId, (view) => this.#anyMember.write(view, request, count, timeoutMs))
    }
    const arrivedMs = this.#deps.clock.now()
    return this.#serve(keyId, timeoutMs, (one, leftMs, wasStored) =>
      one.write(aged(request, this.#deps.clock.now() - arrivedMs, wasStored), leftMs)
    )
  }

  /**
   * Takes strays from another node, with their versions. The sender drops every record that is not refused. So this
   * refuses keys that it does not coordinate, and records from a member of the view, whose copies must stay.
   */
  async bringHome({ from, records }: RequestOf<'bringHome'>, timeoutMs: number): Promise<ResponseOf<'bringHome'>> {
    const { storage, clock } = this.#deps
    const refused: number[] = []
    const deadlineMs = clock.now() + timeoutMs
    const take = async (record: StoredRecord, i: number): Promise<void> => {
      const coordinator = await this.#steady(record.keyId, deadlineMs)
      if (coordinator === null || isMember(coordinator.view, from)) return void refused.push(i)
      const held = storage.store.get(record.keyId, record.key)
      if (held !== undefined || !isForgotten(record, coordinator.view)) storage.storeOrphan(record)
      const newest = storage.store.get(record.keyId, record.key)
      // A member may have kept the record, and then promised the next view to somebody else. So the members are asked once
      // more whether this view still holds, before the record counts as kept.
      const outcomes = [coordinator.confirm(), ...(newest === undefined ? [] : [coordinator.awaitCopies(newest)])]
      // The sender also drops the records that it found here, so those must be committed too.
      if (i === 0) outcomes.push(...coordinator.awaitUncommitted())
      if ((await Promise.all(outcomes)).some((one) => one !== 'enough')) refused.push(i)
    }
    const keepAll = async (): Promise<true> => {
      await Promise.all(records.map(take))
      await storage.store.flushed()
      return true
    }
    if ((await withTimeout(clock, keepAll(), timeoutMs * WAIT_SHARE)) === null) {
      throw new ChordError('refused', `records could not be kept in time: ${records.length}`)
    }
    return { refused: refused.sort((a, b) => a - b) }
  }

  /** What coordinates the view of an id here, once no change of that view is under way; null where another node does. */
  async #steady(keyId: Id, deadlineMs: number): Promise<Coordinator | null> {
    const { clock } = this.#deps
    for (;;) {
      const coordinator = this.coordinatorAt(keyId)
      if (coordinator !== undefined) return coordinator
      const acceptor = this.#closed ? undefined : this.#deps.replica.acceptorAt(keyId)
      if (acceptor === undefined || !this.#deps.replica.coordinates(acceptor)) return null
      if (!(await this.#changesWithin(deadlineMs - clock.now()))) return null
    }
  }

  /** Does what any member may do, by the view that this node knows. */
  async #atMember(keyId: Id, work: (view: View) => Promise<DataReply>): Promise<DataReply> {
    const acceptor = this.#closed ? undefined : this.#deps.replica.acceptorAt(keyId)
    return acceptor === undefined ? this.#elsewhere(keyId) : work(acceptor.view)
  }

  async #serve(
    keyId: Id,
    timeoutMs: number,
    ask: (coordinator: Coordinator, leftMs: number, wasStored: boolean) => Promise<DataReply | 'stored' | null>
  ): Promise<DataReply> {
    const { clock, self, membership, peers, liveness: lives } = this.#deps
    const deadlineMs = clock.now() + timeoutMs
    let wasStored = false
    for (;;) {
      if (membership.state === 'stopped') throw new ChordError('unavailable', `node stopped: ${self.id}`)
      // This node has stopped serving: the caller looks the owner up again.
      if (this.#closed) return { kind: 'moved', hint: null, wasStored }
      const leftMs = deadlineMs - clock.now()
      if (leftMs <= 0) throw new ChordError('timeout', `caller has given up after ${timeoutMs} ms`)
      const coordinator = this.coordinatorAt(keyId)
      if (coordinator !== undefined) {
        const reply = await ask(coordinator, leftMs, wasStored)
        if (reply === 'stored') wasStored = true
        else if (reply !== null) return reply
        if (this.coordinatorAt(keyId) !== coordinator) continue
      }
      const acceptor = this.#deps.replica.acceptorAt(keyId)
      if (acceptor === undefined || this.#living(acceptor.view)[0]?.id !== self.id) {
        const reply = this.#elsewhere(keyId, wasStored)
        // Whoever has the only copy may have died a moment ago: then this node is about to begin the range anew.
        const waitMs = Math.min(leftMs, peers.timeoutMs) * WAIT_SHARE
        if (reply.kind === 'absent' && lives.isProbing && (await this.#changesWithin(waitMs))) continue
        return reply
      }
      // The next view is being decided, or the coordinator is dead or silent and this node is about to take its place.
      if (!(await this.#changesWithin(leftMs * WAIT_SHARE))) {
        const { start, end, members } = acceptor.view
        const reached = this.#deps.coordinatorOf(acceptor.view)?.reached ?? this.#living(acceptor.view).length
        return { kind: 'unreachable', start, end, reached, copies: members.length }
      }
    }
  }

  /** Members that are believed to live, in their order: the first one coordinates, or will. */
  #living({ members }: View): ViewMember[] {
    const { liveness: lives, peers, replica } = this.#deps
    return members.filter(
      (one) => sameIncarnation(one, replica.incarnation) || (!lives.isDead(one) && !peers.isDown(one.id))
    )
  }

  /** What is said of a key that this node does not coordinate: who may (`moved`), or that its only holder is silent (`absent`). */
  #elsewhere(keyId: Id, wasStored = false): DataReply {
    const { replica, ring, peers, liveness: lives } = this.#deps
    const [only, ...others] = replica.knownAt(keyId)?.members ?? []
    const isOnlyCopyElsewhere =
      only !== undefined && others.length === 0 && ring.owns(keyId) && !sameIncarnation(only, replica.incarnation)
    if (isOnlyCopyElsewhere && peers.isDown(only.id) && !lives.isDead(only)) {
      lives.probe([only])
      return { kind: 'absent', holder: only.id }
    }
    return { kind: 'moved', hint: this.#hint(keyId), wasStored }
  }

  /** Who may serve a key that this node does not coordinate. */
  #hint(keyId: Id): NodeRef | null {
    const { ring, peers, self } = this.#deps
    const known = this.#deps.replica.knownAt(keyId)
    if (known !== undefined) {
      // Whoever asks here instead of the coordinator may have found that one down.
      this.#deps.liveness.probe([coordinatorOf(known)])
      const [next] = this.#living(known)
      if (next !== undefined && next.id !== self.id) return { id: next.id, address: next.address }
    }
    const id = ring.owns(keyId) ? ring.head : ring.state.pred
    return id === self.id || peers.isDown(id) ? null : peers.ref(id)
  }

  /** Whether a view changes within `ms`. */
  #changesWithin(ms: number): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (changes: boolean): void => {
        this.#waiters.delete(tell)
        cancel()
        resolve(changes)
      }
      const tell = (): void => end(true)
      const cancel = this.#deps.clock.deadline(Math.max(0, ms), () => end(false))
      this.#waiters.add(tell)
    })
  }

  /** The views have changed: whoever waits for that looks again. */
  changed(): void {
    for (const tell of [...this.#waiters]) tell()
  }

  /** Nothing is answered here any more, whatever views come. */
  close(): void {
    this.#closed = true
    // A write that waits in a coordinator must not go on.
    for (const one of this.#coordinators) one.close()
    this.#coordinators = []
    this.changed()
  }
}
