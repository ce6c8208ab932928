/**
 * Ranges that nobody is left to serve: all members of the view are proven dead, or nobody around knows any view, and nobody
 * is silent who might. Their owner by the pointers begins a new view of them, and says that what they held may be missing.
 */
import { between, type Id } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { type Arc, common, overlaps, without } from '../arcs'
import { sameIncarnation } from '../incarnation'
import type { ResponseOf } from '../messages'
import { isProof } from '../failure-evidence'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Ring } from '../ring/ring'
import type { MemberLiveness } from './member-liveness'
import { acceptorOf, type Known } from './acceptor-steps'
import type { Suspects } from './suspects'
import type { Replica } from './replica'
import { coordinatorOf, epochAfterForeign, type ViewMember, unknownPast, type View } from './view'

/** Asked no more often than this, ms. */
const PAUSE_MS = 100
/** A view that holds a part of this node's range without it for so long has its members looked at, and told of it, ms. */
const FOREIGN_MS = 500
/** For so long a node that knows no view of its range asks only the two beside it, with whom it speaks anyway, ms: most are new. */
const NEAR_MS = 500
/** A range of which nobody knows a view is claimed after nobody did for so long, ms: news of it may be on its way. */
const UNKNOWN_MS = 3000
/** So many nodes behind this one are asked before that. */
const FURTHEST = 64

export interface TakeoverDeps {
  readonly self: NodeRef
  readonly replica: Replica
  readonly ring: Ring
  readonly peers: Peers
  readonly liveness: MemberLiveness
  readonly silent: Suspects
  readonly clock: Clock
  /** Whether this node begins ranges anew. */
  mayClaim(): boolean
}

export class Takeover {
  readonly #deps: TakeoverDeps
  #isAsking = false
  #askedAtMs = Number.NEGATIVE_INFINITY
  #unknownSinceMs = Number.POSITIVE_INFINITY
  /** Where this node's range began when it was looked at last. */
  #unknownFrom: Id | null = null
  #foreignSinceMs = Number.POSITIVE_INFINITY

  constructor(deps: TakeoverDeps) {
    this.#deps = deps
  }

