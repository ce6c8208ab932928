/**
 * The driver of the ring protocol: it asks peers and applies the pure steps of steps.ts to this node's beliefs.
 *
 * Atomicity: only one query that may change the successor list is under way at a time (maintenance.ts runs
 * rounds one after the other), and its answer is applied only if the list is still the one that the query started from.
 * Until then the node serves its last whole state; a state is replaced in one piece, never half.
 */
import { between, type Id, type IdSpace } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import type { NodeEvent, PointerCause } from '../../../shared/events'
import { ChordError } from '../errors'
import type { Neighbours, RequestOf } from '../messages'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Activity } from '../tracing'
import * as steps from './steps'

/** What a node is to its ring. */
export interface RingOptions {
  readonly self: NodeRef
  readonly life: string
  readonly space: IdSpace
  /** r, the length of the successor list. */
  readonly successors: number
  /** n, the copies of each record; one where it is left out. */
  readonly replicas?: number
}

export class Ring {
  readonly #options: RingOptions
  readonly #peers: Peers
  readonly #clock: Pick<Clock, 'now'>
  readonly #emit: (event: NodeEvent) => void
  #state: steps.RingState
  #member = false
  /** What a peer announced of itself, and when: an answer that came before the question. */
  #announced: { answer: Neighbours; atMs: number } | null = null
  /** The number of the last answer that this node used, and whose it was: an announcement has to be newer. */
  #used: { node: NodeRef; life: string; serial: number } | null = null
  #serial = 0
  /** The round under way: rounds run one after the other. */
  #by: Activity | null = null
  /** Whom the peer that answered last has for its predecessor. */
  #knownPredecessorOf: { id: Id; predecessor: NodeRef } | null = null
  #onChange: (pointer: 'predecessor' | 'successors', before: steps.RingState) => void = () => {}
  /** n, the copies of each record, and how often it was changed. */
  #copies: { readonly count: number; readonly changes: number }

  constructor(options: RingOptions, peers: Peers, clock: Pick<Clock, 'now'>, emit: (event: NodeEvent) => void) {
    this.#options = options
    this.#peers = peers
    this.#clock = clock
    this.#emit = emit
    this.#state = steps.alone(options.self.id)
    this.#copies = { count: options.replicas ?? 1, changes: 0 }
  }

  /** `listener` is told which pointer changed, and what this node believed before. */
  onChange(listener: (pointer: 'predecessor' | 'successors', before: steps.RingState) => void): void {
    this.#onChange = listener
  }

  get state(): steps.RingState {
    return this.#state
  }

  /** Whether this node is on a ring: it answers questions about its place only then. */
  get isOnRing(): boolean {
    return this.#member
  }

  get isAlone(): boolean {
    return this.head === this.#options.self.id
  }

  get head(): Id {
    return this.#state.succ[0] ?? this.#options.self.id
  }

  /** n, the copies of each record. */
  get copies(): number {
    return this.#copies.count
  }

  /** So many copies from now on; the others hear of it and follow. */
  changeCopies(count: number): void {
    if (count !== this.copies) this.#copies = { count, changes: this.#copies.changes + 1 }
  }

