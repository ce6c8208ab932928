/**
 * The control loop for a node's views. In each maintenance round, and whenever a peer dies or the ring pointers change,
 * it gets a plan for each view from plan-steps.ts and carries it out. It also schedules anti-entropy between the
 * members.
 */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { machineOf, type Incarnation } from '../incarnation'
import type { Storage } from '../records/storage'
import type { StoredRecord, ViewAnswer } from '../messages'
import type { Peers } from '../peers'
import type { Clock, Random } from '../ports'
import type { Ring } from '../ring/ring'
import type { ViewChange } from './view-change'
import type { Coordinator } from './coordinator'
import { GONE_MS } from './foreign-import'
import type { FolderWait } from './folder-wait'
import type { ForeignExport } from './foreign-export'
import type { Learners } from './learners'
import type { MemberLiveness } from './member-liveness'
import { type Acceptor, acceptorOf, anyAcceptorOf, TIE_ROUND, tiedTo, unknownAfter } from './acceptor-steps'
import { Merges } from './merges'
import { enough, type PlanInput, planOf } from './plan-steps'
import type { Replica } from './replica'
import type { AntiEntropy } from './anti-entropy'
import type { Tombstones } from './tombstones'
import { type ViewMember, textOf, type View, type ViewName } from './view'
import { detach } from '../timers'

/** Bounds of the random backoff after a failed view change, which stops proposers from duelling forever. */
const BACKOFF_MS = 60
const MAX_BACKOFF_MS = 1000
/** A node that does not repeat its `retire` message within this time is assumed to be staying. */
const RETIRING_MS = 1000
/** The interval of anti-entropy for an idle view whose members were last found in sync. */
const COMPARE_MS = 20_000
/**
 * How long members go without a message from the coordinator before they probe it; longer than the anti-entropy
 * interval. Its death is noticed sooner, because its ring neighbours poll it continually.
 */
const IDLE_PROBE_MS = 30_000
/** The probe interval while this node is leaving, an earlier member is down, or this node owns the range. */
const SUSPECT_MS = 100
/** Bookkeeping for ended views is pruned once there are more entries than this. */
const PRUNE_ABOVE = 256

export interface ViewReconcilerDeps {
  readonly self: NodeRef
  readonly replica: Replica
  readonly ring: Ring
  readonly peers: Peers
  readonly sync: AntiEntropy
  readonly viewChange: ViewChange
  readonly learners: Learners
  readonly foreignExport: ForeignExport
  readonly folders: FolderWait
  readonly liveness: MemberLiveness
  readonly storage: Storage
  readonly tombstones: Tombstones
  readonly clock: Clock
  readonly random: Random
  readonly maxViews: number
  replicas(): number
  leaves(): boolean
  /** Whether another node is leaving together with this one, and so cannot take anything over. */
  leavesWith(id: Id): boolean
  localCoordinatorFor(view: View): Coordinator | undefined
  /**
   * Checks the ranges again without waking a maintenance round. A view may wait a long time for an unresponsive member,
   * and a node that is never calm would never hand off its orphans.
   */
  recheck(): void
}

export class ViewReconciler {
  readonly #deps: ViewReconcilerDeps
  /** The incarnation ids of leaving nodes, each with an expiry time, because a leave can be cancelled. */
  readonly #retiring = new Map<string, number>()
  /** When each view's coordinator was last probed or last made contact. */
  readonly #lastContactMs = new Map<string, number>()
  readonly #failures = new Map<string, { count: number; untilMs: number }>()
  /** When each view's members were last found in sync. */
  readonly #inSyncAtMs = new Map<string, number>()
  /** Views with anti-entropy in progress, each with a wall time below all versions stored since it began. */
  readonly #comparing = new Map<string, number>()
  readonly #merges: Merges

  constructor(deps: ViewReconcilerDeps) {
    this.#deps = deps
    this.#merges = new Merges({ ...deps, isSettled: (view) => this.#isSettled(view) })
  }

  // Information about members.

