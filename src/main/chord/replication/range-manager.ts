/**
 * How a node answers for its ranges, with one copy of each record or several. It puts the parts together and says who hears of
 * what; docs/replication.md has the protocol with its argument.
 */
import type { Id } from '../../../shared/ids'
import type { NodeEvent } from '../../../shared/events'
import type { NodeRef, RangeView } from '../../../shared/model'
import { coveredFrom, overlaps } from '../arcs'
import type { NodeEnvironment } from '../environment'
import type { Incarnation } from '../incarnation'
import { RETRY_MS } from '../records/dedup-log'
import type { Storage } from '../records/storage'
import type { StoredRecord } from '../messages'
import type { Peers } from '../peers'
import type { Clock, Random, Transport } from '../ports'
import type { Membership } from '../ring/membership'
import type { LookupDeps } from '../routing/lookup'
import type { Ring } from '../ring/ring'
import { ViewChange } from './view-change'
import { Takeover } from './takeover'
import { Coordinator } from './coordinator'
import { ViewReconciler } from './reconciler'
import { ForeignImport } from './foreign-import'
import { ForeignExport } from './foreign-export'
import { Learners } from './learners'
import { MemberLiveness } from './member-liveness'
import { type Acceptor, acceptorOf, type ReplicaState } from './acceptor-steps'
import { Suspects } from './suspects'
import { Orphans } from './orphans'
import { Replica } from './replica'
import { type LeaveOptions, type LeaveOutcome, Decommission } from './decommission'
import { AntiEntropy } from './anti-entropy'
import { RequestRouter } from './request-router'
import { Tombstones } from './tombstones'
import { coordinatorOf, type ViewMember, NO_PAST, unknownPast, type View } from './view'

/** Nodes behind the members that are told of new views: they know them if all members die at once. */
const AUDIENCE = 2

export interface RangeManagerDeps extends Pick<NodeEnvironment, 'giveAhead'> {
  readonly self: NodeRef
  readonly life: string
  readonly lookup: LookupDeps
  readonly ring: Ring
  readonly peers: Peers
  readonly storage: Storage
  readonly membership: Membership
  readonly transport: Transport
  readonly clock: Clock
  readonly random: Random
  /** How long a tombstone is kept at least, ms. */
  readonly tombstoneMs: number
  /** A node that coordinates more views than this merges them. */
  readonly maxViews: number
  /** Throws ChordError `invalid` for a record that may not be taken in. */
  check(record: StoredRecord): void
  emit(event: NodeEvent): void
  /** A round of maintenance soon. */
  wake(): void
}

export class RangeManager {
  readonly #deps: RangeManagerDeps
  readonly replica: Replica
  readonly #upkeep: ViewReconciler
  readonly #changer: ViewChange
  readonly #learners: Learners
  readonly #strays: Orphans
  readonly #claims: Takeover
  readonly #retirement: Decommission
  readonly #tombstones: Tombstones
  readonly #lives: MemberLiveness
  readonly #silent: Suspects
  /** Takes ranges from plain nodes. */
  readonly foreignImport: ForeignImport
  /** Answers requests. */
  readonly serving: RequestRouter
  /** Those of the views that this node coordinates. */
  #coordinators: readonly Coordinator[] = []
  #closed = false

  constructor(deps: RangeManagerDeps) {
    this.#deps = deps
    const { self, peers, storage } = deps
    this.replica = new Replica({
      ...deps,
      hasSilent: () => silent.probe(),
      onContact: ({ life }) => lives.spoke(life),
      probeCoordinator: (view) => lives.probe([coordinatorOf(view)]),
      onConfirmed: (view) => this.#upkeep.confirmed(view)
    })
    const replica = this.replica
    const silent = new Suspects({ ...deps, onViews: (views) => replica.install(views) })
    const lives = new MemberLiveness({ ...deps, incarnation: replica.incarnation, onDead: () => this.#onMemberDied() })
    this.#lives = lives
    this.#silent = silent
    peers.onLife((id, life) => {
      lives.spoke(life)
      silent.spoke(id)
    })
    const sync = new AntiEntropy({
      ...deps,
      incarnation: replica.incarnation,
      epochAt: (id) => replica.acceptorAt(id)?.view.epoch
    })
    this.#tombstones = new Tombstones(deps)
    const shared = {
      ...{ ...deps, self, replica, sync, liveness: lives, tombstones: this.#tombstones },
      handover: new ForeignExport({ ...deps, replica }),
      leaves: () => this.#retirement.leaves,
      coordinatorOf: (view: View) => this.#coordinatorOf(view)
    }
    this.#changer = new ViewChange({ ...shared, silent, audience: () => this.#audience })
    this.#learners = new Learners({ ...shared, self: self.id })
    this.#strays = new Orphans({ ...deps.lookup, storage, replica, sync, incoming: () => this.foreignImport.incoming })
    this.#upkeep = new ViewReconciler({
      ...shared,
      changer: this.#changer,
      learners: this.#learners,
      replicas: () => deps.ring.copies,
      leavesWith: (id) => this.#retirement.isWithIt(id),
      recheck: () => this.recheck()
    })
    this.#claims = new Takeover({ ...shared, silent, mayClaim: () => this.#mayClaim })
    this.serving = new RequestRouter(shared)
    this.foreignImport = new ForeignImport({
      ...shared,
      serving: this.serving,
      audience: () => this.#audience,
      gaveAll: (party) => this.#upkeep.gave(party)
    })
    this.#retirement = new Decommission({
      ...shared,
      upkeep: this.#upkeep,
      claims: this.#claims,
      orphans: this.#strays,
      serving: this.serving
    })
    replica.onChange((before) => this.#changed(before))
    storage.onStored((record, past) => {
      this.serving.coordinatorAt(record.keyId)?.took(record, past)
      this.#upkeep.onStored(record)
    })
  }

