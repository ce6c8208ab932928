/**
 * A node's RPC client and failure detector. The address book (address-book.ts) learns from every reply, and the
 * detector turns a failed call into a verdict. Refused connections prove that a peer is dead. A timeout does not, as
 * messages get lost, so a silent peer is pinged repeatedly for one RPC timeout before it counts as down.
 */
import { type Id, exactLabel } from '../../shared/ring/ids'
import type { NodeRef } from '../../shared/model/types'
import type { NodeEvent } from '../../shared/model/events'
import { keepNewest } from '../../shared/util/bounded-map'
import { ADDRESS_BOOK_SIZE, AddressBook } from './address-book'
import { ClockConflicts } from './clock-conflicts'
import { ChordError } from './errors'
import { GonePeers } from './gone-peers'
import { type Evidence, isProof, isSignOfDeath, probeLiveness, SlowNetworkCheck } from './failure-evidence'
import { type Method, PROMPT_METHODS, type RequestOf, type ResponseOf } from './messages'
import type { Incarnation } from './incarnation'
import { AdaptiveTimeout } from './adaptive-timeout'
import { type Activity, type CallEvent, callEvent, type CallTrace, Tracing } from './tracing'
import type { Clock, Transport } from './ports'
import { detach, insist } from './timers'

/** How long a peer counts as down without being probed again. */
const DOWN_MS = 1000
/** Attempts of one call to a peer that appears to be alive, before the error is passed to the caller. */
const MAX_ATTEMPTS = 3

export interface PeersDeps {
  readonly self: NodeRef
  readonly transport: Transport
  readonly clock: Clock
  emit(event: NodeEvent): void
  /** Called after every call, successful or not. */
  onCall?: ((event: CallEvent, trace: CallTrace) => void) | undefined
  /** RPC timeout on an idle network. */
  readonly timeoutMs: number
  readonly tracing?: Tracing
  /** Whether a node is acceptable as a peer. By default all are. */
  isGenuine?(ref: NodeRef): boolean
}

export class Peers {
  /** A call belongs to the current activity unless its caller names another. */
  readonly tracing: Tracing
  readonly gone: GonePeers
  readonly clockConflicts: ClockConflicts
  readonly #self: NodeRef
  readonly #transport: Transport
  readonly #clock: Clock
  readonly #emit: (event: NodeEvent) => void
  readonly #onCall: PeersDeps['onCall']
  readonly #timeout: AdaptiveTimeout
  readonly #slowNetwork = new SlowNetworkCheck()
  readonly #book: AddressBook
  readonly #down = new Map<Id, { sinceMs: number; evidence: Evidence }>()
  readonly #verdicts = new Map<Id, Promise<boolean>>()
  /** Peers whose late reply arrived while they were being probed. */
  readonly #late = new Set<Id>()
  readonly #lives = new Map<Id, string>()
  #onRestart: (id: Id) => void = () => {}
  #onIncarnationSeen: (id: Id, life: string) => void = () => {}
  /** The last verdict on each peer that has not been heard from since. */
  readonly #lastVerdicts = new Map<Id, Evidence>()
  #onDown: (id: Id, evidence: Evidence, isNew: boolean) => void = () => {}
  #closed = false

