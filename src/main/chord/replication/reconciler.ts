/**
 * Looks after the views of a node: in each round of maintenance, and when somebody dies or the pointers change, it asks
 * plan-steps.ts what should come next for each of them, and has it done.
 */
import type { Id } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { machineOf, type Incarnation } from '../incarnation'
import type { Storage } from '../records/storage'
import type { StoredRecord, ViewAnswer } from '../messages'
import type { Peers } from '../peers'
import type { Clock, Random } from '../ports'
import type { Ring } from '../ring/ring'
import type { ViewChange } from './view-change'
import type { Coordinator } from './coordinator'
import { GONE_MS } from './foreign-import'
import type { ForeignExport } from './foreign-export'
import type { Learners } from './learners'
import type { MemberLiveness } from './member-liveness'
import { type Acceptor, acceptorOf, TIE_ROUND, tiedTo, unknownAfter } from './acceptor-steps'
import { Merges } from './merges'
import { enough, type PlanInput, planOf } from './plan-steps'
import type { Replica } from './replica'
import type { AntiEntropy } from './anti-entropy'
import type { Tombstones } from './tombstones'
import { type ViewMember, textOf, type View, type ViewName } from './view'

/** After a change that failed the next one waits for up to so long, ms: two proposers must not outbid each other for ever. */
const BACKOFF_MS = 60
const MAX_BACKOFF_MS = 1000
/** A leaver that did not say again that it leaves has changed its mind after this, ms. */
const RETIRING_MS = 1000
/** How often members that were seen to hold the same are compared again while nothing goes on, ms. */
const COMPARE_MS = 20_000
/**
 * How long the other members do without a word of the coordinator until they ask whether it is there, ms: longer than it
 * takes to compare copies anew. Its death shows sooner: its neighbours ask it all along.
 */
const DOUBT_MS = 30_000
/** How often they ask the coordinator while they leave, a member before them is down, or the arc is theirs by the pointers, ms. */
const SUSPECT_MS = 100
/** Notes of so many views may be kept before those of views that are over go. */
const FORGET_ABOVE = 256

export interface ViewReconcilerDeps {
  readonly self: NodeRef
  readonly replica: Replica
  readonly ring: Ring
  readonly peers: Peers
  readonly sync: AntiEntropy
  readonly changer: ViewChange
  readonly learners: Learners
  readonly handover: ForeignExport
  readonly liveness: MemberLiveness
  readonly storage: Storage
  readonly tombstones: Tombstones
  readonly clock: Clock
  readonly random: Random
  readonly maxViews: number
  replicas(): number
  leaves(): boolean
  /** Whether another node leaves together with this one, so that it takes nothing over. */
  leavesWith(id: Id): boolean
  coordinatorOf(view: View): Coordinator | undefined
  /**
   * Looks after the ranges once more. It wakes no round of maintenance: a view may wait for a silent member for long, and a node
   * that is never calm sends no strays home.
   */
  recheck(): void
}

export class ViewReconciler {
  readonly #deps: ViewReconcilerDeps
  /** Lives of leavers, and until when their word holds, ms: a leave may be called off. */
  readonly #retiring = new Map<string, number>()
  /** When this node asked last whether the coordinator of a view is there, ms. */
  readonly #doubted = new Map<string, number>()
  readonly #failures = new Map<string, { count: number; untilMs: number }>()
  /** Views whose members were all seen to hold the same, and when that was, ms. */
  readonly #inSyncAtMs = new Map<string, number>()
  /** Views that are being compared, each with a wall time below all versions that arrived since then, ms. */
  readonly #comparing = new Map<string, number>()
  readonly #merges: Merges

  constructor(deps: ViewReconcilerDeps) {
    this.#deps = deps
    this.#merges = new Merges({ ...deps, isSettled: (view) => this.#isSettled(view) })
  }

  // What is known of the members.

  /** There are signs that a process of this node has ended: looks at it in each life that is a member of a view. */
  mayHaveDied(id: Id): void {
    const { replica, liveness: lives } = this.#deps
    const members = replica.state.known.flatMap(({ view }) => view.members.filter((one) => one.id === id))
    lives.probe(members, true)
    this.check(false)
  }

  retire(party: Incarnation): void {
    this.#deps.liveness.onReply(party, party.life)
    this.#retiring.set(party.life, this.#deps.clock.now() + RETIRING_MS)
    this.check(false)
  }

  /** Whether another node is known to leave. */
  retires(id: Id): boolean {
    const { peers, clock } = this.#deps
    return this.#deps.leavesWith(id) || (this.#retiring.get(peers.incarnationOf(id).life) ?? 0) > clock.now()
  }

