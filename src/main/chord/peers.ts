/**
 * What a node knows of its peers: where they are, and which of them are down. The address book (`address-book.ts`) learns from every answer;
 * the failure detector turns a failed call into a verdict. A refused connection proves death. Silence does not, and messages
 * get lost: so a silent peer is pinged again and again for the time of one call before it is given up.
 */
import type { Id } from '../../shared/ids'
import type { NodeRef } from '../../shared/model'
import type { NodeEvent } from '../../shared/events'
import { keepNewest } from '../../shared/util/bounded-map'
import { ADDRESS_BOOK_SIZE, AddressBook } from './address-book'
import { ChordError } from './errors'
import { type Evidence, isProof, isSignOfDeath, probeLiveness } from './failure-evidence'
import { type Method, PROMPT_METHODS, type RequestOf, type ResponseOf } from './messages'
import type { Incarnation } from './incarnation'
import { AdaptiveTimeout } from './adaptive-timeout'
import { type Activity, type CallEvent, callEvent, type CallTrace, Tracing } from './tracing'
import type { Clock, Transport } from './ports'
import { insist } from './timers'

/** How long a peer counts as down without being asked again, ms of real time. */
const DOWN_MS = 1000
/** How often a peer that seems to live is asked the same again before the caller must think of something else. */
const MAX_ATTEMPTS = 3

export interface PeersDeps {
  readonly self: NodeRef
  readonly transport: Transport
  readonly clock: Clock
  emit(event: NodeEvent): void
  /** Told of each call that ended, whatever way it ended. */
  onCall?: ((event: CallEvent, trace: CallTrace) => void) | undefined
  /** Deadline of one call on a quiet network, ms. */
  readonly timeoutMs: number
  readonly tracing?: Tracing
  /** Who may be a peer; everybody when it is left out. */
  isGenuine?(ref: NodeRef): boolean
}

export class Peers {
  /** What the node is about: a call belongs to it unless its caller says otherwise. */
  readonly tracing: Tracing
  readonly #self: NodeRef
  readonly #transport: Transport
  readonly #clock: Clock
  readonly #emit: (event: NodeEvent) => void
  readonly #onCall: PeersDeps['onCall']
  readonly #patience: AdaptiveTimeout
  readonly #book: AddressBook
  readonly #down = new Map<Id, { sinceMs: number; evidence: Evidence }>()
  readonly #verdicts = new Map<Id, Promise<boolean>>()
  /** Peers from which an answer came too late while their verdict was being worked out. */
  readonly #late = new Set<Id>()
  readonly #lives = new Map<Id, string>()
  #onNewLife: (id: Id) => void = () => {}
  #onLife: (id: Id, life: string) => void = () => {}
  /** The last verdict on each peer that has not been heard from since. */
  readonly #lastVerdicts = new Map<Id, Evidence>()
  #onDown: (id: Id, evidence: Evidence, isNews: boolean) => void = () => {}
  #closed = false

