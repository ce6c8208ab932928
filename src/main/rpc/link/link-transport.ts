/** The Transport of a real node: links to its peers, opened on first use, closed when idle. */
import type { ClientDuplexStream, ServerDuplexStream, StatusObject } from '@grpc/grpc-js'
import type { Id, IdSpace } from '../../../shared/ids'
import { HALF_MESSAGE_TIMEOUT_MS, MAX_LINKS, READ_TIMEOUT_MS } from '../../../shared/limits'
import type { NodeRef } from '../../../shared/model'
import { Backpressure } from '../../../shared/util/backpressure'
import { ChordError } from '../../chord/errors'
import type { Method, RequestOf, ResponseOf } from '../../chord/messages'
import type { Cancel, Clock, Handler, Transport } from '../../chord/ports'
import type { CallTrace } from '../../chord/tracing'
import { withTimeout } from '../../chord/timers'
import { CallDeadlines } from './call-deadlines'
import { sharedClientTo } from '../client/channel'
import { Credentials } from '../security/credentials'
import { Link } from './link'
import type { LinkOwner } from './link'
import { errorOfEnd, lost, refuse, watched } from './link-ends'
import { confirmDialer, newNonce } from './link-proof'
import { ForeignPeerKinds } from './foreign-peers'
import { NoLinks, CustomPeers } from './custom-peers'
import { probeAddress } from './probe'
import { VersionMismatch } from './version-check'
import type { Named } from '../security/ring-tls'
import { asIs, LINK_PATH } from '../wire/protos'

export interface LinkTransportOptions {
  self: NodeRef
  space: IdSpace
  clock: Clock
  /** Links kept open at most, unless more are in use at once; 64. */
  maxLinks?: number
  /** A link without calls for so long is closed; 60,000. */
  idleMs?: number
  /** A link that nobody said hello over is closed after so long; HALF_MESSAGE_TIMEOUT_MS. */
  helloMs?: number
  /** A link whose peer takes nothing in for so long is broken; READ_TIMEOUT_MS. */
  readMs?: number
  /** What this node shows to others; nothing when left out. */
  credentials?: Credentials | undefined
  /** The Lamport clock of the node, one further; its answers have no stamp when this is left out. */
  tick?: () => number
  /** Told of the size of each message that this node writes, and of each part of a range that it gets. */
  onBytes?: (bytes: number) => void
}

/** How long `close` waits for peers to acknowledge the end of a link. */
const CLOSE_GRACE_MS = 200

type AcceptedStream = ServerDuplexStream<Buffer, Buffer>
type DialledStream = ClientDuplexStream<Buffer, Buffer>

/**
 * One link per pair of nodes: the end that asks first dials, the other calls back over the same link. When both dial at
 * once, both settle on the link that the smaller id dialled, and the other closes as soon as its calls have ended.
 *
 * Anybody can say hello in the name of a node. A link that came from elsewhere is answered as any stranger is, and becomes
 * the way to the node that it names only after that node, asked at its own address, has vouched for it.
 */
export class LinkTransport implements Transport, LinkOwner {
  readonly self: NodeRef
  readonly space: IdSpace
  handler: Handler | null = null

  readonly sent: (bytes: number) => void
  readonly tick: () => number
  /** Peers that know no links: plain nodes are asked by unary calls, and there may be other kinds. */
  readonly customPeers: CustomPeers
  readonly others: ForeignPeerKinds

  readonly credentials: Credentials
  readonly #clock: Clock
  readonly #maxLinks: number
  readonly #idleMs: number
  readonly #helloMs: number
  readonly #readMs: number
  /** The link to send over, by peer. */
  readonly #links = new Map<Id, Link>()
  /** Accepted links that could become the way to a peer once they are proved: the newest for each id. */
  readonly #candidates = new Map<Id, Link>()
  readonly #proofs = new Map<Link, Promise<boolean>>()
  /** Every link, with how to break it at once. */
  readonly #all = new Map<Link, (error: ChordError) => void>()
  readonly #deadlines: CallDeadlines
  readonly #lostListeners: ((peer: NodeRef) => void)[] = []
  readonly #lateListeners: ((peer: NodeRef, tookMs: number) => void)[] = []
  #cancelIdleSweep: Cancel | null = null
  #closed = false
  /** Told of each node that speaks otherwise, whoever dialled. */
  onOtherRelease: (met: VersionMismatch) => void = () => undefined
  #onEmpty: () => void = () => undefined