  /** Looks whether part of this node's range is with nobody any more, and takes it. */
  check(): void {
    const { clock, mayClaim } = this.#deps
    if (!mayClaim()) return
    this.#lookAtForeign()
    if (this.#isAsking || clock.now() < this.#askedAtMs + PAUSE_MS) return
    const isUnknown = this.#unknown().length > 0
    const { start } = this.#own
    // The range is another one when the predecessor is: while many nodes join at one place the pointers change quickly.
    const isSame = isUnknown && start === this.#unknownFrom
    this.#unknownSinceMs = isSame ? Math.min(this.#unknownSinceMs, clock.now()) : Number.POSITIVE_INFINITY
    if (isUnknown && !isSame) this.#unknownSinceMs = clock.now()
    this.#unknownFrom = start
    if (!isUnknown && this.#abandoned().length === 0) return
    this.#isAsking = true
    this.#askedAtMs = clock.now()
    const isNew = clock.now() < this.#unknownSinceMs + NEAR_MS && this.#abandoned().length === 0
    void (isNew ? this.#askBeside() : this.#ask())
      .catch(() => {})
      .finally(() => {
        this.#isAsking = false
        // The pointers may still be changing: looks again a moment later.
        if (this.#abandoned().length > 0) clock.deadline(PAUSE_MS, () => this.check())
      })
  }

  /** Another coordinator of a part of this range should give it to this node. If it does not, it may be dead: looks at its members. */
  #lookAtForeign(): void {
    const { clock, liveness: lives, peers, ring } = this.#deps
    const foreign = this.#foreign()
    this.#foreignSinceMs = foreign.length > 0 ? Math.min(this.#foreignSinceMs, clock.now()) : Number.POSITIVE_INFINITY
    if (clock.now() < this.#foreignSinceMs + FOREIGN_MS) return
    this.#foreignSinceMs = clock.now()
    for (const { view } of foreign) {
      peers.learn(...view.members.filter(({ id }) => !peers.isKnown(id)))
      lives.probe(view.members)
      for (const { id } of view.members) {
        // They may still wait for an earlier life of this node, at its old address.
        peers.send(id, 'notify', ring.introduction)
        // They may not have heard that they are members.
        peers.send(id, 'install', { views: [view] })
      }
    }
    // This node may have missed a newer view, of which it is a member itself: the members of the foreign one know it.
    const members = foreign.flatMap(({ view }) => view.members.map(({ id }) => id))
    if (foreign.length > 0) void this.#askBeside(members).catch(() => {})
  }

  get #own(): Arc {
    const { ring, self } = this.#deps
    return { start: ring.state.pred, end: self.id }
  }

  /** What of this node's range it knows no view of. */
  #unknown(): Arc[] {
    let left: Arc[] = [this.#own]
    for (const one of this.#deps.replica.state.known) left = left.flatMap((arc) => without(arc, one))
    return left
  }

  /** What of this node's range is in views that it is no member of, or no more. */
  #foreign(): Known[] {
    const { state } = this.#deps.replica
    const own = this.#own
    return state.known.filter((one) => overlaps(one, own) && acceptorOf(state, one.view) === undefined)
  }

  /**
   * What of this node's range is in views whose members are all dead; or in a view that this node coordinated until a newer one
   * took a part of its arc. That happens when the newer one was begun by nodes that did not know of it.
   */
  #abandoned(): Known[] {
    const { liveness: lives, replica } = this.#deps
    const areDead = ({ members }: View): boolean => members.every((member) => lives.isDead(member))
    return this.#foreign().filter(
      ({ view }) => areDead(view) || sameIncarnation(coordinatorOf(view), replica.incarnation)
    )
  }

  async #askBeside(more: readonly Id[] = []): Promise<void> {
    const { ring, peers, self } = this.#deps
    const ids = new Set([ring.head, ring.state.pred, ...more])
    ids.delete(self.id)
    const answers = await Promise.all(
      [...ids].map((id) => peers.callUntilDead(id, 'viewsOf', this.#own).catch(() => null))
    )
    for (const answer of answers) if (answer !== null) this.#learn(answer)
  }

  #learn({ views, ceilingMs }: ResponseOf<'viewsOf'>): void {
    const { replica } = this.#deps
    replica.install(views)
    replica.raiseVersionFloor(ceilingMs)
  }

  async #ask(): Promise<void> {
    const { ring, peers, replica, mayClaim, silent, self, liveness: lives } = this.#deps
    const { start, end } = this.#own
    const around = new Set([...ring.state.succ, ring.state.pred].filter((id) => peers.isKnown(id)))
    around.delete(self.id)
    // A node that knows no view at all asks for all of them: so it learns who is beside the gap.
    const asked = replica.state.known.length === 0 ? { start: self.id, end: self.id } : { start, end }
    const answers = await Promise.all(
      [...around].map((id) => peers.callUntilDead(id, 'viewsOf', asked).catch(() => undefined))
    )
    for (const answer of answers) if (answer) this.#learn(answer)
    // A silent neighbour may know a newer view.
    const isSure = answers.every(
      (answer, i) => answer !== undefined && (answer !== null || isProof(peers.evidenceOf([...around][i] as Id)))
    )
    if (!mayClaim() || !isSure) return
    for (const one of this.#abandoned()) {
      if (!(await lives.areDead(one.view.members))) continue
      await this.#askHeirs(one)
      if (!(await this.#isNext()) || !this.#abandoned().includes(one)) continue
      // A plain node took it over by its own rules, and brings it once it knows this one.
      if (answers.some((answer) => answer?.views.some((view) => view.epoch === 0 && overlaps(view, one)))) continue
      // Only the part in this node's range: the rest would have to be handed from node to node around the ring.
      for (const arc of common(one, this.#own)) this.#begin(arc, one.view)
    }
    // A silent peer may be the one that serves the range.
    if (silent.probe() || answers.some((answer) => answer?.hasSilent === true)) return
    if (this.#deps.clock.now() < this.#unknownSinceMs + UNKNOWN_MS || !(await this.#isAgreed())) return
    await this.#askFurther()
    // Stop if the predecessor changed while they were asked.
    if (!mayClaim() || silent.probe() || ring.state.pred !== start) return
    for (const arc of this.#unknown()) this.#begin(arc, null)
  }

  /**
   * Whoever holds what lies behind an arc hears of the views that follow there. Mostly that is this node. While many join at
   * one place it may be another, which the pointers here skip.
   */
  async #askHeirs({ end }: Arc): Promise<void> {
    const { peers, self } = this.#deps
    const asked = new Set([self.id])
    for (let id = this.#holderBehind(end); !asked.has(id); id = this.#holderBehind(end)) {
      asked.add(id)
      const answer = await peers.callUntilDead(id, 'viewsOf', { start: self.id, end: self.id }).catch(() => null)
      if (answer !== null) this.#learn(answer)
    }
  }

  /** A living member of the view right behind an id, as far as this node knows. The next node may know where it does not. */
  #holderBehind(id: Id): Id {
    const { replica, ring, peers, liveness: lives, self } = this.#deps
    const known = replica.state.known.find(({ start, end }) => start === id || between(start, id, end))
    if (known === undefined) return ring.head
    const member = known.view.members.find((one) => !lives.isDead(one) && !peers.isDown(one.id))
    if (member !== undefined && !peers.isKnown(member.id)) peers.learn(member)
    return member?.id ?? self.id
  }

  /**
   * Whether the node before this one names it as the next one. While many join at one place each of them may take the same
   * node for its predecessor, and what lies behind that one for its own.
   */
  async #isNext(): Promise<boolean> {
    const { peers, ring, self } = this.#deps
    const { pred } = ring.state
    if (pred === self.id) return true
    const before = await peers.callUntilDead(pred, 'neighbours', {}).catch(() => null)
    const next = before?.successors.find((one) => one.address !== '' && !peers.isDown(one.id))
    return next?.id === self.id && ring.state.pred === pred
  }

  /**
   * Neighbours may be as new here as this node. Those who hold what lies beside the gap may know better: they must know of no
   * silent node, and of none that lives in this node's range, for then its predecessor is not right yet.
   */
  async #isAgreed(): Promise<boolean> {
    const { peers, ring, self } = this.#deps
    const own = this.#own
    const members = this.#beside()
    peers.learn(...members)
    const ids = new Set([ring.state.pred, ...members.map((one) => one.id)])
    ids.delete(self.id)
    const answers = await Promise.all([...ids].map((id) => this.#agrees(id, own).catch(() => false)))
    return answers.every((agrees) => agrees)
  }

  async #agrees(id: Id, own: Arc): Promise<boolean> {
    const { peers } = this.#deps
    const [known, around] = await Promise.all([
      peers.callUntilDead(id, 'viewsOf', own),
      peers.callUntilDead(id, 'neighbours', {})
    ])
    // A peer that is found down by this question counts as silent from now on.
    if (known === null || around === null) return true
    this.#learn(known)
    const living = [around.node, ...around.successors].filter((one) => one.address !== '' && !peers.isDown(one.id))
    return !known.hasSilent && !living.some((one) => between(own.start, one.id, own.end))
  }

  /** Many may have joined between this node and the last member of a view of its range, who alone knows of that view. */
  async #askFurther(): Promise<void> {
    const { peers, ring, self } = this.#deps
    const asked = new Set([self.id])
    const ask = async (ref: NodeRef): Promise<void> => {
      if (ref.address === '' || asked.has(ref.id) || asked.size > FURTHEST || this.#unknown().length === 0) return
      asked.add(ref.id)
      this.#learn(await peers.callAt(ref, 'viewsOf', this.#own, peers.timeoutMs))
      const { successors } = await peers.callAt(ref, 'neighbours', {}, peers.timeoutMs)
      await Promise.allSettled(successors.map(ask))
    }
    await Promise.allSettled(ring.state.succ.map((id) => ask(peers.ref(id))))
  }

  /** Members of the views right before and right behind what nobody here knows a view of. */
  #beside(): ViewMember[] {
    const { known } = this.#deps.replica.state
    const [first] = known
    if (first === undefined) return []
    let gaps: Arc[] = [{ start: first.end, end: first.end }]
    for (const one of known) gaps = gaps.flatMap((arc) => without(arc, one))
    const near = gaps.filter((gap) => overlaps(gap, this.#own))
    const beside = known.filter((one) => near.some((gap) => one.end === gap.start || one.start === gap.end))
    return beside.flatMap(({ view }) => view.members)
  }

  #begin({ start, end }: Arc, before: View | null): void {
    const { replica, self, ring, peers, clock } = this.#deps
    const known = replica.state.known.map(({ view }) => view)
    const lastEpoch = before?.epoch ?? Math.max(0, ...known.map((one) => one.epoch))
    const epoch = before?.epoch === 0 ? epochAfterForeign(clock.wall(), known) : lastEpoch + 1
    const member: ViewMember = { ...replica.incarnation, address: self.address }
    const past = unknownPast(clock.wall(), Math.max(before?.floorMs ?? 0, replica.ceilingMs))
    const view: View = { start, end, epoch, members: [member], ...past, lossy: true }
    replica.install([view])
    // Other new nodes may be about to claim the same range.
    for (const id of new Set([ring.state.pred, ...ring.state.succ])) peers.send(id, 'install', { views: [view] })
  }
}