  constructor(deps: PeersDeps) {
    const { self, transport, tracing = new Tracing() } = deps
    this.tracing = tracing
    this.#self = self
    this.#transport = transport
    this.#clock = deps.clock
    this.#emit = (event) => deps.emit(event)
    this.#onCall = deps.onCall
    this.#book = new AddressBook(self, (ref) => deps.isGenuine?.(ref) ?? true)
    this.#patience = new AdaptiveTimeout(deps.timeoutMs)
    transport.onLateAnswer((peer, tookMs) => this.#answeredLate(peer.id, tookMs))
    transport.onLinkLost((peer) => void this.suspect(peer.id, new ChordError('unavailable', 'link ended')))
  }

  /** Deadline of one call between peers, ms: longer than `leastTimeoutMs` where answers take long. */
  get timeoutMs(): number {
    return this.#patience.timeoutMs
  }

  /** By how much the deadlines of an activity are put off, for somebody has messages of it in hand, ms. */
  heldMs(by: Activity | null): number {
    return by === null ? 0 : (this.#transport.heldMs?.(by.trace) ?? 0)
  }

  /** How long an answer takes at most, as far as the last ones tell, ms. */
  get answerMs(): number {
    return this.#patience.answerMs
  }

  get leastTimeoutMs(): number {
    return this.#patience.leastMs
  }

  set leastTimeoutMs(ms: number) {
    this.#patience.leastMs = ms
  }

  /**
   * `listener` is told of each peer found dead, once per verdict. It is news unless the same was found before and nothing
   * has been heard from the peer since.
   */
  onDown(listener: (id: Id, evidence: Evidence, isNews: boolean) => void): void {
    this.#onDown = listener
  }

  /** `listener` is told when a peer turns out to be another process than before. */
  onNewLife(listener: (id: Id) => void): void {
    this.#onNewLife = listener
  }

  /** `listener` is told whenever a peer says which of its lives it is in. */
  onLife(listener: (id: Id, life: string) => void): void {
    this.#onLife = listener
  }

  /** The addresses of neighbours are never forgotten. */
  keepAddressesOf(isNeighbour: (id: Id) => boolean): void {
    this.#book.keep(isNeighbour)
  }

  /** The peer said which of its lives it is in. */
  onIncarnation(id: Id, life: string): void {
    this.#onLife(id, life)
    const before = this.#lives.get(id)
    if (before === life) return
    this.#lives.set(id, life)
    keepNewest(this.#lives, ADDRESS_BOOK_SIZE)
    if (before !== undefined) this.#onNewLife(id)
  }

  /** The peer in the life that it last spoke of; an empty life is any. */
  incarnationOf(id: Id): Incarnation {
    return { id, life: this.#lives.get(id) ?? '' }
  }

  /** Whether a peer that was asked something turned out to be a plain node, which knows no views (proto/own-node.proto). */
  isForeign(id: Id): boolean {
    return this.#transport.isForeign?.(this.ref(id)) ?? false
  }

  /** Others have heard from the peer: that it was silent here a moment ago says nothing any more. */
  mayBeBack(id: Id): void {
    if (this.#down.get(id)?.evidence === 'timeout') this.#down.delete(id)
  }

  /** Why a peer counts as down; null when it does not. */
  evidenceOf(id: Id): Evidence | null {
    return this.isDown(id) ? (this.#down.get(id)?.evidence ?? null) : null
  }

  /** Whether it is proven that the process of a peer has ended, and nothing was heard from the peer since. */
  isDead(id: Id): boolean {
    return isProof(this.#lastVerdicts.get(id))
  }

  /** Whether some peer is silent: nothing proved its death, and nothing was heard from it since. */
  get hasSilent(): boolean {
    for (const evidence of this.#lastVerdicts.values()) if (evidence === 'timeout') return true
    return false
  }

  /** The silent peers. */
  get silent(): Id[] {
    return [...this.#lastVerdicts].flatMap(([id, evidence]) => (evidence === 'timeout' ? [id] : []))
  }

  /** Takes note of where peers are by the word of others. An empty address is padding and says nothing. */
  learn(...refs: readonly NodeRef[]): void {
    for (const ref of refs) this.#book.learn(ref, (id) => this.isDown(id))
  }

  /** As `learn`, from a list that comes down the ring from those who talk to these peers: newer than what is known. */
  learnFromRing(...refs: readonly NodeRef[]): void {
    for (const ref of refs) this.#book.learnFromRing(ref)
  }

  /** Whether it is known where a peer is; of an id that was only ever padding it is not. */
  isKnown(id: Id): boolean {
    return this.#book.has(id)
  }

  /** The peer with its address; the address is empty where none is known. */
  ref(id: Id): NodeRef {
    return this.#book.ref(id)
  }

  /** Every peer with a known address. */
  known(): NodeRef[] {
    return this.#book.others()
  }

  /** Whether a peer counts as down: it was found silent or dead a moment ago. */
  isDown(id: Id): boolean {
    const verdict = this.#down.get(id)
    if (verdict === undefined) return false
    if (this.#clock.now() - verdict.sinceMs < DOWN_MS) return true
    this.#down.delete(id)
    return false
  }

  /** To find a peer silent takes a whole deadline: it is not asked again right after that. */
  #wasJustSilent(id: Id): boolean {
    const verdict = this.#down.get(id)
    return verdict?.evidence === 'timeout' && this.#clock.now() - verdict.sinceMs < this.timeoutMs
  }

  /** Whether asking the peer costs no new connection. */
  isLinked(id: Id): boolean {
    return this.#transport.isLinked(id)
  }

  /** Throws ChordError 'invalid' for somebody who may be no peer. */
  admit(ref: NodeRef): void {
    if (!this.#book.isGenuine(ref))
      throw new ChordError('invalid', `id is not the hash of the address: ${ref.id} at ${ref.address}`)
  }

  /** The peer spoke, so it is not down. */
  markAlive(ref: NodeRef): void {
    this.#book.met(ref)
    this.#noteAlive(ref.id)
  }

  #noteAlive(id: Id): void {
    if (this.#lastVerdicts.size === 0) return
    this.#lastVerdicts.delete(id)
    this.#down.delete(id)
  }

  /** An answer that came too late still shows that the peer lives, and how long answers take. */
  #answeredLate(id: Id, tookMs: number): void {
    this.#patience.answered(tookMs)
    this.#noteAlive(id)
    if (this.#verdicts.has(id)) this.#late.add(id)
  }

  /** Asks a peer once; `timeoutMs` defaults to the node's own. Throws ChordError. */
  call<M extends Method>(
    id: Id,
    method: M,
    request: RequestOf<M>,
    timeoutMs = this.timeoutMs,
    by = this.tracing.current
  ): Promise<ResponseOf<M>> {
    return this.#call(this.ref(id), method, request, timeoutMs, by, true)
  }

  /** Asks whoever is at an address, once; nothing is learned from it but how long answers take. Throws ChordError. */
  callAt<M extends Method>(
    ref: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    by: Activity | null = this.tracing.current
  ): Promise<ResponseOf<M>> {
    return this.#call(ref, method, request, timeoutMs, by, false)
  }

  #call<M extends Method>(
    ref: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    by: Activity | null,
    isPeer: boolean
  ): Promise<ResponseOf<M>> {
    if (ref.address === '') return Promise.reject(new ChordError('unavailable', `address unknown: ${ref.id}`))
    const startedMs = this.#clock.now()
    const trace = this.tracing.call(by)
    const answered = this.#transport.call(ref, method, request, timeoutMs, trace)
    const ended = (error: ChordError | null): void => {
      const tookMs = this.#clock.now() - startedMs
      if (error === null) {
        if (by !== null) by.last = trace.rpc
        if (PROMPT_METHODS.has(method)) this.#patience.answered(tookMs)
        if (isPeer) this.#noteAlive(ref.id)
        if (isPeer) this.#book.used(ref)
      }
      this.#onCall?.(callEvent({ from: this.#self.id, to: ref.id, method, startedMs, tookMs }, trace, error), trace)
    }
    // This runs before whatever the caller does with the answer.
    answered.then(
      () => ended(null),
      (cause) => ended(ChordError.from(cause))
    )
    return answered
  }

  /**
   * Asks a peer until it answers or is found dead; null is that verdict, and it is never an old one: a peer that died a
   * moment ago may be back. A verdict that is being worked out is waited for. Only codes that are no sign of death throw.
   */
  async callUntilDead<M extends Method>(id: Id, method: M, request: RequestOf<M>): Promise<ResponseOf<M> | null> {
    const by = this.tracing.current
    if ((await this.#verdicts.get(id)) === true) return null
    if (this.isDown(id) && (this.#wasJustSilent(id) || !(await this.#isBack(id)))) return null
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.call(id, method, request, this.timeoutMs, by)
      } catch (cause) {
        const error = ChordError.from(cause)
        if (!isSignOfDeath(error)) throw error
        if (await this.suspect(id, error, by)) return null
        if (attempt === MAX_ATTEMPTS) throw error
      }
    }
  }

  async #isBack(id: Id): Promise<boolean> {
    return (await this.#transport.probe(this.ref(id), this.timeoutMs)) === 'alive'
  }

  /** Finds out whether a peer is down: somebody asked this node for what the peer should answer. */
  check(id: Id): void {
    if (this.isKnown(id)) void this.suspect(id, new ChordError('timeout', 'said to be silent'))
  }

  /** Turns a failed call into a verdict: whether the peer is down, dead or silent. Calls for one peer share one verdict. */
  suspect(id: Id, error: ChordError, by = this.tracing.current): Promise<boolean> {
    if (id === this.#self.id) return Promise.resolve(false)
    if (this.isDown(id)) return Promise.resolve(true)
    let verdict = this.#verdicts.get(id)
    if (verdict === undefined) {
      verdict = this.#judge(id, error, this.tracing.begin('probe', by)).finally(() => {
        this.#verdicts.delete(id)
        this.#late.delete(id)
      })
      this.#verdicts.set(id, verdict)
    }
    return verdict
  }

  async #judge(id: Id, error: ChordError, by: Activity): Promise<boolean> {
    const ref = this.ref(id)
    if (this.#closed) return false
    if (ref.address === '') return true
    // It said so itself: it restarts, or it leaves.
    if (error.code === 'off-ring') return this.#foundDown(id, 'told', by)
    if (error.code === 'unavailable') {
      const found = await insist(this.#clock, this.timeoutMs, (leftMs) => this.#probe(ref, leftMs))
      if (found === 'alive') return false
      return this.#foundDown(id, found ?? 'timeout', by)
    }
    const answer = await insist(this.#clock, this.timeoutMs, (leftMs) => this.#ping(ref, leftMs, by))
    if (answer === null) return !this.#late.has(id) && this.#foundDown(id, 'timeout', by)
    return answer !== 'alive' && isSignOfDeath(answer) && this.#judge(id, answer, by)
  }

  #probe(ref: NodeRef, timeoutMs: number): Promise<'alive' | 'refused' | null> {
    // A node that has stopped judges nobody.
    return this.#closed ? Promise.resolve('alive') : probeLiveness(this.#transport, ref, timeoutMs)
  }

  /** What came back: an answer, or an error that is none of silence. */
  #ping(ref: NodeRef, timeoutMs: number, by: Activity): Promise<'alive' | ChordError | null> {
    if (this.#closed) return Promise.resolve('alive')
    return this.callAt(ref, 'ping', {}, timeoutMs, by).then(
      () => 'alive',
      (cause) => {
        const error = ChordError.from(cause)
        return error.code === 'timeout' ? null : error
      }
    )
  }

  /** The peer says that it has left. */
  onGoodbye(id: Id): void {
    this.#book.dropOther(id)
    this.#foundDown(id, 'told', this.tracing.current)
  }

  #foundDown(id: Id, evidence: Evidence, by: Activity | null): boolean {
    if (this.#closed) return false
    // The node may live at another address that somebody told.
    if (this.#book.turnToOther(id)) return false
    this.#down.set(id, { sinceMs: this.#clock.now(), evidence })
    const isNews = this.#lastVerdicts.get(id) !== evidence
    this.#lastVerdicts.set(id, evidence)
    keepNewest(this.#lastVerdicts, ADDRESS_BOOK_SIZE)
    this.tracing.within(by, () => {
      this.#emit({ type: 'peer-dead', node: this.#self.id, peer: id, evidence })
      this.#onDown(id, evidence, isNews)
    })
    return true
  }

  /** The node stopped: no verdict is given any more. */
  close(): void {
    this.#closed = true
  }

  /** Sends a message that needs no answer and may be lost. */
  send<M extends Method>(id: Id, method: M, request: RequestOf<M>): void {
    if (id === this.#self.id || this.isDown(id)) return
    this.call(id, method, request).catch(() => {})
  }
}
