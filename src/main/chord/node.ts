/**
 * A Chord node: its beliefs, its maintenance, its records, and its answers to peers, put together over the four ports.
 * The same class runs in the lab over gRPC and in the simulator.
 */
import type { Id } from '../../shared/ids'
import { type Consistency, countOf } from '../../shared/consistency'
import type { FingerSpan, NodeRef, RangeView } from '../../shared/model'
import { answersOf, positionOf } from './handlers'
import { checkKey, checkTtl, checkValue } from './records/validation'
import type { NodeEnvironment, NodeOptions } from './environment'
import { ChordError } from './errors'
import type { DataReply, Method, RequestOf, ResponseOf, WriteRequest, RpcHandlers } from './messages'
import { makeParts, type NodeParts } from './parts'
import type { Evidence } from './failure-evidence'
import { LIFE_DIGITS } from './incarnation'
import type { Handler, Random } from './ports'
import type { LeaveOptions, LeaveOutcome } from './replication/decommission'
import type { Placed } from './ring/static-bootstrap'
import type { MembershipState } from './ring/membership-steps'
import type { RingState } from './ring/steps'
import { Rounds } from './rounds'
import type { OrderAnswer, ServiceOrder } from '../../shared/services'
import type { ServicesView } from '../../shared/services/views'
import { atOwner, lookupOwner, REQUEST_TIMEOUT_MS, type RequestOutcome } from './routing/requests'
import type { Incoming, Tracing } from './tracing'

const NO_BYTES = new Uint8Array(0)
/** The methods of clients. They start a trace if the caller sent none. */
const CLIENT_METHODS: ReadonlySet<Method> = new Set<Method>(['put', 'get', 'delete', 'lookup'])

export class ChordNode implements Handler {
  readonly self: NodeRef
  /** Names this process: a node that starts again is another party, whatever its id. */
  readonly life: string
  readonly #environment: NodeEnvironment
  readonly #parts: NodeParts
  readonly #rounds: Rounds
  readonly #answers: RpcHandlers
  /** True while pointers are set that the neighbours know already. */
  #skipsAnnouncements = false
  #operations = 0

  constructor(options: NodeOptions, environment: NodeEnvironment) {
    this.self = options.self
    const { machine = '' } = options
    this.life = machine + randomHex(environment.random, LIFE_DIGITS - machine.length)
    this.#parts = makeParts(options, this.life, environment, (pace) => this.#rounds.run(pace))
    this.#environment = this.#parts.environment
    this.#rounds = new Rounds(this.#parts)
    const answers = answersOf(this.#parts, this)
    this.#answers = environment.gate?.(answers, this.tracing) ?? answers
    this.#connect()
    this.#parts.services.resume()
  }

  /** Who hears of what: pointers and deaths wake maintenance, and a changed list is news to the predecessor. */
  #connect(): void {
    const { storage, peers, ring, ranges } = this.#parts
    storage.onServed(() => this.#announceTo(ring.state.pred))
    peers.keepAddressesOf((id) => id === ring.state.pred || ring.state.succ.includes(id))
    peers.onNewLife((id) => ranges.mayHaveDied(id))
    peers.onDown((id, evidence, isNews) => this.#peerDown(id, evidence, isNews))
    ring.onChange((pointer, before) => {
      if (pointer === 'successors') this.#successorsChanged(before)
      else this.#predecessorChanged(before)
    })
  }

  #successorsChanged(before: RingState): void {
    const { ring, fingers, fingerInvalidation, peers, ranges, maintenance } = this.#parts
    fingers.setSuccessors(ring.state.succ)
    const [head] = before.succ
    // Those whose fingers name a head that is down are told.
    if (head !== undefined && head !== ring.head && peers.isDown(head)) fingerInvalidation.headDown(head)
    if (head !== ring.head) ranges.headChanged()
    if (ring.concernsPredecessor(before)) this.#announceTo(ring.state.pred)
    maintenance.shortenPauses()
  }

  #predecessorChanged(before: RingState): void {
    const { ring, ranges, maintenance } = this.#parts
    ranges.recheck()
    // Whoever believed to be our predecessor has a nearer successor now.
    this.#announceTo(before.pred)
    // The first predecessor of a lone node is its first successor, too.
    if (ring.isAlone) maintenance.wake()
    else maintenance.shortenPauses()
  }