  constructor(options: LinkTransportOptions) {
    this.self = options.self
    this.space = options.space
    this.credentials = options.credentials ?? Credentials.none
    this.customPeers = new CustomPeers(options.space, this.credentials, options.self)
    this.others = new ForeignPeerKinds(this.customPeers)
    this.#clock = options.clock
    this.#deadlines = new CallDeadlines(options.clock, () => this.#all.keys())
    this.#maxLinks = options.maxLinks ?? 64
    this.#idleMs = options.idleMs ?? 60_000
    this.#helloMs = options.helloMs ?? HALF_MESSAGE_TIMEOUT_MS
    this.#readMs = options.readMs ?? READ_TIMEOUT_MS
    this.sent = options.onBytes ?? (() => undefined)
    this.tick = options.tick ?? (() => 0)
  }

  /** Answers requests that come over links from now on. Before that, peers hear `unavailable`. */
  serve(handler: Handler): void {
    this.handler = handler
  }

  /** Number of links, closing ones included. */
  get linkCount(): number {
    return [...this.#all.keys()].filter((link) => !link.isQuestion).length
  }

  call<M extends Method>(
    to: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: CallTrace
  ): Promise<ResponseOf<M>> {
    const link = this.#links.get(to.id)
    if (link?.open === true && timeoutMs > 0 && link.peer!.address === to.address)
      return link.call(method, request, timeoutMs, trace)
    try {
      this.#check(to, timeoutMs)
      const other = this.others.at(to.address)
      if (other !== undefined) return other.call(to, method, request, timeoutMs, trace)
      if (link?.peer!.address === to.address) return this.#firstCall(link, to, method, request, timeoutMs, trace)
      const candidate = this.#candidates.get(to.id)
      if (candidate?.peer!.address === to.address)
        return this.#callBack(candidate, to, method, request, timeoutMs, trace)
      return this.#firstCall(this.#dial(to), to, method, request, timeoutMs, trace)
    } catch (cause) {
      return Promise.reject(ChordError.from(cause))
    }
  }

  async probe(to: NodeRef, timeoutMs: number): Promise<'alive' | 'refused' | 'silent'> {
    const found = await probeAddress(to.address, timeoutMs, this.#clock)
    if (found === 'refused') this.others.forget(to.address)
    return found
  }

  onLinkLost(listener: (peer: NodeRef) => void): void {
    this.#lostListeners.push(listener)
  }

  onLateAnswer(listener: (peer: NodeRef, tookMs: number) => void): void {
    this.#lateListeners.push(listener)
  }

  isForeign({ address }: NodeRef): boolean {
    return this.others.at(address) !== undefined
  }

  isLinked(id: Id): boolean {
    return this.#links.get(id)?.open === true || this.#candidates.has(id)
  }

  /** Takes a link that a peer dialled, whose certificate says `named`; the server calls it. */
  accept(stream: AcceptedStream, named?: Named | null): void {
    if (this.#closed) {
      refuse(stream, new ChordError('unavailable', `node is stopping: ${this.self.id}`))
      return
    }
    if (this.#all.size >= MAX_LINKS) {
      refuse(stream, new ChordError('unavailable', `too many links: ${this.#all.size + 1}`))
      return
    }
    const link = new Link(this, stream, null)
    if (named !== undefined) link.certified = named?.address ?? null
    const cancelHello = this.#clock.deadline(this.#helloMs, () => {
      if (!link.open) this.#all.get(link)?.(new ChordError('timeout', `no hello in time: ${this.#helloMs} ms`))
    })
    const ended = (error: ChordError): void => {
      cancelHello()
      this.#ended(link, error)
    }
    this.#all.set(link, (error) => {
      ended(error)
      refuse(stream, error)
    })
    stream.on('data', (message: Buffer) => this.#receive(link, message))
    stream.on('drain', () => link.drained())
    stream.on('error', (cause) => ended(new ChordError('unavailable', `link broke: ${cause.message}`)))
    stream.on('cancelled', () => ended(lost(link)))
    stream.on('end', () => {
      link.flush()
      stream.end()
      ended(lost(link))
    })
    this.#keepTidy()
  }

  /** Ends every link after what was already written. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#stop()
    const gone = new Promise<void>((resolve) => (this.#onEmpty = resolve))
    const cancel = this.#clock.deadline(CLOSE_GRACE_MS, () => this.#breakAll())
    for (const link of this.#all.keys()) link.hangUp(this.#stopping())
    if (this.#all.size > 0) await gone
    cancel()
  }

  /** Ends every link at once, as a process that dies does. */
  crash(): void {
    this.#stop()
    this.#breakAll()
  }

  now(): number {
    return this.#clock.now()
  }

  awaits(deadlineMs: number): void {
    this.#deadlines.awaits(deadlineMs)
  }

  opened(link: Link): void {
    if (link.dialled) return
    const peer = link.peer!
    this.#candidates.set(peer.id, link)
    // Both dialled: the link of the smaller id stays, if it is its own.
    if (peer.id < this.self.id && this.#links.get(peer.id)?.peer!.address === peer.address) void this.prove(link)
  }

  vouches(by: NodeRef, nonce: string): boolean {
    for (const { dialled, nonce: own, peer } of this.#all.keys())
      if (dialled && own === nonce && peer!.id === by.id && peer!.address === by.address) return true
    return false
  }

  /** Calls over a link that the peer dialled, once it is proved, and else over one of our own. */
  async #callBack<M extends Method>(
    link: Link,
    to: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace: CallTrace | undefined
  ): Promise<ResponseOf<M>> {
    const untilMs = this.#clock.now() + timeoutMs
    if ((await withTimeout(this.#clock, this.prove(link), timeoutMs)) === null)
      throw new ChordError('timeout', `no answer in time: ${method} at ${to.address}`)
    // A failed proof took the candidate away.
    return this.call(to, method, request, untilMs - this.#clock.now(), trace)
  }

  /** Asks the node that a link names, at its own address, whether the link is its own; if so, it is the way there. */
  prove(link: Link): Promise<boolean> {
    const under = this.#proofs.get(link)
    if (under !== undefined) return under
    const proof = confirmDialer(this, link, this.#clock).then((own) => {
      this.#proofs.delete(link)
      if (this.#candidates.get(link.peer!.id) === link) this.#candidates.delete(link.peer!.id)
      if (own && !link.ended && link.goodbyeAtMs === null && !this.#closed) this.#settle(link)
      return own
    })
    this.#proofs.set(link, proof)
    return proof
  }

  /** A call over a link that the peer has not answered yet: it may be one that knows none. */
  async #firstCall<M extends Method>(
    link: Link,
    to: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: CallTrace
  ): Promise<ResponseOf<M>> {
    const untilMs = this.#clock.now() + timeoutMs
    try {
      return await link.call(method, request, timeoutMs, trace)
    } catch (cause) {
      if (!(cause instanceof NoLinks)) throw cause
    }
    await this.others.meet(to)
    return this.call(to, method, request, untilMs - this.#clock.now(), trace)
  }

  #settle(link: Link): void {
    const peer = link.peer!
    const mine = this.#links.get(peer.id)
    // Who is right about where a node lives is not for links to say: another address replaces nothing.
    if (mine !== undefined && (mine.peer!.address !== peer.address || peer.id > this.self.id)) return
    this.#links.set(peer.id, link)
    mine?.sendGoodbye()
  }

  late(peer: NodeRef, tookMs: number): void {
    for (const tell of this.#lateListeners) tell(peer, tookMs)
  }

  retired(link: Link): void {
    if (link.peer === null) return
    if (this.#links.get(link.peer.id) === link) this.#links.delete(link.peer.id)
    if (this.#candidates.get(link.peer.id) === link) this.#candidates.delete(link.peer.id)
  }

  #check(to: NodeRef, timeoutMs: number): void {
    if (this.#closed) throw this.#stopping()
    if (to.address === '') throw new ChordError('unavailable', `node has no address: ${to.id}`)
    if (!(timeoutMs > 0)) throw new ChordError('timeout', `no time left: ${Math.round(timeoutMs)} ms`)
  }

  #dial(to: NodeRef): Link {
    const { client, release } = sharedClientTo(to.address, this.credentials)
    const stream: DialledStream = client.makeBidiStreamRequest(LINK_PATH, asIs, asIs)
    const unread = new Backpressure(this.#readMs, () =>
      this.#all.get(link)?.(new ChordError('unavailable', `peer does not read: ${to.address}`))
    )
    const link = new Link(this, watched(stream, unread), { id: to.id, address: to.address }, newNonce())
    const ended = (error: ChordError): void => {
      unread.end()
      this.#ended(link, error)
      release()
    }
    this.#all.set(link, (error) => {
      ended(error)
      stream.cancel()
    })
    this.#links.set(to.id, link)
    stream.on('data', (message: Buffer) => this.#receive(link, message))
    stream.on('drain', () => link.drained())
    // An error is followed by the status; without a listener it would end the process.
    stream.on('error', () => undefined)
    stream.on('status', (end: StatusObject) => ended(errorOfEnd(link, end)))
    this.#keepTidy()
    return link
  }

  /** A link whose peer does not speak the protocol is of no use. */
  #receive(link: Link, message: Buffer): void {
    try {
      link.receive(message)
    } catch (cause) {
      if (cause instanceof VersionMismatch) this.onOtherRelease(cause)
      this.#all.get(link)?.(ChordError.from(cause))
    }
  }

  #ended(link: Link, error: ChordError): void {
    if (!this.#all.delete(link)) return
    this.retired(link)
    const told = link.open && !link.agreed && !this.#closed
    link.fail(this.#closed ? this.#stopping() : error)
    if (told) for (const listener of this.#lostListeners) listener(link.peer!)
    if (this.#all.size === 0) this.#onEmpty()
  }

  #stopping(): ChordError {
    return new ChordError('cancelled', `node is stopping: ${this.self.id}`)
  }

  /** Closes the least recently used link above the cap, and sees to it that idle ones are closed. */
  #keepTidy(): void {
    if (this.#links.size + this.#candidates.size > this.#maxLinks) {
      let oldest: Link | null = null
      for (const link of [...this.#links.values(), ...this.#candidates.values()])
        if (link.open && link.idle && (oldest === null || link.lastUsedMs < oldest.lastUsedMs)) oldest = link
      oldest?.sendGoodbye()
    }
    this.#cancelIdleSweep ??= this.#clock.deadline(this.#idleMs / 2, this.#sweepIdle)
  }

  readonly #sweepIdle = (): void => {
    this.#cancelIdleSweep = null
    const since = this.#clock.now() - this.#idleMs
    for (const [link, tear] of [...this.#all]) {
      if (link.goodbyeAtMs !== null && link.goodbyeAtMs <= since) tear(lost(link))
      else if (link.idle && link.lastUsedMs <= since) link.sendGoodbye()
    }
    if (this.#all.size > 0) this.#cancelIdleSweep = this.#clock.deadline(this.#idleMs / 2, this.#sweepIdle)
  }

  #stop(): void {
    this.#closed = true
    this.customPeers.close()
    this.#links.clear()
    this.#candidates.clear()
    this.#deadlines.stop()
    this.#cancelIdleSweep?.()
  }

  #breakAll(): void {
    for (const tear of [...this.#all.values()]) tear(this.#stopping())
  }
}
