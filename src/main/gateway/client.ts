import type { RawData, WebSocket } from 'ws'
import { MAX_CALLS_PER_WINDOW, MAX_SOCKET_BUFFER_BYTES, READ_TIMEOUT_MS } from '../../shared/ring/limits'
import { commandsWhere } from '../../shared/api/commands'
import type { Reply } from '../../shared/api/contract'
import type { CallFrame, SocketToWindow } from '../../shared/api/connection'
import { jsonParts } from '../../shared/formats/json-parts'
import { Semaphore } from '../../shared/util/semaphore'
import { Backpressure } from '../../shared/util/backpressure'
import { messageOf } from '../../shared/util/errors'
import { dispatch } from '../api/dispatch'
import { Subscription } from '../api/subscription'
import type { LabApi } from '../api/lab-api'
import { parseFrame } from '../api/messages'
import { Pacer } from '../util/pace'

const LARGE = commandsWhere(({ reply }) => reply === 'large')
const SLOW = commandsWhere(({ reply }) => reply === 'slow')

/** A get has a large reply too, but waits for the ring, which may be slowed or paused. It takes the permits afterwards. */
const GETS_AT_ONCE = 4

/** Longer replies are split into frames of about this size. */
const FRAME_CHARS = 1024 * 1024

/** WebSocket close codes that we send. */
const UNSUPPORTED_DATA = 1003
const POLICY_VIOLATION = 1008
const INTERNAL_ERROR = 1011

/** State that all windows of a gateway share. */
export interface ClientContext {
  lab: LabApi
  /** Limits concurrent large replies across all windows. */
  largeReplies: Semaphore
  /** Called on an internal error, after which the window is disconnected. */
  onFault(fault: string): void
  /** How long a window may go without reading; READ_TIMEOUT_MS by default. */
  readTimeoutMs?: number
}

/** Serves the lab over one open WebSocket until it closes. */
export function serveClient(socket: WebSocket, context: ClientContext): void {
  new Client(socket, context).start()
}

/** Serves one window's updates and commands with bounded memory. */
class Client {
  readonly #socket: WebSocket
  readonly #context: ClientContext
  readonly #subscription: Subscription
  /** Allows this window one large reply at a time. */
  readonly #largeReply = new Semaphore(1)
  readonly #gets = new Semaphore(GETS_AT_ONCE)
  readonly #drainWaiters: (() => void)[] = []
  #calls = 0
  /** A fragmented message is being sent, and no other may be interleaved with it. */
  #isFragmenting = false
  /** Disconnects a window that stops reading. */
  readonly #backpressure: Backpressure