  /** `evidence`: the peer said goodbye (`told`), its port is closed (`refused`), or it is silent (`timeout`). */
  #peerDown(id: Id, evidence: Evidence, isNews: boolean): void {
    const { fingers, membership, ranges, ring, maintenance } = this.#parts
    if (fingers.drop(id)) this.#rounds.fingerDown()
    if (evidence !== 'told') membership.gaveUp(id)
    if (evidence !== 'timeout') ranges.mayHaveDied(id)
    else ranges.recheck()
    // A peer that was down before, and still is, changes nothing.
    if (id === ring.head) maintenance.wake()
    else if (isNews) maintenance.shortenPauses()
  }

  /** Tells a peer this node's place and range, as the answer to its next question would. */
  #announceTo(peer: Id): void {
    const { ring, peers } = this.#parts
    if (ring.isOnRing && !this.#skipsAnnouncements) peers.send(peer, 'changed', positionOf(this.#parts))
  }

  get state(): MembershipState {
    return this.#parts.membership.state
  }

  /** The trace that this node's calls belong to, for whoever starts a request here. */
  get tracing(): Tracing {
    return this.#parts.tracing
  }

  /** Whether this node has a place on the ring: from its join until it has said goodbye. */
  get isOnRing(): boolean {
    return this.#parts.ring.isOnRing
  }

  /** The views that this node coordinates. */
  views(): RangeView[] {
    return this.#parts.ranges.views()
  }

  /** Whether this node coordinates the view of an id. */
  coordinates(keyId: Id): boolean {
    return this.#parts.ranges.coordinates(keyId)
  }

  /** Epoch of the newest view of an id that this node has heard of; 0 where it knows none. */
  epochAt(keyId: Id): number {
    return this.#parts.ranges.replica.knownAt(keyId)?.epoch ?? 0
  }

  /** Whether a neighbour is a plain node, which knows no views: then there can be one copy of each record alone. */
  get hasForeignNeighbour(): boolean {
    const { ring, peers } = this.#parts
    const { pred, succ } = ring.state
    return [pred, ...succ].some((id) => peers.isForeign(id) && !peers.isDead(id))
  }

  /** How many copies of each record this node sees to. */
  get copies(): number {
    return this.#parts.ring.copies
  }

  /** Sets the number of copies of each record. */
  setCopies(copies: number): void {
    this.#parts.ring.changeCopies(copies)
    this.#parts.maintenance.wake()
  }

  /** Somebody knows that the node will never answer again: its ranges begin anew with what others hold. */
  declareGone(id: Id): void {
    this.#parts.ranges.declareGone(id)
  }

  beliefs(): { predecessor: Id; successors: Id[]; fingers: FingerSpan[]; servedFrom: Id | null } {
    const { pred, succ } = this.#parts.ring.state
    return {
      predecessor: pred,
      successors: [...succ],
      fingers: [...this.#parts.fingers.spans],
      servedFrom: this.#parts.storage.servedFrom
    }
  }

  /** Asks whoever is at the address whether it is there. Throws ChordError. */
  async ping(to: NodeRef, timeoutMs: number): Promise<void> {
    await this.#parts.peers.callAt(to, 'ping', {}, timeoutMs)
  }

  /** The successor list with addresses; padding (`dropHead` of ring/steps.ts) has none. */
  successors(): NodeRef[] {
    return this.#parts.ring.state.succ.map((id) => this.#parts.peers.ref(id))
  }

  /** Where a node is, as far as this one has heard; the address is empty when it has not. */
  ref(id: Id): NodeRef {
    return this.#parts.peers.ref(id)
  }

  /** Becomes the first node of a ring, and serves all of it at once. `hasDisks`: others may join with records from before. */
  bootstrap(hasDisks = false): void {
    this.#parts.membership.bootstrap()
    this.#parts.ranges.start(this.self.id, hasDisks)
    this.#rounds.start()
  }

  /**
   * Starts in the middle of a ring's life instead of joining: with these neighbours, knowing these `others` for its
   * fingers, serving (servedFrom, self]. `maintain` false leaves the pointers as they are (the paper's experiments).
   */
  place(beliefs: Placed, maintain = true): void {
    this.#parts.peers.learn(...beliefs.others)
    // In a ring that was at rest (`calm`) the neighbours know this node already.
    this.#skipsAnnouncements = beliefs.calm === true
    this.#parts.membership.place(beliefs.predecessor, beliefs.successors)
    this.#installViewsAndFingers(beliefs)
    this.#skipsAnnouncements = false
    if (maintain) this.#rounds.start(beliefs.calm)
  }

  /** Takes its place in a ring that many nodes begin together. Once all of them have theirs, `finishBootstrap` follows. */
  placeAsFounder(beliefs: Placed): void {
    this.#skipsAnnouncements = true
    this.#parts.peers.learn(...beliefs.others)
    this.#parts.ring.place(beliefs.predecessor, beliefs.successors)
    this.#installViewsAndFingers(beliefs)
  }

  /** The first round of a founder, which asks its successor. Resolves when this node serves its range. */
  async finishBootstrap(): Promise<void> {
    this.#skipsAnnouncements = false
    await this.#rounds.startAmongFounders()
    this.#parts.membership.enter('placed')
  }

  #installViewsAndFingers({ servedFrom, others, views = [] }: Placed): void {
    if (views.length === 0) this.#parts.ranges.start(servedFrom)
    else this.#parts.ranges.replica.install(views)
    this.#parts.fingers.considerAll(others.map(({ id }) => id))
  }

  /** Joins the ring of any of `contacts`. Resolves when this node has its place; its range may still be arriving. */
  async join(contacts: readonly NodeRef[]): Promise<void> {
    const by = this.tracing.begin('join')
    await this.tracing.within(by, () => this.#parts.membership.join(contacts))
    this.tracing.within(by, () => this.#rounds.start())
  }

  /** Resolves when this node serves its range. */
  ready(): Promise<void> {
    return this.#parts.membership.ready()
  }

  /**
   * Gives everything away and says goodbye. A leave that cannot be finished in `timeoutMs` is called off: the outcome then
   * says why, how many keys are at stake, and that the node `stays`, unless it was told to abandon them.
   */
  async leave(timeoutMs: number, options: LeaveOptions = {}): Promise<LeaveOutcome> {
    const outcome = await this.tracing.start('leave', () => this.#parts.ranges.leave(timeoutMs, options))
    if (!outcome.stays) this.halt()
    return outcome
  }

  /** Stops at once: no timer fires and no answer is given any more. */
  halt(): void {
    this.#rounds.stop()
    this.#parts.services.halt()
    this.#parts.ranges.close()
    this.#parts.peers.close()
    this.#parts.membership.stop()
  }

  /** One maintenance round now, for stepping while the clock is paused. */
  stabilizeOnce(): Promise<void> {
    return this.#rounds.step()
  }

  /** Another slow maintenance period, ms. */
  setPeriod(ms: number): void {
    this.#parts.maintenance.setPeriod(ms)
  }

  /** Another deadline for the calls to peers, ms; it holds from the next call on. */
  setRpcTimeout(ms: number): void {
    this.#parts.peers.leastTimeoutMs = ms
  }

  /** Stores `value` under `key` at its owner; `ttlMs` 0 means for ever. */
  put(
    key: string,
    value: Uint8Array,
    ttlMs: number,
    timeoutMs = REQUEST_TIMEOUT_MS,
    consistency: Consistency = 'quorum'
  ): Promise<RequestOutcome> {
    return this.#request(() => {
      checkValue(value)
      checkTtl(ttlMs)
      const expiresAtMs = ttlMs === 0 ? 0 : Math.floor(this.#environment.clock.wall()) + ttlMs
      return this.#write({ key, value, expiresAtMs, deleted: false, consistency }, timeoutMs)
    })
  }

  delete(key: string, timeoutMs = REQUEST_TIMEOUT_MS, consistency: Consistency = 'quorum'): Promise<RequestOutcome> {
    return this.#request(() =>
      this.#write({ key, value: NO_BYTES, expiresAtMs: 0, deleted: true, consistency }, timeoutMs)
    )
  }

  get(key: string, timeoutMs = REQUEST_TIMEOUT_MS, consistency: Consistency = 'quorum'): Promise<RequestOutcome> {
    return this.#request(() => this.#read(key, timeoutMs, consistency))
  }

  /** Runs a request in the current trace, or starts a trace if there is none. What `work` throws rejects the request. */
  #request(work: () => Promise<RequestOutcome>): Promise<RequestOutcome> {
    try {
      return this.tracing.current === null ? this.tracing.start('request', work) : work()
    } catch (cause) {
      return Promise.reject(cause)
    }
  }

  /**
   * The owner of an id by a full lookup, with the path to its predecessor. With `confirm` the owner is contacted as well,
   * and passed over for the next node when it is down; that contact ends the path.
   */
  lookup(id: Id, confirm = false): Promise<RequestOutcome> {
    return this.#request(() => lookupOwner(this.#parts.lookup, id, confirm))
  }

  /** Asks a protocol beside the ring for something; it begins with that where it was not there. Throws ChordError. */
  order(order: ServiceOrder, timeoutMs = REQUEST_TIMEOUT_MS): Promise<OrderAnswer> {
    return this.tracing.start('request', () => this.#parts.services.order(order, timeoutMs))
  }

  /** What the protocols beside the ring show; undefined while there are none. */
  get services(): ServicesView | undefined {
    return this.#parts.services.views()
  }

  handle<M extends Method>(
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: Incoming
  ): Promise<ResponseOf<M>> | ResponseOf<M> {
    if (this.state === 'stopped') throw new ChordError('unavailable', `node stopped: ${this.self.id}`)
    const kind = CLIENT_METHODS.has(method) ? 'request' : 'other'
    return this.tracing.serve(trace, kind, () => this.#answers[method](request, timeoutMs))
  }

  /** The Lamport stamp of an answer that goes out now. */
  tick(): number {
    return this.tracing.tick()
  }

  /** The address of another member of the key's view that is not down and passes `isOne`; null if there is none. */
  replicaAddressOf(keyId: Id, isOne: (address: string) => boolean): string | null {
    const { ranges, peers } = this.#parts
    const members = ranges.replica.knownAt(keyId)?.members ?? []
    const isThere = (id: Id): boolean => id !== this.self.id && !peers.isDown(id)
    return members.find((one) => isThere(one.id) && isOne(one.address))?.address ?? null
  }

  #read(key: string, timeoutMs: number, consistency: Consistency): Promise<RequestOutcome> {
    checkKey(key)
    const request = { keyId: this.#environment.hash(key), key, consistency }
    const ask = (owner: Id, leftMs: number): Promise<DataReply> | DataReply =>
      owner === this.self.id
        ? this.#parts.ranges.serving.read(request, leftMs)
        : this.#parts.peers.call(owner, 'read', request, leftMs)
    const mayAnswerHere = this.#mayAnswerHere(request.keyId, consistency)
    return atOwner(this.#parts.lookup, { target: request.keyId, key, timeoutMs, consistency, mayAnswerHere }, ask)
  }

  #write(
    { key, value, expiresAtMs, deleted, consistency }: Omit<WriteRequest, 'keyId' | 'operation' | 'ageMs'>,
    timeoutMs: number
  ): Promise<RequestOutcome> {
    checkKey(key)
    const keyId = this.#environment.hash(key)
    const operation = `${this.life}${(++this.#operations).toString(36)}`
    const first: WriteRequest = { keyId, key, value, expiresAtMs, deleted, operation, ageMs: 0, consistency }
    const ask = (owner: Id, leftMs: number, ageMs: number): Promise<DataReply> | DataReply => {
      const request = ageMs === 0 ? first : { ...first, ageMs }
      return owner === this.self.id
        ? this.#parts.ranges.serving.write(request, leftMs)
        : this.#parts.peers.call(owner, 'write', request, leftMs)
    }
    const mayAnswerHere = this.#mayAnswerHere(keyId, consistency)
    return atOwner(this.#parts.lookup, { target: keyId, key, timeoutMs, consistency, mayAnswerHere }, ask)
  }

  /** Whether the request names a number of copies, and this node holds one: then it does not need the owner. */
  #mayAnswerHere(keyId: Id, consistency: Consistency): boolean {
    return countOf(consistency) !== null && this.#parts.ranges.holds(keyId)
  }
}

/** Random hexadecimal digits, 24 bits from each draw. */
function randomHex(random: Random, digits: number): string {
  let text = ''
  while (text.length < digits) {
    text += Math.floor(random.next() * 2 ** 24)
      .toString(16)
      .padStart(6, '0')
  }
  return text.slice(0, digits)
}