  /** Probes every incarnation of a peer that is a member of a known view, after signs that its process has exited. */
  mayHaveDied(id: Id): void {
    const { replica, liveness } = this.#deps
    const members = replica.state.known.flatMap(({ view }) => view.members.filter((one) => one.id === id))
    liveness.probe(members, true)
    this.check(false)
  }

  retire(incarnation: Incarnation): void {
    this.#deps.liveness.onReply(incarnation, incarnation.life)
    this.#retiring.set(incarnation.life, this.#deps.clock.now() + RETIRING_MS)
    this.check(false)
  }

  /** Whether another node is known to be leaving. */
  retires(id: Id): boolean {
    const { peers, clock } = this.#deps
    return this.#deps.leavesWith(id) || (this.#retiring.get(peers.incarnationOf(id).life) ?? 0) > clock.now()
  }

  /** A foreign node gave away its whole range, so it is leaving and must not get it back. It will not repeat that. */
  gave(incarnation: Incarnation): void {
    this.#retiring.set(incarnation.life, this.#deps.clock.now() + GONE_MS)
  }

  /** This member has confirmed a view, which shows that its coordinator is alive and still in that view. */
  confirmed(view: ViewName): void {
    this.#lastContactMs.set(textOf(view), this.#deps.clock.now())
  }

  refused(view: View, member: ViewMember, answer: ViewAnswer): void {
    const { replica, liveness } = this.#deps
    liveness.onReply(member, answer.life)
    if (answer.newer.length > 0) replica.install(answer.newer)
    if (answer.verdict === 'fenced' || answer.verdict === 'outbid') this.#renew(view)
    else this.check(false)
  }

