/** One link: a bidirectional stream between two peers over which both ends ask and answer. */
import type { IdSpace } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { MAX_CALLS_PER_LINK, MAX_LINK_BUFFERS_BYTES, MAX_LINK_BUFFER_BYTES } from '../../../shared/limits'
import { ChordError } from '../../chord/errors'
import type { Method, RequestOf, ResponseOf } from '../../chord/messages'
import type { Handler } from '../../chord/ports'
import type { CallTrace, Served } from '../../chord/tracing'
import { flushSoon } from './flush-soon'
import { FrameReader, FrameWriter, KIND } from '../wire/frames'
import type { FrameHead } from '../wire/frames'
import { MEMBERS_ONLY, METHOD_BY_NUMBER, METHODS } from '../wire/messages'
import { PendingCalls } from './pending-calls'
import { checkRelease } from './version-check'
import { errorOf, statusObject, statusOf } from '../wire/status'
import { idWidth } from '../wire/protobuf'
import type { MethodSpec } from '../wire/method-spec'

/** What both kinds of gRPC stream have in common, as a link uses it. */
export interface LinkStream {
  write(message: Buffer): boolean
  end(): void
}

/** What a link needs of the transport that it belongs to. */
export interface LinkOwner {
  readonly space: IdSpace
  readonly self: NodeRef
  /** Null until the node serves. */
  readonly handler: Handler | null
  now(): number
  /** The Lamport stamp of an answer that goes out now; 0 for a node without such a clock. */
  tick(): number
  /** A call was made that ends at this time at the latest. */
  awaits(deadlineMs: number): void
  /** So many bytes were written. */
  sent(bytes: number): void
  /** The peer said hello. */
  opened(link: Link): void
  /** Whether this node dialled `by` over a link of this nonce. */
  vouches(by: NodeRef, nonce: string): boolean
  /** No more requests are to be sent over this link. */
  retired(link: Link): void
  /** Whether the node that this link names says that it dialled it. */
  prove(link: Link): Promise<boolean>
  /** An answer came after its deadline. */
  late(peer: NodeRef, tookMs: number): void
}

/** A request that is being worked on. */
interface Serving {
  readonly id: number
  readonly spec: MethodSpec
  /** Whether its caller asks for times: when it arrived and when work on it began, on the monotonic clock, ms. */
  readonly isTimed: boolean
  readonly arrivedMs: number
  readonly startedMs: number
}

/** Frames above this many bytes do not wait for others of their turn. */
const FLUSH_BYTES = 256 * 1024
/** Bytes that wait for the peers of all links of this process. */
let waitingBytes = 0

/** Speaks the frames of proto/ring.proto over a stream. Who made the stream decides when it is dialled and ended. */
export class Link {
  /** Whether this end dialled: that end closes the stream after both said goodbye. */
  readonly dialled: boolean
  /** Who is at the other end, by its own word on an accepted link; null until that said hello. */
  peer: NodeRef | null
  /** Names the link, by the end that dialled. */
  nonce: string
  /** The address that the peer's certificate names, or null when it names none; undefined without certificates. */
  certified: string | null | undefined
  /** The other end only asked whether this node dialled it. */
  isQuestion = false
  #hasProof = false
  /** Whether the peer answered: there is a connection. */
  open = false
  ended = false
  lastUsedMs: number
  /** When this end said goodbye, or null. */
  goodbyeAtMs: number | null = null
  /** Whether frames wait for the flush at the end of the turn. */
  isWaiting = false

  readonly #owner: LinkOwner
  readonly #stream: LinkStream
  readonly #writer: FrameWriter
  readonly #reader: FrameReader
  readonly #calls = new PendingCalls()
  /** Requests of the peer that are being worked on; a cancelled one is taken out, and gets no answer. */
  readonly #serving = new Set<number>()
  readonly #visit = (head: FrameHead): void => this.#onFrame(head)
  #onGoodbye = false
  #blocked = false
  #queuedBytes = 0
  #accountedBytes = 0

  /** `peer` and `nonce` are those of a link that this end dials; an accepted one has neither yet. */
  constructor(owner: LinkOwner, stream: LinkStream, peer: NodeRef | null, nonce = '') {
    const width = idWidth(owner.space)
    this.#owner = owner
    this.#stream = stream
    this.peer = peer
    this.dialled = peer !== null
    this.nonce = nonce
    this.lastUsedMs = owner.now()
    this.#writer = new FrameWriter(width)
    this.#reader = new FrameReader(width)
    if (peer !== null) this.#sayHello(peer.id, { nonce })
  }

  /** No calls under way, in either direction. */
  get idle(): boolean {
    return this.#calls.size === 0 && this.#serving.size === 0
  }

  /** Whether both ends agreed to close: its end is then no sign of a crash. */
  get agreed(): boolean {
    return this.goodbyeAtMs !== null && this.#onGoodbye
  }

