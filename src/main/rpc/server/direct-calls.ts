/**
 * Serves plain unary calls directly on their HTTP/2 streams. grpc-js runs each call through metadata objects, a read
 * queue and several ticks, which takes about a third of the CPU time of a put. It still gets every call that is
 * compressed, has malformed headers, or is not admitted.
 */
import { constants } from 'node:http2'
import type { Http2Server, IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2'
import { Metadata, type Server } from '@grpc/grpc-js'
import type { Backpressure } from '../../../shared/util/backpressure'
import { guarded, type OnError } from '../../util/guarded'
import { MAX_MESSAGE_BYTES } from '../link/network'
import { status } from '../wire/status'
import { TRACE_KEY } from '../wire/trace-metadata'
import type { Admission } from './admission'
import { INCOMPLETE_REQUEST, watchUnread } from './stalled-calls'

/** The part of grpc-js's `ServerUnaryCall` that a handler may use. */
export interface UnaryCall {
  readonly request: Buffer
  readonly metadata: Metadata
  readonly cancelled: boolean
  getDeadline(): Date | number
  getPeer(): string
  getPath(): string
  /** Also fires once the reply has been sent. */
  once(event: 'cancelled', listener: () => void): unknown
}

interface Failure {
  readonly code: number
  readonly details: string
  readonly metadata?: Metadata
}

/** A handler that grpc-js can call too. It must not throw. */
export type UnaryHandler = (call: UnaryCall, callback: (failure: Failure | null, reply?: Buffer) => void) => void

type StreamListener = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void

/** Private members of grpc-js's server. direct-calls.test.ts fails if an upgrade changes them. */
interface ServerInternals {
  readonly http2Servers: ReadonlyMap<Http2Server, unknown>
  /** Keeps the stream's connection from being closed as idle. */
  onStreamOpened(stream: ServerHttp2Stream): void
}

/** A message starts with a compression flag and its length in four bytes. */
const PREFIX_BYTES = 5
const TIMEOUT = /^(\d{1,8})([HMSmun])$/
const UNIT_MS: Record<string, number> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 }
/** The longest delay that `setTimeout` accepts. */
const MAX_DELAY_MS = 2 ** 31 - 1
const NO_BYTES: Buffer = Buffer.alloc(0)
const NO_METADATA = new Metadata()
const HEADERS = {
  ':status': 200,
  'content-type': 'application/grpc+proto',
  'grpc-accept-encoding': 'identity,deflate,gzip'
}
const OK_TRAILERS = { 'grpc-status': status.OK, 'grpc-message': 'OK' }
const REPLY_OPTIONS = { waitForTrailers: true, sendDate: false }

const peers = new WeakMap<object, string>()
const ignore = (): void => undefined

/**
 * Takes the calls of `handlers`, by path, from a server whose connection injector already exists. An exception while a
 * call is read, on either path, resets its stream and goes to `onError`.
 */
export function serveDirectly(
  server: Server,
  admission: Admission,
  handlers: ReadonlyMap<string, UnaryHandler>,
  onError: OnError
): void {
  const internals = server as unknown as ServerInternals
  for (const http2 of internals.http2Servers.keys()) {
    const [fallback] = http2.listeners('stream') as unknown as [StreamListener]
    const serve = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, abort: OnError): void => {
      const path = headers[':path'] ?? ''
      const handler = handlers.get(path)
      if (handler === undefined) return fallback(stream, headers)
      if (!isPlain(headers)) {
        // Node also emits `end` after the caller's reset, and grpc-js would then serve the cancelled call.
        stream.once('aborted', () => stream.removeAllListeners('end'))
        return fallback(stream, headers)
      }
      const timeoutMs = timeoutOf(headers)
      const peer = peerOf(stream)
      const needsMetadata = admission.needsCredentials || TRACE_KEY in headers
      const metadata = needsMetadata ? Metadata.fromHttp2Headers(headers) : NO_METADATA
      if (timeoutMs === null || !admission.admits(path, metadata, peer)) return fallback(stream, headers)
      internals.onStreamOpened(stream)
      new DirectCall(stream, { path, peer, metadata, timeoutMs }, admission).read(handler, abort)
    }
    http2.off('stream', fallback).on('stream', (stream, headers) => {
      // Every error is followed by `close`.
      stream.on('error', ignore)
      // Node emits a stream one tick after reading its headers, so a reset in the same read has already ended it.
      if (stream.closed || stream.destroyed) return
      const abort: OnError = (cause) => {
        stream.close(constants.NGHTTP2_INTERNAL_ERROR)
        onError(cause)
      }
      guarded(serve, abort)(stream as ServerHttp2Stream, headers, abort)
    })
  }
}

function isPlain(headers: IncomingHttpHeaders): boolean {
  const isGrpc = headers['content-type']?.startsWith('application/grpc') === true
  return isGrpc && (headers['grpc-encoding'] ?? 'identity') === 'identity'
}

/** Infinite if the caller set no deadline; null if the header is malformed. */
function timeoutOf({ 'grpc-timeout': text }: IncomingHttpHeaders): number | null {
  if (text === undefined) return Infinity
  const match = TIMEOUT.exec(String(text))
  return match === null ? null : Math.floor(Number(match[1]) * UNIT_MS[match[2]!]!)
}

