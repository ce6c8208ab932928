/** Serves one viewer's WebSocket. */
import type { RawData, WebSocket } from 'ws'
import type { CallFrame } from '../../../shared/api/connection'
import { FRAMES_PER_ACK } from '../../../shared/api/viewer'
import { messageOf } from '../../../shared/util/errors'
import { parseFrame } from '../../api/messages'
import { TokenBucket } from '../token-bucket'
import type { Answers } from './answers'
import type { Broadcast, Receiver } from './broadcast'
import { encodeRetry, headerOf } from './frames'
import type { ShareLimits } from './limits'

/** Beyond either limit, a viewer skips updates until it has caught up. */
const MAX_FRAMES_AHEAD = 3 * FRAMES_PER_ACK
const MAX_BUFFERED_BYTES = 256 * 1024
const MAX_CALLS_AT_ONCE = 32
/** A viewer that sends this many times its allowance is disconnected, because refusals cost time too. */
const FLOOD_FACTOR = 4
/** A smaller body is copied into one frame with its header, which saves a system call. A larger one is shared. */
const MAX_COPIED_BYTES = 4096

/** WebSocket close codes that we send. */
const POLICY_VIOLATION = 1008
const INTERNAL_ERROR = 1011

/** State that all viewers share. */
export interface ViewerContext {
  answers: Answers
  broadcast: Broadcast
  limits: ShareLimits
  totalRequests: TokenBucket
  onFault(fault: string): void
}

export class Viewer implements Receiver {
  readonly #socket: WebSocket
  readonly #context: ViewerContext
  readonly #frames: TokenBucket
  readonly #requests: TokenBucket
  readonly #work: TokenBucket
  #sent = 0
  #acknowledged = 0
  #calls = 0
  #hasAnswered = true

  constructor(socket: WebSocket, context: ViewerContext) {
    const { viewerRequests, viewerWork } = context.limits
    const { perSecond, burst } = viewerRequests
    this.#socket = socket
    this.#context = context
    this.#frames = new TokenBucket({ perSecond: FLOOD_FACTOR * perSecond, burst: FLOOD_FACTOR * burst })
    this.#requests = new TokenBucket(viewerRequests)
    this.#work = new TokenBucket(viewerWork)
    socket.on('message', (data) => this.#admits() && this.#onFrame(data))
    socket.on('ping', (data) => this.#admits() && socket.pong(data))
    socket.on('pong', () => (this.#hasAnswered = this.#admits()))
    socket.on('close', () => context.broadcast.remove(this))
    // Without a listener the error would end the process. The close event follows.
    socket.on('error', () => undefined)
    context.broadcast.restart(this)
  }

  get isBehind(): boolean {
    return this.#sent - this.#acknowledged >= MAX_FRAMES_AHEAD || this.#socket.bufferedAmount > MAX_BUFFERED_BYTES
  }

  sendUpdates(frame: Buffer): void {
    this.#sent++
    this.#socket.send(frame)
  }

  /** Disconnects the viewer if it has not answered the last ping. A locked phone does not close its socket. */
  ping(): void {
    if (!this.#hasAnswered) return this.#socket.terminate()
    this.#hasAnswered = false
    this.#socket.ping()
  }

  #admits(): boolean {
    if (this.#frames.take() === 0) return this.#socket.readyState === this.#socket.OPEN
    this.#socket.terminate()
    return false
  }

  #onFrame(data: RawData): void {
    const { broadcast, onFault } = this.#context
    const frame = parseFrame(String(data))
    if (frame.t === 'malformed') this.#socket.close(POLICY_VIOLATION, 'frame is malformed')
    else if (frame.t === 'resync') broadcast.restart(this)
    else if (frame.t === 'ack') {
      this.#acknowledged = Math.min(frame.n, this.#sent)
      broadcast.caughtUp(this)
    } else
      this.#answer(frame).catch((cause: unknown) => {
        onFault(`viewer disconnected: ${messageOf(cause)}`)
        this.#socket.close(INTERNAL_ERROR, 'internal error')
      })
  }

  async #answer({ id, command, request }: CallFrame): Promise<void> {
    const { answers, totalRequests } = this.#context
    const isBacklogged = this.#calls >= MAX_CALLS_AT_ONCE || this.#socket.bufferedAmount > MAX_BUFFERED_BYTES
    const waitMs = this.#requests.take() || (isBacklogged ? 1000 : totalRequests.take())
    if (waitMs > 0) return this.#reply(id, encodeRetry('too many requests', waitMs))
    this.#calls++
    this.#reply(id, await answers.reply(command, request, this.#work).finally(() => this.#calls--))
  }

  #reply(id: number, body: Buffer): void {
    if (body.length <= MAX_COPIED_BYTES) return this.#socket.send(Buffer.concat([headerOf(id), body]))
    this.#socket.send(headerOf(id), { fin: false })
    this.#socket.send(body)
  }
}