  /** Neighbours that hear of every view which this node decides. */
  get #audience(): Id[] {
    const { state, copies } = this.#deps.ring
    return [state.pred, ...state.succ.slice(0, copies - 1 + AUDIENCE)]
  }

  /** A leaver does while it holds strays: if its heir is gone, nobody else begins the range before it has said goodbye. */
  get #mayClaim(): boolean {
    const { membership, ring } = this.#deps
    return this.#retirement.leaves ? ring.isOnRing && !this.#strays.none : membership.takesPart
  }

  #coordinatorOf(view: View): Coordinator | undefined {
    return this.#coordinators.find((one) => one.view === view)
  }

  /** First node of a ring, or placed in one with a range of its own. */
  start(from: Id, hasDisks = false): void {
    const { self, storage, clock } = this.#deps
    const member: ViewMember = { ...this.replica.incarnation, address: self.address }
    // A ring that starts again from its disks: the other records come with the other nodes.
    const past = hasDisks || storage.store.size > 0 ? unknownPast(clock.wall()) : NO_PAST
    this.replica.install([{ start: from, end: self.id, epoch: 1, members: [member], ...past }])
  }

  /** What a round of maintenance does. `calm`: nothing has changed for a while. */
  check(calm: boolean): void {
    if (this.#closed) return
    // A node may get its range before it has its place.
    this.#tellWhenServing()
    this.#upkeep.check(calm)
    this.#claims.check()
    if (calm) void this.#strays.sendHome()
  }

  /** There are signs that a process of this node has ended. */
  mayHaveDied(id: Id): void {
    if (!this.#closed) this.#upkeep.mayHaveDied(id)
  }

  /** A person says that a node will never answer again: all its lives that are known here count as dead. */
  declareGone(id: Id): void {
    const members = this.replica.state.known.flatMap(({ view }) => view.members.filter((one) => one.id === id))
    for (const member of members) this.#lives.declareDead(member)
    // It may also be waited for as one who might know of views that nobody else has heard of.
    this.#silent.declareGone(id)
    this.#onMemberDied()
  }

  /** A member was found dead. */
  #onMemberDied(): void {
    if (this.#closed) return
    this.#changer.onMemberDied()
    this.recheck()
  }

  /** Tells a new successor of the views here: it needs them if this node dies. */
  headChanged(): void {
    const { ring, peers, self } = this.#deps
    const own = this.replica.state.acceptors.filter((acceptor) => this.replica.coordinates(acceptor))
    if (own.length > 0 && ring.head !== self.id)
      peers.send(ring.head, 'install', { views: own.map(({ view }) => view) })
  }

  /** Checks views and claims at once: the pointers changed, or a peer is down. */
  recheck(): void {
    if (this.#closed) return
    this.#upkeep.check(false)
    this.#claims.check()
  }

  leave(timeoutMs: number, options: LeaveOptions): Promise<LeaveOutcome> {
    return this.#retirement.leave(timeoutMs, options)
  }

  retire(party: Incarnation): void {
    this.#upkeep.retire(party)
  }

  /** Ends everything: no timer goes on. */
  close(): void {
    this.#closed = true
    this.#changer.close()
    this.#learners.close()
    for (const one of this.#coordinators) one.close()
    this.serving.close()
  }

  /** The views that this node coordinates. */
  views(): RangeView[] {
    return this.replica.state.acceptors
      .filter((acceptor) => this.replica.coordinates(acceptor))
      .map((acceptor) => this.#shown(acceptor))
  }

  #shown({ view, promised }: Acceptor): RangeView {
    const isReachable = this.#coordinatorOf(view)?.isReachable !== false && !this.#changer.isStuck(view)
    return {
      start: view.start,
      end: view.end,
      epoch: view.epoch,
      members: view.members.map(({ id, life }) => ({ id, life })),
      state: !isReachable ? 'unreachable' : promised === null ? 'serving' : 'changing'
    }
  }

  /** Whether this node coordinates the view of an id, as far as it knows. */
  coordinates(keyId: Id): boolean {
    const acceptor = this.replica.acceptorAt(keyId)
    return acceptor !== undefined && this.replica.coordinates(acceptor)
  }

  /** Whether this node is a member of the view of an id, as far as it knows. */
  holds(keyId: Id): boolean {
    return this.replica.acceptorAt(keyId) !== undefined
  }

  // What changes.

  #changed(before: ReplicaState): void {
    if (this.#closed) return
    const { storage, peers, self, wake, emit, clock } = this.#deps
    const { acceptors } = this.replica.state
    for (const { view } of acceptors) {
      if (before.acceptors.some((one) => one.view === view)) continue
      peers.learn(...view.members)
      // Nobody is left who knows which writes were replaced before the loss: a retry could undo a later one.
      if (this.#isLossNews(view, before)) storage.recent.beganAnew(view, clock.now())
      this.#tombstones.begun(
        view,
        before.acceptors.map((one) => one.view)
      )
    }
    if (this.replica.state.known !== before.known) this.#sendToLost(before)
    if (
      acceptors.length === before.acceptors.length &&
      acceptors.every((one, i) => isSameAcceptor(one, before.acceptors[i] as Acceptor))
    )
      return
    const own = acceptors.filter((acceptor) => this.replica.coordinates(acceptor))
    for (const one of this.#coordinators) {
      if (own.some(({ view }) => view === one.view)) continue
      one.close()
      const { start, end, epoch } = one.view
      emit({ type: 'view-ended', node: self.id, start, end, epoch })
    }
    this.#coordinators = own.map(({ view }) => this.#coordinatorOf(view) ?? this.#begin(view))
    this.serving.begin(this.#coordinators.filter((_, i) => own[i]?.promised === null))
    storage.serve(this.#servedFrom(), 'view changed')
    this.#tellWhenServing()
    this.serving.changed()
    // The new coordinator has all records of the range. Copies that stayed here would grow old.
    const gaveAway = before.acceptors.some(
      (one) => this.replica.coordinates(one) && acceptorOf(this.replica.state, one.view) === undefined
    )
    if (gaveAway && !this.#retirement.leaves) void this.#strays.sendHome()
    wake()
  }

  /** A range that began anew lacks the strays that lie here, and reads miss them until they are home. So they do not wait for calm. */
  #sendToLost(before: ReplicaState): void {
    const isNews = (view: View): boolean => view.lossy && before.known.every((one) => one.view !== view)
    if (this.#retirement.leaves || !this.replica.state.known.some(({ view }) => isNews(view))) return
    // A sending that is under way may still be trying the dead coordinator.
    void this.#strays.sendHome().then((isDone) => isDone || this.#closed || this.#strays.sendHome())
  }

  #tellWhenServing(): void {
    const { membership, self } = this.#deps
    if (this.coordinates(self.id) && membership.takesPart) membership.serves()
  }

  /** Whether the range was lost with its members a moment ago, and this node is in a view of it for the first time since. */
  #isLossNews(view: View, { acceptors }: ReplicaState): boolean {
    const { lostMs, lossy } = view
    const isRecent = lossy || (lostMs !== 0 && this.#deps.clock.wall() < lostMs + RETRY_MS)
    return isRecent && !acceptors.some((one) => one.view.lostMs === lostMs && overlaps(one.view, view))
  }

  #begin(view: View): Coordinator {
    const { storage, emit, self } = this.#deps
    storage.raiseClock(view.floorMs)
    const coordinator = new Coordinator(view, {
      ...this.#deps,
      incarnation: this.replica.incarnation,
      neighbours: (of) => this.#audience.filter((id) => of.members.every((one) => one.id !== id)),
      isFenced: (of) => (acceptorOf(this.replica.state, of)?.promised ?? null) !== null,
      onRefused: (of, member, answer) => this.#upkeep.refused(of, member, answer)
    })
    const { start, end, epoch, lossy } = view
    emit({ type: 'view-changed', node: self.id, start, end, epoch, members: view.members.map((one) => one.id), lossy })
    return coordinator
  }

  /** Start of the arc that ends at this node and that it coordinates without a gap; null when there is none. */
  #servedFrom(): Id | null {
    const { self } = this.#deps
    const own = this.replica.state.acceptors
      .filter((acceptor) => this.replica.coordinates(acceptor))
      .map((acceptor) => acceptor.view)
    return coveredFrom(own, self.id)
  }
}

function isSameAcceptor(a: Acceptor, b: Acceptor): boolean {
  return a.view === b.view && (a.promised === null) === (b.promised === null)
}