  /** Asks the peer. Rejects as the port says. */
  call<M extends Method>(
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: CallTrace
  ): Promise<ResponseOf<M>> {
    return new Promise((resolve, reject) => {
      if (this.#isFull) {
        reject(new ChordError('unavailable', `peer does not read: ${this.peer?.address}`))
        return
      }
      const now = this.#owner.now()
      const deadlineMs = now + timeoutMs
      const id = this.#calls.nextId()
      const spec = METHODS[method]
      // What throws here rejects the promise.
      this.#writer.request(id, spec, timeoutMs, request, trace)
      this.lastUsedMs = now
      const latestMs = deadlineMs + timeoutMs
      this.#calls.add({
        id,
        spec: spec as unknown as MethodSpec,
        trace,
        madeAtMs: now,
        deadlineMs,
        latestMs,
        resolve,
        reject
      })
      this.#wrote()
      this.#owner.awaits(deadlineMs)
    })
  }

  /** Gives every call under way this much more time. */
  postpone(ms: number): void {
    this.#calls.postpone(ms)
  }

  /** Ends the calls whose time is over, and tells the earliest deadline of the rest. */
  expire(nowMs: number): number {
    const earliest = this.#calls.expire(nowMs, this.peer?.address ?? '', (id) => {
      this.#writer.cancel(id)
      this.#wrote()
    })
    if (this.goodbyeAtMs !== null) this.#finish()
    return earliest
  }

  /** Writes what the turn collected as one message; frames for a peer that does not read keep collecting. */
  flush(): void {
    if (this.#writer.length > 0 && !this.ended && !this.#blocked) this.#push()
  }

  /** The stream takes more. */
  drained(): void {
    this.#blocked = false
    this.#queuedBytes = 0
    this.#account()
    this.flush()
    this.#finish()
  }

  /** A message of the peer arrived. Throws ChordError when it is malformed: the link is then of no use. */
  receive(message: Buffer): void {
    this.lastUsedMs = this.#owner.now()
    this.#reader.each(message, this.#visit)
  }

  /** Sends no more requests from here on; the stream closes when every answer has arrived. */
  sendGoodbye(): void {
    if (this.goodbyeAtMs !== null || this.ended) return
    this.goodbyeAtMs = this.#owner.now()
    this.#owner.retired(this)
    this.#writer.goodbye()
    this.#wrote()
    this.#finish()
  }

  /** Calls under way fail with `error`; what was written still goes out, then the stream ends. */
  hangUp(error: ChordError): void {
    this.flush()
    this.fail(error)
    this.#stream.end()
  }

  /** The stream is over: everything that waits fails. */
  fail(error: ChordError): void {
    this.ended = true
    this.open = false
    this.#account()
    this.#serving.clear()
    this.#calls.fail(error)
  }

  /** Whether this peer, or all peers together, leave too much unread. */
  get #isFull(): boolean {
    return this.#queuedBytes + this.#writer.length > MAX_LINK_BUFFER_BYTES || waitingBytes > MAX_LINK_BUFFERS_BYTES
  }

  #sayHello(to: string, proof: { nonce?: string; vouched?: boolean } = {}): void {
    this.#writer.hello(this.#owner.self, to, proof)
    this.#wrote()
  }

  #wrote(): void {
    if (this.#blocked) this.#account()
    if (this.ended) this.#writer.take()
    else if (this.#writer.length > FLUSH_BYTES) this.#push()
    else flushSoon(this)
  }

  #push(): void {
    const message = this.#writer.take()
    this.#owner.sent(message.length)
    if (!this.#stream.write(message)) this.#blocked = true
    if (!this.#blocked) return
    this.#queuedBytes += message.length
    this.#account()
  }

  /** Keeps count of what waits over all links. */
  #account(): void {
    const waiting = this.ended || !this.#blocked ? 0 : this.#queuedBytes + this.#writer.length
    waitingBytes += waiting - this.#accountedBytes
    this.#accountedBytes = waiting
  }

  #finish(): void {
    if (!this.agreed || !this.idle || !this.dialled || this.ended) return
    this.flush()
    if (!this.#blocked) this.#stream.end()
  }

  #onFrame(head: FrameHead): void {
    if (this.ended) return
    if (head.kind === KIND.reply) this.#onReply(head)
    else if (head.kind === KIND.request) this.#onRequest(head)
    else if (head.kind === KIND.error) this.#calls.take(head)?.reject(errorOf(head.code, head.message))
    else if (head.kind === KIND.cancel) this.#serving.delete(head.id)
    else if (head.kind === KIND.hello) this.#onHello(head)
    else if (head.kind === KIND.goodbye) this.#onGoodbye = true
    // A frame of an unknown kind comes from a later version: nothing hangs on it.
    if (this.#onGoodbye) {
      this.sendGoodbye()
      this.#finish()
    }
  }

  #onHello({ hello }: FrameHead): void {
    if (hello === null) throw new ChordError('invalid', 'hello without a node')
    const { self } = this.#owner
    if (this.dialled) {
      if (hello.node.id !== this.peer!.id)
        throw new ChordError('off-ring', `node is not ${this.peer!.id}: ${hello.node.id}`)
      checkRelease(self, hello, true)
    } else {
      if (this.certified !== undefined && this.certified !== hello.node.address)
        throw new ChordError('invalid', `certificate is of ${this.certified}, hello of ${hello.node.address}`)
      if (hello.to !== self.id) throw new ChordError('refused', `node is not ${hello.to}: ${self.id}`)
      checkRelease(self, hello, false)
      if (hello.vouch !== '') {
        this.isQuestion = true
        this.#sayHello(hello.node.id, { vouched: this.#owner.vouches(hello.node, hello.vouch) })
        return
      }
      if (this.open) throw new ChordError('invalid', `second hello: ${hello.node.id}`)
      this.peer = hello.node
      this.nonce = hello.nonce
      this.#sayHello(hello.node.id)
    }
    this.open = true
    this.#owner.opened(this)
  }

  #onReply(head: FrameHead): void {
    const call = this.#calls.take(head)
    if (call === undefined) return this.#onLate(head.id)
    try {
      call.resolve(this.#reader.body(head, call.spec.response) as never)
    } catch (cause) {
      call.reject(ChordError.from(cause))
    }
  }

  #onLate(id: number): void {
    const madeAtMs = this.#calls.takeOverdue(id)
    if (madeAtMs !== undefined) this.#owner.late(this.peer!, this.#owner.now() - madeAtMs)
  }

  #onRequest(head: FrameHead): void {
    if (!this.open) throw new ChordError('invalid', 'request before hello')
    const { id, timeLeftMs, trace } = head
    const spec = METHOD_BY_NUMBER[head.method]
    if (spec === undefined)
      return this.#answerError(id, new ChordError('invalid', `unknown method number: ${head.method}`))
    if (this.#serving.size >= MAX_CALLS_PER_LINK)
      return this.#answerError(
        id,
        new ChordError('unavailable', `too many requests at once: ${this.#serving.size + 1}`)
      )
    const { handler } = this.#owner
    if (handler === null)
      return this.#answerError(id, new ChordError('unavailable', `node is starting: ${this.#owner.self.id}`))
    const arrivedMs = this.lastUsedMs
    const isTimed = trace !== undefined
    const serving: Serving = { id, spec, isTimed, arrivedMs, startedMs: isTimed ? this.#owner.now() : arrivedMs }
    try {
      const request = this.#reader.body(head, spec.request)
      const handle = (): ResponseOf<Method> | Promise<ResponseOf<Method>> =>
        handler.handle(spec.name, request, timeLeftMs, trace)
      const reply = this.#isProved || !MEMBERS_ONLY.has(spec.name) ? handle() : this.#proved().then(handle)
      if (reply instanceof Promise) this.#answerLater(serving, reply)
      else this.#answer(serving, reply)
    } catch (cause) {
      this.#answerError(id, cause, this.#served(serving))
    }
  }

  /** Whether the other end is the node that it names: this one dialled it there, or it was proved since. */
  get #isProved(): boolean {
    return this.dialled || typeof this.certified === 'string' || this.#hasProof
  }

  /** Rejects with ChordError `refused` when the node that this link names knows nothing of it. */
  async #proved(): Promise<void> {
    this.#hasProof ||= await this.#owner.prove(this)
    if (!this.#hasProof) throw new ChordError('refused', `link is not of the node that it names: ${this.peer!.id}`)
  }

  #answerLater(serving: Serving, reply: Promise<ResponseOf<Method>>): void {
    const { id } = serving
    this.#serving.add(id)
    reply.then(
      (value) => {
        if (this.#serving.delete(id)) this.#answer(serving, value)
        if (this.goodbyeAtMs !== null) this.#finish()
      },
      (cause) => {
        if (this.#serving.delete(id)) this.#answerError(id, cause, this.#served(serving))
        if (this.goodbyeAtMs !== null) this.#finish()
      }
    )
  }

  /** What this end says of its work, to whoever asks with a trace. */
  #served({ isTimed, arrivedMs, startedMs }: Serving): Served | undefined {
    if (!isTimed) return undefined
    const lamport = this.#owner.tick()
    return { arrivedMs, queueMs: startedMs - arrivedMs, handlerMs: this.#owner.now() - startedMs, lamport }
  }

  #answer(serving: Serving, reply: ResponseOf<Method>): void {
    const { id, spec } = serving
    if (this.#isFull) return this.#answerError(id, new ChordError('unavailable', 'peer does not read its answers'))
    try {
      this.#writer.reply(id, spec.response, reply, this.#served(serving))
    } catch (cause) {
      // The handler answered what the wire cannot carry: its bug, not the caller's.
      const error = ChordError.from(cause)
      this.#writer.error(id, statusOf('internal'), `answer to ${spec.name} is malformed: ${error.message}`)
    }
    this.#wrote()
  }

  #answerError(id: number, cause: unknown, served?: Served): void {
    const { code, details } = statusObject(cause)
    this.#writer.error(id, code, details, served)
    this.#wrote()
  }
}