  /** A plain node gave all of its range away: it leaves, and must not get it back. It does not say so again. */
  gave(party: Incarnation): void {
    this.#retiring.set(party.life, this.#deps.clock.now() + GONE_MS)
  }

  /** This member confirmed a view to its coordinator: so that one is there, and in that view. */
  confirmed(view: ViewName): void {
    this.#doubted.set(textOf(view), this.#deps.clock.now())
  }

  refused(view: View, member: ViewMember, answer: ViewAnswer): void {
    const { replica, liveness: lives } = this.#deps
    lives.onReply(member, answer.life)
    if (answer.newer.length > 0) replica.install(answer.newer)
    if (answer.verdict === 'fenced' || answer.verdict === 'outbid') this.#renew(view)
    else this.check(false)
  }

  /** A record that arrives during a comparison may not be with all members when that ends. */
  onStored({ version }: StoredRecord): void {
    if (this.#comparing.size === 0) return
    for (const [name, upToMs] of this.#comparing) this.#comparing.set(name, Math.min(upToMs, version.wallMs - 1))
  }

  // What is done for the views.

  check(calm: boolean): void {
    const { acceptors } = this.#deps.replica.state
    if (this.#inSyncAtMs.size + this.#doubted.size + this.#failures.size > FORGET_ABOVE) this.#forget(acceptors)
    if (this.#mergesForPlainHeir()) return
    for (const acceptor of [...acceptors]) this.#look(acceptor, calm)
    for (const { view } of this.#deps.replica.state.ending) this.#recoverNextViews(view)
  }

  /**
   * A range goes to a plain node in one view: if this node died between two parts, that one would never serve the second.
   * Returns whether a merge is under way.
   */
  #mergesForPlainHeir(): boolean {
    const { replica, tombstones, peers, ring } = this.#deps
    const heir = this.#deps.leaves() ? (this.#successors()[0] ?? ring.head) : ring.state.pred
    if (replica.state.acceptors.length < 2 || !peers.isForeign(heir)) return false
    const isAlone = ({ members }: View): boolean => members.length === 1
    return replica.state.acceptors.some(({ view }) =>
      this.#merges.begin(view, tombstones.forgettableMs(view, Number.POSITIVE_INFINITY), isAlone)
    )
  }

  /** What was noted of views that are over, and of leavers that are gone. */
  #forget(acceptors: readonly Acceptor[]): void {
    const now = new Set(acceptors.map(({ view }) => textOf(view)))
    for (const notes of [this.#inSyncAtMs, this.#doubted, this.#failures])
      for (const name of notes.keys()) if (!now.has(name)) notes.delete(name)
    for (const [life, untilMs] of this.#retiring) if (untilMs < this.#deps.clock.now()) this.#retiring.delete(life)
  }

  /** Part of what followed on a view is unknown here. The first member that lives finds it out: the others accepted it. */
  #recoverNextViews(view: View): void {
    const { replica, changer, liveness: lives } = this.#deps
    lives.probe(view.members.filter((one) => this.#isDown(one)))
    const at = view.members.findIndex((one) => one.id === replica.incarnation.id)
    if (changer.isChanging(view) || this.#backsOff(view)) return
    if (!view.members.slice(0, at).every((one) => this.#isDown(one))) return
    const living = view.members.filter((one) => !this.#isDown(one))
    const members = enough(view, living, this.#facts(view))
    // What no newer view covers.
    const left = unknownAfter(view, replica.state.known)
    void this.#change(
      view,
      left.map(({ start, end }) => ({ ...view, start, end, epoch: view.epoch + 1, members }))
    )
  }

  #look(acceptor: Acceptor, calm: boolean): void {
    const { view } = acceptor
    const { replica, changer, liveness: lives } = this.#deps
    // A silent member may be dead: then nobody has to wait for it.
    lives.probe(view.members.filter((one) => this.#isDown(one)))
    if (changer.isChanging(view) || this.#backsOff(view)) return
    // The members before this one may not know that a merge has failed.
    const isUntied = acceptor.promised?.round === TIE_ROUND && tiedTo(acceptor) === undefined
    if (!replica.coordinates(acceptor) && !isUntied) return this.#lookAtCoordinator(view)
    if (acceptor.promised !== null) return this.#renew(view)
    this.#follow(view)
    this.#compare(view, calm)
  }

  /** `down`: members that were found down one after the other, so that the first verdicts may have run out. */
  #follow(view: View, down: readonly ViewMember[] = []): void {
    const { learners, self } = this.#deps
    const plan = planOf(view, { ...this.#facts(view), isDown: (one) => down.includes(one) || this.#isDown(one) })
    if (plan.do === 'nothing') return
    const next = plan.do === 'change' ? plan.next : plan.change
    if (plan.do === 'learn') {
      const isTheirs = this.#deps.ring.state.pred === plan.arc.end
      const cause = this.#deps.leaves() ? 'leave' : isTheirs && plan.arc.end !== self.id ? 'join' : 'repair'
      // Only the coordinator holds all records, and so can tell which of a learner's were deleted.
      const epoch = this.#deps.coordinatorOf(view) === undefined ? 0 : view.epoch
      const arc = { ...plan.arc, epoch, forgottenMs: view.forgottenMs }
      for (const id of plan.who) learners.teach(id, arc, cause, id === plan.owner ? 'ownership' : 'copies')
    }
    if (next !== null) void this.#change(view, next)
  }

  /** A change of this view began and did not end: it cannot go on, so what comes next has to be decided. */
  #renew(view: View): void {
    const { replica, changer } = this.#deps
    const acceptor = replica.state.acceptors.find((one) => one.view === view)
    if (acceptor === undefined || changer.isChanging(view) || this.#backsOff(view)) return
    if (this.#merges.isChanging(view)) return
    // After a merge that failed, the other view has to decide first.
    const to = tiedTo(acceptor)
    const other = to && acceptorOf(replica.state, to)
    if (other !== undefined) this.#renew(other.view)
    const facts = this.#facts(view)
    const plan = planOf(view, facts)
    const living = view.members.filter((one) => !this.#isDown(one))
    const same = { ...view, epoch: view.epoch + 1, members: enough(view, living, facts) }
    void this.#change(view, plan.do === 'change' ? plan.next : [same])
  }

  async #change(view: View, wanted: readonly View[]): Promise<void> {
    const { changer, random, clock, recheck: lookAgain } = this.#deps
    const name = textOf(view)
    if (await changer.change(view, wanted)) {
      this.#failures.delete(name)
      return this.check(false)
    }
    const count = (this.#failures.get(name)?.count ?? 0) + 1
    const pauseMs = Math.min(BACKOFF_MS * 2 ** Math.min(count - 1, 5), MAX_BACKOFF_MS) * random.next()
    this.#failures.set(name, { count, untilMs: clock.now() + pauseMs })
    clock.deadline(pauseMs, lookAgain)
  }

  #isSettled(view: View): boolean {
    const isThere = (one: ViewMember): boolean => !this.#isDown(one)
    return !this.#deps.leaves() && view.members.every(isThere) && planOf(view, this.#facts(view)).do === 'nothing'
  }

  #backsOff(view: View): boolean {
    return (this.#failures.get(textOf(view))?.untilMs ?? 0) > this.#deps.clock.now()
  }

  /** Whether a member is down: dead, silent, or last heard of in another life. */
  #isDown(member: ViewMember): boolean {
    const { peers, replica, liveness: lives } = this.#deps
    if (member.life === replica.incarnation.life) return false
    const { life } = peers.incarnationOf(member.id)
    return lives.isDead(member) || peers.isDown(member.id) || (life !== '' && life !== member.life)
  }

  /** Whether another node can take copies. */
  #isThere(id: Id): boolean {
    const { self, peers, learners } = this.#deps
    return id !== self.id && peers.isKnown(id) && !peers.isDown(id) && !learners.isUnable(id) && !this.retires(id)
  }

  #successors(): Id[] {
    return [...new Set(this.#deps.ring.state.succ)].filter((id) => this.#isThere(id))
  }

  #facts({ end }: View): PlanInput {
    const { self, ring, peers, learners, liveness: lives, replica, handover } = this.#deps
    const { pred } = ring.state
    const successors = this.#successors()
    // Either side may be the one whose range lies beside the view, so a leaver offers it to both in turns.
    const mayGoBack = this.#isThere(pred) && (!this.#deps.leaves() || handover.refuserOf(end) === successors[0])
    return {
      self: { ...replica.incarnation, address: self.address },
      predecessor: mayGoBack ? handover.heirOf(end, pred, (id) => this.#isThere(id)) : null,
      successors,
      replicas: this.#deps.replicas(),
      isForeign: (id) => peers.isForeign(id),
      leaves: this.#deps.leaves(),
      machineOf: (id) => this.#machineOf(id),
      isDown: (member) => this.#isDown(member),
      isDead: (member) => lives.isDead(member),
      learned: (id, arc) => {
        const known = learners.learned(id, arc)
        return known !== null && lives.isDead(known) ? null : known
      }
    }
  }

  /** By the life that the node told, or that a view names it in. */
  #machineOf(id: Id): string | null {
    const { peers, replica } = this.#deps
    if (id === replica.incarnation.id) return machineOf(replica.incarnation.life)
    const told = machineOf(peers.incarnationOf(id).life)
    if (told !== null) return told
    for (const { view } of replica.state.known)
      for (const member of view.members) if (member.id === id) return machineOf(member.life)
    return null
  }

  /** The others look after the coordinator: who it is was decided, and only its silence or death changes that. */
  #lookAtCoordinator(view: View): void {
    const { replica, ring, clock } = this.#deps
    const at = view.members.findIndex((one) => one.id === replica.incarnation.id)
    const before = view.members.slice(0, at)
    if (before.every((one) => this.#isDown(one))) return this.#follow(view)
    // A leaver may have missed that the view went on without it, and would wait to be let go.
    const hasSigns = this.#deps.leaves() || ring.owns(view.end) || before.some((one) => this.#isDown(one))
    const name = textOf(view)
    const askedMs = this.#doubted.get(name)
    const isDue = askedMs === undefined ? hasSigns : clock.now() - askedMs >= (hasSigns ? SUSPECT_MS : DOUBT_MS)
    if (isDue || askedMs === undefined) this.#doubted.set(name, clock.now())
    if (!isDue) return
    void this.#doubt(view, before)
  }

  async #doubt(view: View, before: readonly ViewMember[]): Promise<void> {
    const { peers, replica, liveness: lives } = this.#deps
    for (const one of before) {
      if (lives.isDead(one)) continue
      const answer = await peers.callUntilDead(one.id, 'install', { views: [view] }).catch(() => undefined)
      if (answer === undefined) return
      if (answer !== null) {
        lives.onReply(one, answer.life)
        if (answer.life === one.life) return this.#unlessMoved(view, one)
      } else lives.probe([one])
    }
    if (replica.state.acceptors.some((one) => one.view === view)) this.#follow(view, before)
  }

  /** A member before this one lives: if it is in another view by now, that one holds. */
  async #unlessMoved(view: View, member: ViewMember): Promise<void> {
    const { peers, replica } = this.#deps
    const answer = await peers.call(member.id, 'viewsOf', { start: view.start, end: view.end }).catch(() => null)
    if (answer !== null) replica.install(answer.views)
  }

  /** Members that hold something else than the coordinator does are brought to hold the same, both ways. */
  #compare(view: View, calm: boolean): void {
    const name = textOf(view)
    const coordinator = this.#deps.coordinatorOf(view)
    if (coordinator === undefined || this.#comparing.has(name)) return
    if (view.members.length === 1) return this.#tidy(view, Number.POSITIVE_INFINITY)
    const inSyncAtMs = this.#inSyncAtMs.get(name)
    if (inSyncAtMs !== undefined && (!calm || this.#deps.clock.now() < inSyncAtMs + COMPARE_MS)) return
    this.#comparing.set(name, Number.POSITIVE_INFINITY)
    void this.#equalize(view, coordinator)
      .then(
        (found) => {
          if (found === 'same') this.#inSyncAtMs.set(name, this.#deps.clock.now())
          // Under steady writes something always differs.
          if (found !== 'unreached') this.#tidy(view, this.#comparing.get(name) ?? 0)
        },
        () => {}
      )
      .finally(() => this.#comparing.delete(name))
  }

  /** All members hold the same old records. So the next view may forget old deletions, or be merged with another. */
  #tidy(view: View, inSyncUpToMs: number): void {
    const { replica, changer, tombstones } = this.#deps
    const acceptor = replica.state.acceptors.find((one) => one.view === view)
    if (acceptor === undefined || acceptor.promised !== null || changer.isChanging(view) || this.#backsOff(view)) return
    const forgettableMs = tombstones.forgettableMs(view, inSyncUpToMs)
    const forgottenMs = tombstones.horizon(view, forgettableMs)
    if (forgottenMs !== null) void this.#change(view, [{ ...view, epoch: view.epoch + 1, forgottenMs }])
    else this.#merges.consider(view, forgettableMs)
  }

  async #equalize(view: View, coordinator: Coordinator): Promise<'same' | 'repaired' | 'unreached'> {
    const { sync, peers } = this.#deps
    if ((await coordinator.confirm()) !== 'enough') return 'unreached'
    let found: 'same' | 'repaired' | 'unreached' = 'same'
    for (const member of view.members.slice(1)) {
      if (peers.isDown(member.id)) {
        found = 'unreached'
        continue
      }
      if (!(await sync.repair(member.id, view)) && found === 'same') found = 'repaired'
      await coordinator.noteInSync(member)
    }
    return found
  }
}