  /**
   * What a neighbour says of copies: the later change holds, and of two at the same time the one to more copies. Who joins
   * keeps as many as the ring; a plain node keeps one.
   */
  #heardCopies({ copies, copiesChanges: changes }: Neighbours, joins = false): void {
    const isLater = changes > this.#copies.changes || (changes === this.#copies.changes && copies > this.copies)
    if (joins || (copies > 0 && isLater)) this.#copies = { count: Math.max(1, copies), changes }
  }

  /** First node of a new ring. */
  bootstrap(): void {
    this.#member = true
    this.#set(steps.alone(this.#options.self.id), 'bootstrap')
  }

  /** Takes a place that was worked out elsewhere: the start of a simulation, or a ring put back from a snapshot. */
  place(predecessor: NodeRef, successors: readonly NodeRef[]): void {
    this.#peers.learn(predecessor, ...successors)
    this.#member = true
    const succ = successors.map((ref) => ref.id)
    this.#set({ self: this.#options.self.id, succ, pred: predecessor.id }, 'restore')
  }

  /** Takes the place right behind `member`, by that one's answer; false when it is the wrong place by now. */
  joinAfter(member: Id, answer: Neighbours): boolean {
    const joined = steps.join(this.#options.self.id, member, this.#believed(answer), this.#options.successors)
    if (joined === null) return false
    this.#heardCopies(answer, true)
    this.#member = true
    this.#set(joined, 'join')
    return true
  }

  /** No longer on the ring; the beliefs stay for whoever looks at them. */
  exit(): void {
    this.#member = false
  }

  /** Keeps what a peer says of itself for the next round, which then need not ask. */
  announced(answer: Neighbours): void {
    this.#announced = { answer, atMs: this.#clock.now() }
  }

  /** What this node says when it introduces itself. */
  get introduction(): RequestOf<'notify'> {
    const { self, life } = this.#options
    return { node: self, life, copies: this.copies }
  }

  /** One stabilize: both steps of Zave's, and the notify that ends it. Returns whether the successor list changed. */
  async stabilize(): Promise<boolean> {
    const before = this.#state.succ
    this.#by = this.#peers.tracing.current
    const notified = await this.#stabilizeOnSuccessor()
    if (notified !== this.#options.self.id && !this.#isPredecessorOf(notified)) await this.#offerTo(notified)
    return !steps.sameList(before, this.#state.succ)
  }

  /**
   * Offers this node to `id` as its predecessor. A round may have waited so long for a silent peer that this node has said
   * goodbye meanwhile: `id` would take it back, and give it a range that goes with it.
   */
  async #offerTo(id: Id): Promise<void> {
    if (this.#member) await this.#within(() => this.#peers.callUntilDead(id, 'notify', this.introduction))
  }

  /** Whether `id` just said that this node, in its present life, is its predecessor: then a notify would change nothing. */
  #isPredecessorOf(id: Id): boolean {
    const { self } = this.#options
    const told = this.#knownPredecessorOf
    return told?.id === id && sameNode(told.predecessor, self)
  }

  /** Step 1, again while the head is dead, then step 2 where it applies. Returns whom to notify. */
  async #stabilizeOnSuccessor(): Promise<Id> {
    const { space, successors: r } = this.#options
    for (;;) {
      const asked = this.#state
      const head = this.head
      const answer = await this.#askAbout(head)
      if (this.#state.succ !== asked.succ) continue
      const { state, next } = steps.stabilizeFromSuccessor(space, this.#state, answer, r)
      this.#within(() => this.#set(state, answer === 'down' ? 'dead' : 'stabilize'))
      if (next.do === 'retry') {
        if (this.#onlyPaddingLeft()) throw this.#allDead()
        continue
      }
      return next.do === 'notify' ? next.peer : this.#stabilizeOnPredecessor(next.peer)
    }
  }

  async #stabilizeOnPredecessor(peer: Id): Promise<Id> {
    const asked = this.#state
    const answer = await this.#askAbout(peer)
    if (this.#state.succ !== asked.succ) return this.head
    // Alone by this step; whether it really is, ring-merge.ts finds out.
    if (answer === 'down' && this.isAlone) throw this.#allDead()
    const { state, next } = steps.stabilizeFromPredecessor(this.#state, peer, answer, this.#options.successors)
    this.#within(() => this.#set(state, 'stabilize'))
    return next.do === 'notify' ? next.peer : this.head
  }

  /** A peer's neighbours in the form that the steps take. Asking oneself costs no message. */
  async #askAbout(id: Id): Promise<steps.NeighboursReply> {
    if (id === this.#options.self.id) return { pred: this.#state.pred, succ: this.#state.succ }
    if (!this.#peers.isKnown(id) && !(await this.#locate(id))) return 'down'
    const answer = this.#takeAnnounced(id) ?? (await this.#ask(id))
    if (answer === null) return 'down'
    this.#peers.onIncarnation(answer.node.id, answer.life)
    this.#heardCopies(answer)
    this.#used = answer
    this.#knownPredecessorOf = { id, predecessor: answer.predecessor }
    return this.#believed(answer)
  }

  /**
   * What the peer said unasked, if asking now could not bring anything older: it is newer than its last answer, of the
   * same life, a moment old, and no sign of death came since. The round that uses it is then the round that would
   * have asked when it was said. Otherwise null.
   */
  #takeAnnounced(id: Id): Neighbours | null {
    const [announced, used] = [this.#announced, this.#used]
    if (announced === null || announced.answer.node.id !== id) return null
    this.#announced = null
    const isLate = this.#clock.now() - announced.atMs > this.#peers.leastTimeoutMs
    const { node, life, serial } = announced.answer
    if (used === null || !sameNode(used.node, node) || used.life !== life || serial <= used.serial) return null
    return isLate || this.#peers.isDown(id) ? null : announced.answer
  }

  /**
   * Padding may be the id of a node that joined just there. Whoever follows in the list knows the way back to it, from
   * predecessor to predecessor. Returns whether there is such a node.
   */
  async #locate(id: Id): Promise<boolean> {
    const { succ } = this.#state
    for (let next of succ.slice(succ.indexOf(id) + 1).filter((one) => this.#peers.isKnown(one))) {
      for (;;) {
        const answer = await this.#ask(next)
        if (answer === null) break
        const { predecessor } = answer
        this.#peers.learn(predecessor)
        if (predecessor.id === id || !between(id, predecessor.id, next)) return this.#peers.isKnown(id)
        next = predecessor.id
      }
    }
    return false
  }

  #believed(answer: Neighbours): { pred: Id; succ: Id[] } {
    this.#peers.learnFromRing(answer.predecessor, ...answer.successors)
    this.#peers.markAlive(answer.node)
    return { pred: answer.predecessor.id, succ: answer.successors.map((ref) => ref.id) }
  }

  #onlyPaddingLeft(): boolean {
    return this.#state.succ.every((id) => !this.#peers.isKnown(id))
  }

  #allDead(): ChordError {
    return new ChordError('unavailable', `successors all dead: ${this.#options.self.id}`)
  }

  /** Nobody of the list answered: these, in clockwise order, take its place. */
  replaceList(peers: readonly NodeRef[]): void {
    const { self, successors: r } = this.#options
    const ids = peers.map((ref) => ref.id)
    const pred = this.#state.pred === self.id ? (ids[ids.length - 1] as Id) : this.#state.pred
    this.#peers.learn(...peers)
    this.#set({ self: self.id, succ: ids.slice(0, r), pred }, 'dead')
  }

  /**
   * Another ring was found, and `owner` is who owns this node's id there: step 2 with it, and a notification in any case,
   * so that both rings know of this node. Returns whether the successor list changed.
   */
  async joinRingOf(owner: NodeRef): Promise<boolean> {
    const before = this.#state.succ
    this.#by = this.#peers.tracing.current ?? this.#by
    this.#peers.markAlive(owner)
    await this.#stabilizeOnPredecessor(owner.id)
    await this.#offerTo(owner.id)
    return !steps.sameList(before, this.#state.succ)
  }

  /** All successors are gone, and everybody else who was ever known: this node is the ring. */
  becomeAlone(): void {
    this.#set(steps.alone(this.#options.self.id), 'dead')
  }

  /** rectify, on notify from `candidate`. */
  async rectify(candidate: NodeRef): Promise<void> {
    this.#peers.markAlive(candidate)
    const asked = this.#state.pred
    const { tracing } = this.#peers
    const by = tracing.current
    // Not a ping: a predecessor that has come back, but not yet to its place, is dead to the ring.
    const alive =
      !steps.rectifyNeedsPing(this.#state, candidate.id) ||
      (asked !== this.#options.self.id && (await this.#peers.callUntilDead(asked, 'neighbours', {})) !== null)
    if (this.#state.pred !== asked) return
    tracing.within(by, () => this.#set(steps.rectify(this.#state, candidate.id, alive), 'notify'))
  }

  #ask(id: Id): Promise<Neighbours | null> {
    return this.#within(() => this.#peers.callUntilDead(id, 'neighbours', {}))
  }

  #within<T>(work: () => T): T {
    return this.#peers.tracing.within(this.#by, work)
  }

  /** The head said that it leaves: treat it as dead without waiting for it to be. */
  dropLeaver(id: Id): void {
    if (this.head !== id || this.isAlone) return
    this.#set(steps.dropHead(this.#options.space, this.#state, this.#options.successors), 'leave')
  }

  /** Whether `id` lies in the arc that this node owns by its ring pointers. */
  owns(id: Id): boolean {
    const { self } = this.#options
    return this.#state.pred === self.id || id === self.id || between(this.#state.pred, id, self.id)
  }

  /** Whether what the predecessor takes over from this node's list is another than `before`: all but the last entry. */
  concernsPredecessor(before: steps.RingState): boolean {
    const taken = this.#options.successors - 1
    return !steps.sameList(before.succ.slice(0, taken), this.#state.succ.slice(0, taken))
  }

  /** What this node says of its place; `servedFrom` is the start of its range. */
  neighbours(servedFrom: Id | null): Neighbours {
    return {
      life: this.#options.life,
      serial: ++this.#serial,
      node: this.#options.self,
      predecessor: this.#peers.ref(this.#state.pred),
      successors: this.#state.succ.map((id) => this.#peers.ref(id)),
      servedFrom,
      copies: this.copies,
      copiesChanges: this.#copies.changes
    }
  }

  #set(state: steps.RingState, cause: PointerCause): void {
    const before = this.#state
    if (state === before) return
    const { id } = this.#options.self
    const successorsChanged = !steps.sameList(before.succ, state.succ)
    this.#state = successorsChanged ? state : { ...state, succ: before.succ }
    if (successorsChanged) {
      for (const one of state.succ) if (!before.succ.includes(one)) this.#peers.mayBeBack(one)
      this.#emit({ type: 'successors-changed', node: id, before: [...before.succ], after: [...state.succ], cause })
      this.#onChange('successors', before)
    }
    if (before.pred !== state.pred) {
      this.#emit({ type: 'predecessor-changed', node: id, before: before.pred, after: state.pred, cause })
      this.#onChange('predecessor', before)
    }
  }
}

function sameNode(a: NodeRef, b: NodeRef): boolean {
  return a.id === b.id && a.address === b.address
}