/** The caller's `host:port`. It is cached because a session exposes its socket through a slow proxy. */
function peerOf(stream: ServerHttp2Stream): string {
  const session = stream.session as ServerHttp2Session
  let peer = peers.get(session)
  if (peer === undefined) peers.set(session, (peer = `${session.socket?.remoteAddress}:${session.socket?.remotePort}`))
  return peer
}

interface CallHead {
  readonly path: string
  readonly peer: string
  readonly metadata: Metadata
  readonly timeoutMs: number
}

class DirectCall implements UnaryCall {
  request = NO_BYTES
  readonly metadata: Metadata
  readonly #stream: ServerHttp2Stream
  readonly #head: CallHead
  readonly #admission: Admission
  readonly #deadlineMs: number
  #chunks: Buffer[] = []
  #receivedBytes = 0
  /** The length of the request including its prefix; null until the prefix has arrived. */
  #expectedBytes: number | null = null
  #isAnswered = false
  #timer: NodeJS.Timeout | undefined
  #unread: Backpressure | undefined

  constructor(stream: ServerHttp2Stream, head: CallHead, admission: Admission) {
    this.#stream = stream
    this.#head = head
    this.#admission = admission
    this.metadata = head.metadata
    this.#deadlineMs = Date.now() + head.timeoutMs
  }

  get cancelled(): boolean {
    return this.#isAnswered || this.#stream.closed || this.#stream.destroyed
  }

  getDeadline(): number {
    return this.#deadlineMs
  }

  getPeer(): string {
    return this.#head.peer
  }

  getPath(): string {
    return this.#head.path
  }

  once(_event: 'cancelled', listener: () => void): void {
    this.#stream.on('close', listener)
  }

  /** Reads the request and passes it to `handler`. */
  read(handler: UnaryHandler, abort: OnError): void {
    this.#stream.on('close', () => {
      clearTimeout(this.#timer)
      this.#unread?.end()
    })
    this.#stream.on(
      'data',
      guarded((chunk: Buffer) => this.#onData(chunk), abort)
    )
    this.#stream.on(
      'end',
      guarded(() => this.#onEnd(handler), abort)
    )
    const firstMs = Math.min(this.#head.timeoutMs, this.#admission.halfMessageMs)
    this.#timer = setTimeout(() => this.#onTimer(this.#head.timeoutMs - firstMs), firstMs)
  }

  /** One timer serves both the timeout for the request and the caller's deadline, which is `leftMs` away. */
  #onTimer(leftMs: number): void {
    if (leftMs === 0) this.#fail({ code: status.DEADLINE_EXCEEDED, details: 'Deadline exceeded' })
    else if (!this.#stream.readableEnded) this.#fail(INCOMPLETE_REQUEST)
    else if (leftMs <= MAX_DELAY_MS) this.#timer = setTimeout(() => this.#onTimer(0), leftMs)
  }

  #onData(chunk: Buffer): void {
    if (this.#isAnswered) return
    this.#chunks.push(chunk)
    this.#receivedBytes += chunk.length
    if (this.#receivedBytes < PREFIX_BYTES) return
    if (this.#expectedBytes === null) {
      const length = (this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks)).readUInt32BE(1)
      if (length > MAX_MESSAGE_BYTES) {
        const details = `Received message larger than max (${length} vs ${MAX_MESSAGE_BYTES})`
        return this.#fail({ code: status.RESOURCE_EXHAUSTED, details })
      }
      this.#expectedBytes = PREFIX_BYTES + length
    }
    if (this.#receivedBytes > this.#expectedBytes)
      this.#fail({ code: status.UNIMPLEMENTED, details: `call has more than one request: ${this.#head.path}` })
  }

  #onEnd(handler: UnaryHandler): void {
    if (this.cancelled) return
    if (this.#receivedBytes !== this.#expectedBytes)
      return this.#fail({ code: status.UNIMPLEMENTED, details: `call has no complete request: ${this.#head.path}` })
    // Copy even a single chunk: it is a view of the connection's read buffer, which a stored value would keep alive.
    this.request = Buffer.concat(this.#chunks).subarray(PREFIX_BYTES)
    this.#chunks = []
    handler(this, (failure, reply) => (failure === null ? this.#reply(reply!) : this.#fail(failure)))
  }

  #reply(reply: Buffer): void {
    if (this.cancelled) return
    this.#isAnswered = true
    const stream = this.#stream
    const message = Buffer.allocUnsafe(PREFIX_BYTES + reply.length)
    message[0] = 0
    message.writeUInt32BE(reply.length, 1)
    message.set(reply, PREFIX_BYTES)
    this.#unread = watchUnread(stream, this.#admission.readMs)
    this.#unread.sent()
    stream.respond(HEADERS, REPLY_OPTIONS)
    stream.on('wantTrailers', () => stream.sendTrailers(OK_TRAILERS))
    stream.end(message)
  }

  #fail({ code, details, metadata }: Failure): void {
    if (this.cancelled) return
    this.#isAnswered = true
    this.#chunks = []
    const trailers = { ...metadata?.toHttp2Headers(), 'grpc-status': code, 'grpc-message': encodeURI(details) }
    this.#stream.respond({ ...HEADERS, ...trailers }, { endStream: true })
  }
}