  constructor(socket: WebSocket, context: ClientContext) {
    this.#socket = socket
    this.#context = context
    this.#backpressure = new Backpressure(context.readTimeoutMs ?? READ_TIMEOUT_MS, () => socket.terminate())
    this.#subscription = new Subscription(context.lab, {
      send: (message) => void this.#send(message),
      isCongested: () => this.#isFull
    })
  }

  start(): void {
    const socket = this.#socket
    const subscription = this.#subscription
    socket.on('message', (data, isBinary) => {
      this.#onFrame(data, isBinary).catch((cause: unknown) => {
        this.#context.onFault(`window disconnected: ${messageOf(cause)}`)
        socket.close(INTERNAL_ERROR, 'internal error')
      })
    })
    socket.on('close', () => {
      this.#backpressure.end()
      subscription.stop()
      this.#notifyDrained()
    })
    // Without a listener the error would end the process. The close event follows.
    socket.on('error', () => subscription.stop())
    subscription.restart()
  }

  get #isFull(): boolean {
    return this.#isFragmenting || this.#socket.bufferedAmount > MAX_SOCKET_BUFFER_BYTES
  }

  get #isOpen(): boolean {
    return this.#socket.readyState === this.#socket.OPEN
  }

  async #onFrame(data: RawData, isBinary: boolean): Promise<void> {
    const socket = this.#socket
    const subscription = this.#subscription
    if (isBinary) return socket.close(UNSUPPORTED_DATA, 'frame is not text')
    const frame = parseFrame(String(data))
    if (frame.t === 'malformed') socket.close(POLICY_VIOLATION, closeReason(frame.reason))
    else if (frame.t === 'ack') subscription.acknowledge(frame.n)
    else if (frame.t === 'resync') subscription.restart()
    else if (this.#calls >= MAX_CALLS_PER_WINDOW)
      socket.close(POLICY_VIOLATION, `too many commands at once: ${this.#calls + 1}`)
    else {
      this.#calls++
      try {
        // An export that waited with its permits would hold up the window's tables.
        if (frame.command === 'snapshot.export') await this.#context.lab.refilled?.()
        if (frame.command === 'key.get') await this.#replyToGet(frame)
        else if (LARGE.has(frame.command)) await this.#replyLarge(frame.id, () => this.#dispatch(frame))
        else await this.#reply(frame)
      } finally {
        this.#calls--
      }
    }
  }

  /** If the window is not reading, the reply waits until the socket drains. */
  async #reply({ id, command, request }: CallFrame): Promise<void> {
    const reply = await dispatch(this.#context.lab, command, request)
    while (this.#isFull && this.#isOpen) await this.#drained()
    void (SLOW.has(command) ? this.#sendLong({ t: 'reply', id, reply }) : this.#send({ t: 'reply', id, reply }))
  }

  #dispatch({ command, request }: CallFrame): Promise<Reply> {
    return dispatch(this.#context.lab, command, request)
  }

  async #replyToGet(frame: CallFrame): Promise<void> {
    const release = await this.#gets.take()
    try {
      if (!this.#isOpen) return
      const reply = await this.#dispatch(frame)
      await this.#replyLarge(frame.id, () => reply)
    } finally {
      release()
    }
  }

  /** Holds the permits until the reply is sent, so that large replies pile up neither per window nor overall. */
  async #replyLarge(id: number, run: () => Promise<Reply> | Reply): Promise<void> {
    const releaseWindow = await this.#largeReply.take()
    const releaseShared = this.#isOpen ? await this.#context.largeReplies.take() : () => {}
    try {
      if (this.#isOpen) await this.#sendLong({ t: 'reply', id, reply: await run() })
    } finally {
      releaseShared()
      releaseWindow()
    }
  }

  /** Resolves when the frame has left this process, or never will. */
  #send(frame: SocketToWindow): Promise<void> {
    return this.#write(JSON.stringify(frame), true)
  }

  /** Sends a frame of up to 100 MB, yielding to the event loop and writing no faster than the window reads. */
  async #sendLong(frame: SocketToWindow): Promise<void> {
    const pace = new Pacer()
    let text = ''
    let hasBegun = false
    for (const part of jsonParts(frame)) {
      text += part
      await pace.rest()
      if (!this.#isOpen) return
      if (text.length < FRAME_CHARS) continue
      while (!hasBegun && this.#isFull && this.#isOpen) await this.#drained()
      hasBegun = this.#isFragmenting = true
      await this.#write(text, false)
      text = ''
    }
    while (!hasBegun && this.#isFragmenting && this.#isOpen) await this.#drained()
    const last = this.#write(text, true)
    if (hasBegun) this.#isFragmenting = false
    await last
  }

  #write(text: string, fin: boolean): Promise<void> {
    if (!this.#isOpen) return Promise.resolve()
    // A socket would keep a string beside its encoded copy, and count only its characters.
    const bytes = Buffer.from(text)
    return new Promise((resolve) => {
      this.#backpressure.sent()
      this.#socket.send(bytes, { fin, binary: false }, () => {
        this.#backpressure.taken()
        this.#subscription.drained()
        this.#notifyDrained()
        resolve()
      })
    })
  }

  #drained(): Promise<void> {
    return new Promise((resolve) => this.#drainWaiters.push(resolve))
  }

  #notifyDrained(): void {
    if (!this.#isFull || !this.#isOpen) for (const resolve of this.#drainWaiters.splice(0)) resolve()
  }
}

/** A close frame carries at most 123 bytes of reason. */
function closeReason(text: string): string {
  return Buffer.from(text).subarray(0, 120).toString().replaceAll('�', '')
}