  /** A record stored during anti-entropy may not be on all members when that ends. */
  onStored({ version }: StoredRecord): void {
    if (this.#comparing.size === 0) return
    for (const [name, upToMs] of this.#comparing) this.#comparing.set(name, Math.min(upToMs, version.wallMs - 1))
  }

  // Actions on views.

  check(calm: boolean): void {
    const { acceptors } = this.#deps.replica.state
    if (this.#inSyncAtMs.size + this.#lastContactMs.size + this.#failures.size > PRUNE_ABOVE) this.#prune(acceptors)
    if (this.#mergeForForeignRecipient()) return
    for (const acceptor of [...acceptors]) this.#reconcile(acceptor, calm)
    for (const { view } of this.#deps.replica.state.ending) this.#recoverNextViews(view)
  }

  /**
   * A foreign node must receive a range as a single view: if this node died between two parts, it would never serve the
   * second. Returns whether a merge is in progress.
   */
  #mergeForForeignRecipient(): boolean {
    const { replica, tombstones, peers, ring } = this.#deps
    const recipient = this.#deps.leaves() ? (this.#successors()[0] ?? ring.head) : ring.state.pred
    if (replica.state.acceptors.length < 2 || !peers.isForeign(recipient)) return false
    const isAlone = ({ members }: View): boolean => members.length === 1
    return replica.state.acceptors.some(({ view }) =>
      this.#merges.begin(view, tombstones.forgettableMs(view, Number.POSITIVE_INFINITY), isAlone)
    )
  }

  /** Prunes the entries for ended views and expired leaves. */
  #prune(acceptors: readonly Acceptor[]): void {
    const now = new Set(acceptors.map(({ view }) => textOf(view)))
    for (const notes of [this.#inSyncAtMs, this.#lastContactMs, this.#failures])
      for (const name of notes.keys()) if (!now.has(name)) notes.delete(name)
    for (const [life, untilMs] of this.#retiring) if (untilMs < this.#deps.clock.now()) this.#retiring.delete(life)
  }

  /** Recovers a view's unknown successors. The first live member proposes, and so learns what the others accepted. */
  #recoverNextViews(view: View): void {
    const { replica, viewChange, liveness } = this.#deps
    liveness.probe(view.members.filter((one) => this.#isDown(one)))
    const at = view.members.findIndex((one) => one.id === replica.incarnation.id)
    if (viewChange.isChanging(view) || this.#backsOff(view)) return
    if (!view.members.slice(0, at).every((one) => this.#isDown(one))) return
    const living = view.members.filter((one) => !this.#isDown(one))
    const members = enough(view, living, this.#planInput(view))
    // The parts that no newer view covers.
    const left = unknownAfter(view, replica.state.known)
    detach(
      this.#deps.clock,
      this.#change(
        view,
        left.map(({ start, end }) => ({ ...view, start, end, epoch: view.epoch + 1, members }))
      )
    )
  }

  #reconcile(acceptor: Acceptor, calm: boolean): void {
    const { view } = acceptor
    const { replica, viewChange, liveness } = this.#deps
    // An unresponsive member may be dead, in which case there is no need to wait for it.
    liveness.probe(view.members.filter((one) => this.#isDown(one)))
    if (viewChange.isChanging(view) || this.#backsOff(view)) return
    // The earlier members may not know that a merge has failed.
    const isUntied = acceptor.promised?.round === TIE_ROUND && tiedTo(acceptor) === undefined
    if (!replica.coordinates(acceptor) && !isUntied) return this.#monitorCoordinator(view)
    if (acceptor.promised !== null) return this.#renew(view)
    this.#applyPlan(view)
    this.#compare(view, calm)
  }

  /** Carries out the plan. `down` lists members found down one by one, whose first verdicts may have expired. */
  #applyPlan(view: View, down: readonly ViewMember[] = []): void {
    const { learners, self } = this.#deps
    const plan = planOf(view, { ...this.#planInput(view), isDown: (one) => down.includes(one) || this.#isDown(one) })
    if (plan.do === 'nothing') return
    const next = plan.do === 'change' ? plan.next : plan.change
    if (plan.do === 'learn') {
      // The pointer alone does not show a join: during a takeover, it may still name the failed owner.
      const isJoin = plan.owner !== self.id && plan.arc.end === this.#deps.ring.state.pred
      const cause = this.#deps.leaves() ? 'leave' : isJoin ? 'join' : 'repair'
      // Only the coordinator holds all records, so only it can tell which of a learner's records were deleted.
      const epoch = this.#deps.localCoordinatorFor(view) === undefined ? 0 : view.epoch
      const arc = { ...plan.arc, epoch, forgottenMs: view.forgottenMs }
      for (const id of plan.who) learners.catchUp(id, arc, cause, id === plan.owner ? 'ownership' : 'copies')
    }
    if (next !== null) detach(this.#deps.clock, this.#change(view, next))
  }

  /** Replaces a view that an unfinished view change has fenced, since it can never serve again. */
  #renew(view: View): void {
    const { replica, viewChange } = this.#deps
    const acceptor = replica.state.acceptors.find((one) => one.view === view)
    if (acceptor === undefined || viewChange.isChanging(view) || this.#backsOff(view)) return
    if (this.#merges.isChanging(view)) return
    // After a failed merge, the other view must decide first.
    const to = tiedTo(acceptor)
    const other = to && acceptorOf(replica.state, to)
    if (other !== undefined) this.#renew(other.view)
    const input = this.#planInput(view)
    const plan = planOf(view, input)
    const living = view.members.filter((one) => !this.#isDown(one))
    const same = { ...view, epoch: view.epoch + 1, members: enough(view, living, input) }
    detach(this.#deps.clock, this.#change(view, plan.do === 'change' ? plan.next : [same]))
  }

  async #change(view: View, wanted: readonly View[]): Promise<void> {
    const { replica, viewChange, random, clock, recheck } = this.#deps
    const name = textOf(view)
    // A sole survivor decides without waiting, so a decision that leaves the view in place must not be repeated at once.
    if ((await viewChange.change(view, wanted)) && anyAcceptorOf(replica.state, view) === undefined) {
      this.#failures.delete(name)
      return this.check(false)
    }
    const count = (this.#failures.get(name)?.count ?? 0) + 1
    const pauseMs = Math.min(BACKOFF_MS * 2 ** Math.min(count - 1, 5), MAX_BACKOFF_MS) * random.next()
    this.#failures.set(name, { count, untilMs: clock.now() + pauseMs })
    clock.deadline(pauseMs, recheck)
  }

  #isSettled(view: View): boolean {
    const isThere = (one: ViewMember): boolean => !this.#isDown(one)
    return !this.#deps.leaves() && view.members.every(isThere) && planOf(view, this.#planInput(view)).do === 'nothing'
  }

  #backsOff(view: View): boolean {
    const { clock, folders } = this.#deps
    return (this.#failures.get(textOf(view))?.untilMs ?? 0) > clock.now() || folders.pauses([view])
  }

  /** Whether a member is dead, unresponsive, or was last seen as another incarnation. */
  #isDown(member: ViewMember): boolean {
    const { peers, replica, liveness } = this.#deps
    if (member.life === replica.incarnation.life) return false
    const { life } = peers.incarnationOf(member.id)
    return liveness.isDead(member) || peers.isDown(member.id) || (life !== '' && life !== member.life)
  }

  /** Whether another node can take replicas. */
  #canTakeReplicas(id: Id): boolean {
    const { self, peers, learners } = this.#deps
    return id !== self.id && peers.isKnown(id) && !peers.isDown(id) && !learners.isUnable(id) && !this.retires(id)
  }

  #successors(): Id[] {
    return [...new Set(this.#deps.ring.state.succ)].filter((id) => this.#canTakeReplicas(id))
  }

  #planInput({ end }: View): PlanInput {
    const { self, ring, peers, learners, liveness, replica, foreignExport } = this.#deps
    const { pred } = ring.state
    const successors = this.#successors()
    // Either neighbour may be the one whose range adjoins the view, so a leaving node offers it to each in turn.
    const mayGoBack =
      this.#canTakeReplicas(pred) && (!this.#deps.leaves() || foreignExport.refuserOf(end) === successors[0])
    return {
      self: { ...replica.incarnation, address: self.address },
      predecessor: mayGoBack ? foreignExport.recipientOf(end, pred, (id) => this.#canTakeReplicas(id)) : null,
      successors,
      replicas: this.#deps.replicas(),
      isForeign: (id) => peers.isForeign(id),
      leaves: this.#deps.leaves(),
      machineOf: (id) => this.#machineOf(id),
      isDown: (member) => this.#isDown(member),
      isDead: (member) => liveness.isDead(member),
      learned: (id, arc) => {
        const known = learners.learned(id, arc)
        return known !== null && liveness.isDead(known) ? null : known
      }
    }
  }

  /** Derives the machine from the incarnation id that the node reported, or else from one in a known view. */
  #machineOf(id: Id): string | null {
    const { peers, replica } = this.#deps
    if (id === replica.incarnation.id) return machineOf(replica.incarnation.life)
    const reported = machineOf(peers.incarnationOf(id).life)
    if (reported !== null) return reported
    for (const { view } of replica.state.known)
      for (const member of view.members) if (member.id === id) return machineOf(member.life)
    return null
  }

  /** Other members only monitor the coordinator. They replace it only if it is unresponsive or dead. */
  #monitorCoordinator(view: View): void {
    const { replica, ring, clock } = this.#deps
    const at = view.members.findIndex((one) => one.id === replica.incarnation.id)
    const before = view.members.slice(0, at)
    if (before.every((one) => this.#isDown(one))) return this.#applyPlan(view)
    // A leaving node may have missed the view that removed it, and would otherwise keep waiting to be released.
    const hasSigns = this.#deps.leaves() || ring.owns(view.end) || before.some((one) => this.#isDown(one))
    const name = textOf(view)
    const probedMs = this.#lastContactMs.get(name)
    const isDue = probedMs === undefined ? hasSigns : clock.now() - probedMs >= (hasSigns ? SUSPECT_MS : IDLE_PROBE_MS)
    if (isDue || probedMs === undefined) this.#lastContactMs.set(name, clock.now())
    if (!isDue) return
    detach(this.#deps.clock, this.#probeEarlierMembers(view, before))
  }

  async #probeEarlierMembers(view: View, before: readonly ViewMember[]): Promise<void> {
    const { peers, replica, liveness } = this.#deps
    for (const one of before) {
      if (liveness.isDead(one)) continue
      const answer = await peers.callUntilDead(one.id, 'install', { views: [view] }).catch(() => undefined)
      if (answer === undefined) return
      if (answer !== null) {
        liveness.onReply(one, answer.life)
        if (answer.life === one.life) return this.#fetchViews(view, one)
      } else liveness.probe([one])
    }
    if (replica.state.acceptors.some((one) => one.view === view)) this.#applyPlan(view, before)
  }

  /** An earlier member is alive. If it has moved on to a newer view, installs that view. */
  async #fetchViews(view: View, member: ViewMember): Promise<void> {
    const { peers, replica } = this.#deps
    const answer = await peers.call(member.id, 'viewsOf', { start: view.start, end: view.end }).catch(() => null)
    if (answer !== null) replica.install(answer.views)
  }

  /** Runs anti-entropy in both directions between the coordinator and each member. */
  #compare(view: View, calm: boolean): void {
    const name = textOf(view)
    const coordinator = this.#deps.localCoordinatorFor(view)
    if (coordinator === undefined || this.#comparing.has(name)) return
    if (view.members.length === 1) return this.#collectOrMerge(coordinator, Number.POSITIVE_INFINITY)
    const inSyncAtMs = this.#inSyncAtMs.get(name)
    const isUrgent = this.#deps.tombstones.isUrgent(view, coordinator.hasHalfFullMember)
    if (inSyncAtMs !== undefined && !isUrgent && (!calm || this.#deps.clock.now() < inSyncAtMs + COMPARE_MS)) return
    this.#comparing.set(name, Number.POSITIVE_INFINITY)
    detach(
      this.#deps.clock,
      this.#syncMembers(view, coordinator)
        .then(
          (found) => {
            if (found === 'same') this.#inSyncAtMs.set(name, this.#deps.clock.now())
            // Do not insist on `same`: under steady writes something always differs.
            if (found !== 'unreached') this.#collectOrMerge(coordinator, this.#comparing.get(name) ?? 0)
          },
          () => {}
        )
        .finally(() => this.#comparing.delete(name))
    )
  }

  /** All members hold the same old records, so the next view may collect old tombstones, or merge with a neighbour. */
  #collectOrMerge({ view, hasHalfFullMember }: Coordinator, inSyncUpToMs: number): void {
    const { replica, viewChange, tombstones } = this.#deps
    const acceptor = replica.state.acceptors.find((one) => one.view === view)
    if (acceptor === undefined || acceptor.promised !== null || viewChange.isChanging(view) || this.#backsOff(view))
      return
    const forgettableMs = tombstones.forgettableMs(view, inSyncUpToMs)
    const forgottenMs = tombstones.horizon(view, forgettableMs, hasHalfFullMember)
    if (forgottenMs !== null)
      detach(this.#deps.clock, this.#change(view, [{ ...view, epoch: view.epoch + 1, forgottenMs }]))
    else this.#merges.consider(view, forgettableMs)
  }

  async #syncMembers(view: View, coordinator: Coordinator): Promise<'same' | 'repaired' | 'unreached'> {
    const { sync, peers } = this.#deps
    if ((await coordinator.confirm()) !== 'enough') return 'unreached'
    let found: 'same' | 'repaired' | 'unreached' = 'same'
    for (const member of view.members.slice(1)) {
      if (peers.isDown(member.id)) {
        found = 'unreached'
        continue
      }
      if (!(await sync.repair(member, view)) && found === 'same') found = 'repaired'
      await coordinator.noteInSync(member)
    }
    return found
  }
}