  constructor(deps: PeersDeps) {
    const { self, transport, tracing = new Tracing() } = deps
    this.tracing = tracing
    this.gone = new GonePeers(deps.clock)
    this.clockConflicts = new ClockConflicts(deps.clock)
    this.#self = self
    this.#transport = transport
    this.#clock = deps.clock
    this.#emit = (event) => deps.emit(event)
    this.#onCall = deps.onCall
    this.#book = new AddressBook(self, (ref) => deps.isGenuine?.(ref) ?? true)
    this.#timeout = new AdaptiveTimeout(deps.timeoutMs)
    transport.onLateAnswer((peer, tookMs) => this.#answeredLate(peer.id, tookMs))
    transport.onLinkLost((peer) =>
      detach(this.#clock, this.suspect(peer.id, new ChordError('unavailable', 'link ended')))
    )
  }

  /** The current RPC timeout. It exceeds `leastTimeoutMs` when replies are slow. */
  get timeoutMs(): number {
    return this.#timeout.timeoutMs
  }

  /** How far an activity's deadlines are extended because the user held its messages. */
  heldMs(activity: Activity | null): number {
    return activity === null ? 0 : (this.#transport.heldMs?.(activity.trace) ?? 0)
  }

  /** Estimated upper bound on the round-trip time. */
  get answerMs(): number {
    return this.#timeout.answerMs
  }

  get leastTimeoutMs(): number {
    return this.#timeout.leastMs
  }

  set leastTimeoutMs(ms: number) {
    this.#timeout.leastMs = ms
  }

  /**
   * Calls `listener` once per verdict that a peer is down. `isNew` is false if it repeats the previous verdict and the
   * peer has not been heard from in between.
   */
  onDown(listener: (id: Id, evidence: Evidence, isNew: boolean) => void): void {
    this.#onDown = listener
  }

  /** Calls `listener` when a peer turns out to have restarted. */
  onRestart(listener: (id: Id) => void): void {
    this.#onRestart = listener
  }

  /** Calls `listener` whenever a peer reports its incarnation id. */
  onIncarnationSeen(listener: (id: Id, life: string) => void): void {
    this.#onIncarnationSeen = listener
  }

  /** Protects the addresses of neighbours from eviction. */
  keepAddressesOf(isNeighbour: (id: Id) => boolean): void {
    this.#book.keep(isNeighbour)
  }

  /** Records the incarnation id that a peer reported. */
  onIncarnation(id: Id, life: string): void {
    this.#onIncarnationSeen(id, life)
    const before = this.#lives.get(id)
    if (before === life) return
    this.#lives.set(id, life)
    keepNewest(this.#lives, ADDRESS_BOOK_SIZE)
    if (before !== undefined) this.#onRestart(id)
  }

  /** The peer's last reported incarnation. An empty incarnation id means unknown. */
  incarnationOf(id: Id): Incarnation {
    return { id, life: this.#lives.get(id) ?? '' }
  }

  /** Whether an earlier call showed the peer to be a foreign node, which has no views (proto/own-node.proto). */
  isForeign(id: Id): boolean {
    return this.isForeignAt(this.ref(id))
  }

  /** The same, for a node whose address the address book may lack. */
  isForeignAt(ref: NodeRef): boolean {
    return this.#transport.isForeign?.(ref) ?? false
  }

  /** Clears a timeout verdict, because the peer has sent a message to this node or another. */
  mayBeBack(id: Id): void {
    if (this.#down.get(id)?.evidence === 'timeout') this.#down.delete(id)
  }

  /** Why a peer counts as down; null if it does not. */
  evidenceOf(id: Id): Evidence | null {
    return this.isDown(id) ? (this.#down.get(id)?.evidence ?? null) : null
  }

  /** Whether the peer's process is proven to have ended, and the peer has not been heard from since. */
  isDead(id: Id): boolean {
    return isProof(this.#lastVerdicts.get(id))
  }

  /** Whether any peer is silent: it timed out, is not proven dead, and has not been heard from since. */
  get hasSilent(): boolean {
    for (const evidence of this.#lastVerdicts.values()) if (evidence === 'timeout') return true
    return false
  }

  isSilent(id: Id): boolean {
    return this.#lastVerdicts.get(id) === 'timeout'
  }

  get silent(): Id[] {
    return [...this.#lastVerdicts].flatMap(([id, evidence]) => (evidence === 'timeout' ? [id] : []))
  }

  /** Records second-hand addresses. An empty address is padding and is ignored. */
  learn(...refs: readonly NodeRef[]): void {
    for (const ref of refs) this.#book.learn(ref, (id) => this.isDown(id))
  }

  /** Like `learn`, for addresses from a neighbour's pointers, which are fresher than the known ones. */
  learnFromRing(...refs: readonly NodeRef[]): void {
    for (const ref of refs) this.#book.learnFromRing(ref)
  }

  /** Whether the peer's address is known. A padding id has none. */
  isKnown(id: Id): boolean {
    return this.#book.has(id)
  }

  /** The peer with its address, which is empty if unknown. */
  ref(id: Id): NodeRef {
    return this.#book.ref(id)
  }

  /** Every peer with a known address. */
  known(): NodeRef[] {
    return this.#book.others()
  }

  /** Whether the peer was recently found silent or dead. */
  isDown(id: Id): boolean {
    const verdict = this.#down.get(id)
    if (verdict === undefined) return false
    if (this.#clock.now() - verdict.sinceMs < DOWN_MS) return true
    this.#down.delete(id)
    return false
  }

  /** Detecting a silent peer takes a whole timeout, so it is not probed again right away. */
  #wasJustSilent(id: Id): boolean {
    const verdict = this.#down.get(id)
    return verdict?.evidence === 'timeout' && this.#clock.now() - verdict.sinceMs < this.timeoutMs
  }

  /** Whether a connection to the peer is open. */
  isLinked(id: Id): boolean {
    return this.#transport.isLinked(id)
  }

  /** Whether the node is acceptable as a peer. */
  isGenuine(ref: NodeRef): boolean {
    return this.#book.isGenuine(ref)
  }

  /** Throws ChordError `invalid` if the node is not acceptable as a peer. */
  admit(ref: NodeRef): void {
    if (!this.isGenuine(ref))
      throw new ChordError('invalid', `id is not the hash of the address: ${exactLabel(ref.id)} at ${ref.address}`)
  }

  /** Records that the peer was heard from at this address. */
  markAlive(ref: NodeRef): void {
    this.#book.met(ref)
    this.#noteAlive(ref.id)
  }

  #noteAlive(id: Id): void {
    if (this.#lastVerdicts.size === 0) return
    this.#lastVerdicts.delete(id)
    this.#down.delete(id)
  }

  /** A late reply still shows that the peer is alive, and is a round-trip sample. */
  #answeredLate(id: Id, tookMs: number): void {
    this.#timeout.answered(tookMs)
    this.#slowNetwork.answered(this.#clock.now() - tookMs)
    this.#noteAlive(id)
    if (this.#verdicts.has(id)) this.#late.add(id)
  }

  /** Calls a peer once. Throws ChordError. */
  call<M extends Method>(
    id: Id,
    method: M,
    request: RequestOf<M>,
    timeoutMs = this.timeoutMs,
    activity = this.tracing.current
  ): Promise<ResponseOf<M>> {
    return this.#call(this.ref(id), method, request, timeoutMs, activity, true)
  }

  /** Calls an address once, without updating the address book or the failure detector. Throws ChordError. */
  callAt<M extends Method>(
    ref: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    activity: Activity | null = this.tracing.current
  ): Promise<ResponseOf<M>> {
    return this.#call(ref, method, request, timeoutMs, activity, false)
  }

  #call<M extends Method>(
    ref: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    activity: Activity | null,
    isPeer: boolean
  ): Promise<ResponseOf<M>> {
    if (ref.address === '')
      return Promise.reject(new ChordError('unavailable', `address unknown: ${exactLabel(ref.id)}`))
    const startedMs = this.#clock.now()
    const trace = this.tracing.call(activity)
    const answered = this.#transport.call(ref, method, request, timeoutMs, trace)
    const ended = (error: ChordError | null): void => {
      const tookMs = this.#clock.now() - startedMs
      if (error === null) {
        if (activity !== null) activity.last = trace.rpc
        if (PROMPT_METHODS.has(method)) this.#timeout.answered(tookMs)
        this.#slowNetwork.answered(startedMs)
        if (isPeer) this.#noteAlive(ref.id)
        if (isPeer) this.#book.used(ref)
        this.gone.answered(ref.id, startedMs)
      } else this.clockConflicts.note(ref.id, error)
      this.#onCall?.(callEvent({ from: this.#self.id, to: ref.id, method, startedMs, tookMs }, trace, error), trace)
    }
    // Attached first, so it runs before the caller sees the reply.
    answered.then(
      () => ended(null),
      (cause) => ended(ChordError.from(cause))
    )
    return answered
  }

  /**
   * Calls a peer until it replies, or returns null once it is found down. The verdict is always fresh, because a peer
   * that just died may be back; a pending verdict is awaited. Throws errors that do not indicate a failed peer, and the
   * last error after `MAX_ATTEMPTS`.
   */
  async callUntilDead<M extends Method>(id: Id, method: M, request: RequestOf<M>): Promise<ResponseOf<M> | null> {
    const activity = this.tracing.current
    if ((await this.#verdicts.get(id)) === true) return null
    if (this.isDown(id) && (this.#wasJustSilent(id) || !(await this.#isBack(id)))) return null
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.call(id, method, request, this.timeoutMs, activity)
      } catch (cause) {
        const error = ChordError.from(cause)
        if (!isSignOfDeath(error)) throw error
        if (await this.suspect(id, error, activity)) return null
        if (attempt === MAX_ATTEMPTS) throw error
      }
    }
  }

  async #isBack(id: Id): Promise<boolean> {
    return (await this.#transport.probe(this.ref(id), this.timeoutMs)) === 'alive'
  }

  /** Probes a peer that another node's request suggests is down. */
  check(id: Id): void {
    if (this.isKnown(id)) detach(this.#clock, this.suspect(id, new ChordError('timeout', 'reported as silent')))
  }

  /** Probes a peer after a failed call, and resolves to whether it is down. Concurrent callers share one verdict. */
  suspect(id: Id, error: ChordError, activity = this.tracing.current): Promise<boolean> {
    if (id === this.#self.id) return Promise.resolve(false)
    if (this.isDown(id)) return Promise.resolve(true)
    let verdict = this.#verdicts.get(id)
    if (verdict === undefined) {
      verdict = this.#detect(id, error, this.tracing.begin('probe', activity)).finally(() => {
        this.#verdicts.delete(id)
        this.#late.delete(id)
      })
      this.#verdicts.set(id, verdict)
    }
    return verdict
  }

  async #detect(id: Id, error: ChordError, activity: Activity): Promise<boolean> {
    const ref = this.ref(id)
    if (this.#closed) return false
    if (ref.address === '') return true
    // The peer itself said so: it is restarting or leaving.
    if (error.code === 'off-ring') return this.#foundDown(id, 'told', activity)
    if (error.code === 'unavailable') {
      const found = await insist(this.#clock, this.timeoutMs, (leftMs) => this.#probe(ref, leftMs))
      if (found === 'alive') return false
      return this.#foundDown(id, found ?? 'timeout', activity)
    }
    const sentMs = this.#clock.now()
    const answer = await insist(this.#clock, this.timeoutMs, (leftMs) => this.#ping(ref, leftMs, activity))
    if (answer === null) {
      const isInDoubt = !this.#late.has(id) && this.#slowNetwork.isInDoubt(sentMs)
      if (isInDoubt && (await this.#firstToAnswer(activity))?.id === id) return false
      return !this.#late.has(id) && this.#foundDown(id, 'timeout', activity)
    }
    return answer !== 'alive' && isSignOfDeath(answer) && this.#detect(id, answer, activity)
  }

  /** Pings all connected peers, for as long as a reply to the call that timed out could still be of use. */
  #firstToAnswer(activity: Activity): Promise<NodeRef | null> {
    const linked = this.known().filter(({ id }) => this.isLinked(id))
    // The silence of a single peer says less about the network than that of several.
    const leftMs = this.#timeout.mostMs / (linked.length > 1 ? 1 : 2) - 2 * this.timeoutMs
    const peers = leftMs <= 0 || this.#closed ? [] : linked
    return this.#slowNetwork.firstToAnswer(peers, (peer) => this.callAt(peer, 'ping', {}, leftMs, activity))
  }

  #probe(ref: NodeRef, timeoutMs: number): Promise<'alive' | 'refused' | null> {
    // A stopped node reports no failures.
    return this.#closed ? Promise.resolve('alive') : probeLiveness(this.#transport, ref, timeoutMs)
  }

  /** Resolves to `alive` on a reply, null on a timeout, or else the error. */
  #ping(ref: NodeRef, timeoutMs: number, activity: Activity): Promise<'alive' | ChordError | null> {
    if (this.#closed) return Promise.resolve('alive')
    return this.callAt(ref, 'ping', {}, timeoutMs, activity).then(
      () => 'alive',
      (cause) => {
        const error = ChordError.from(cause)
        return error.code === 'timeout' ? null : error
      }
    )
  }

  /** Records that the peer announced its leave. */
  onGoodbye(id: Id): void {
    this.#book.dropAlternate(id)
    this.#foundDown(id, 'told', this.tracing.current)
  }

  #foundDown(id: Id, evidence: Evidence, activity: Activity | null): boolean {
    if (this.#closed) return false
    // The peer may be alive at its alternate address.
    if (this.#book.promoteAlternate(id)) return false
    this.#down.set(id, { sinceMs: this.#clock.now(), evidence })
    const isNew = this.#lastVerdicts.get(id) !== evidence
    this.#lastVerdicts.set(id, evidence)
    keepNewest(this.#lastVerdicts, ADDRESS_BOOK_SIZE)
    this.tracing.within(activity, () => {
      this.#emit({ type: 'peer-dead', node: this.#self.id, peer: id, evidence })
      this.#onDown(id, evidence, isNew)
    })
    return true
  }

  /** Stops the failure detector. */
  close(): void {
    this.#closed = true
  }

  /** Sends a one-way message, which may be lost. */
  send<M extends Method>(id: Id, method: M, request: RequestOf<M>): void {
    if (id === this.#self.id || this.isDown(id)) return
    this.call(id, method, request).catch(() => {})
  }
}
