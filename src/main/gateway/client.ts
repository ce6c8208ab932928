import type { RawData, WebSocket } from 'ws'
import { MAX_CALLS_PER_WINDOW, MAX_SOCKET_BUFFER_BYTES, READ_TIMEOUT_MS } from '../../shared/limits'
import type { CommandName } from '../../shared/api/contract'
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

/** Commands whose reply may be large: a page of keys or events, a value, the whole ring. */
const LARGE: ReadonlySet<string> = new Set<CommandName>([
  'snapshot.export',
  'snapshot.read',
  'key.list',
  'key.get',
  'events.page',
  'lab.state',
  'node.detail'
])

/** Those that take a while to work out keep no turn meanwhile. */
const LONG: ReadonlySet<string> = new Set<CommandName>([
  'record.export',
  'record.open',
  'record.moment',
  'record.batches'
])

/** A longer reply travels in several frames of about this size, in characters. */
const FRAME_CHARS = 1024 * 1024

/** WebSocket close codes that we send. */
const UNSUPPORTED_DATA = 1003
const POLICY_VIOLATION = 1008
const INTERNAL_ERROR = 1011

/** What a window's connection shares with the others of its gateway. */
export interface ClientContext {
  lab: LabApi
  /** Turns for large replies, over all windows. */
  turns: Semaphore
  /** Told what should not have happened; the window is let go of. */
  onFault(fault: string): void
  /** How long a window may leave unread what was sent; READ_TIMEOUT_MS. */
  readTimeoutMs?: number
}

/** Serves the lab over one open WebSocket until it closes. */
export function serveClient(socket: WebSocket, context: ClientContext): void {
  new Client(socket, context).start()
}

/** One window: its updates, its commands, and never more for it in memory than the limits say. */
class Client {
  readonly #socket: WebSocket
  readonly #context: ClientContext
  readonly #feed: Subscription
  /** This window's turn for a large reply. */
  readonly #ownTurn = new Semaphore(1)
  readonly #waitingForRoom: (() => void)[] = []
  #calls = 0
  /** A message in several frames is on its way: no other may come between them. */
  #isInside = false
  /** A window that has read nothing for so long is let go of. */
  readonly #unread: Backpressure

  constructor(socket: WebSocket, context: ClientContext) {
    this.#socket = socket
    this.#context = context
    this.#unread = new Backpressure(context.readTimeoutMs ?? READ_TIMEOUT_MS, () => socket.terminate())
    this.#feed = new Subscription(context.lab, {
      send: (message) => void this.#send(message),
      isCongested: () => this.#isFull
    })
  }

  start(): void {
    const socket = this.#socket
    const feed = this.#feed
    socket.on('message', (data, isBinary) => {
      this.#take(data, isBinary).catch((cause: unknown) => {
        this.#context.onFault(`window let go: ${messageOf(cause)}`)
        socket.close(INTERNAL_ERROR, 'internal error')
      })
    })
    socket.on('close', () => {
      this.#unread.end()
      feed.stop()
      this.#makeRoom()
    })
    // The close event follows; without a listener the error would end the process.
    socket.on('error', () => feed.stop())
    feed.restart()
  }

  get #isFull(): boolean {
    return this.#isInside || this.#socket.bufferedAmount > MAX_SOCKET_BUFFER_BYTES
  }

  get #isOpen(): boolean {
    return this.#socket.readyState === this.#socket.OPEN
  }

  async #take(data: RawData, isBinary: boolean): Promise<void> {
    const socket = this.#socket
    const feed = this.#feed
    if (isBinary) return socket.close(UNSUPPORTED_DATA, 'frame is not text')
    const frame = parseFrame(String(data))
    if (frame.t === 'malformed') socket.close(POLICY_VIOLATION, closeReason(frame.reason))
    else if (frame.t === 'ack') feed.acknowledge(frame.n)
    else if (frame.t === 'resync') feed.restart()
    else if (this.#calls >= MAX_CALLS_PER_WINDOW)
      socket.close(POLICY_VIOLATION, `too many commands at once: ${this.#calls + 1}`)
    else {
      this.#calls++
      try {
        await (LARGE.has(frame.command) ? this.#answerLarge(frame) : this.#answer(frame))
      } finally {
        this.#calls--
      }
    }
  }

  /** A window that does not read gets no further answers: the next one waits for room. */
  async #answer({ id, command, request }: CallFrame): Promise<void> {
    const reply = await dispatch(this.#context.lab, command, request)
    while (this.#isFull && this.#isOpen) await this.#room()
    void (LONG.has(command) ? this.#sendLong({ t: 'reply', id, reply }) : this.#send({ t: 'reply', id, reply }))
  }

  /** The turn ends when the window has the reply: large ones do not pile up, here or in all. */
  async #answerLarge({ id, command, request }: CallFrame): Promise<void> {
    const endOwn = await this.#ownTurn.take()
    const end = this.#isOpen ? await this.#context.turns.take() : () => {}
    try {
      if (this.#isOpen)
        await this.#sendLong({ t: 'reply', id, reply: await dispatch(this.#context.lab, command, request) })
    } finally {
      end()
      endOwn()
    }
  }

  /** Resolves when what was sent has left this process, or never will. */
  #send(frame: SocketToWindow): Promise<void> {
    return this.#write(JSON.stringify(frame), true)
  }

  /** The same for what may be a hundred megabytes: the lab has its turns while it is written, and no more of it waits than is read. */
  async #sendLong(frame: SocketToWindow): Promise<void> {
    const pace = new Pacer()
    let text = ''
    let hasBegun = false
    for (const part of jsonParts(frame)) {
      text += part
      await pace.rest()
      if (!this.#isOpen) return
      if (text.length < FRAME_CHARS) continue
      while (!hasBegun && this.#isFull && this.#isOpen) await this.#room()
      hasBegun = this.#isInside = true
      await this.#write(text, false)
      text = ''
    }
    while (!hasBegun && this.#isInside && this.#isOpen) await this.#room()
    const last = this.#write(text, true)
    if (hasBegun) this.#isInside = false
    await last
  }

  #write(text: string, fin: boolean): Promise<void> {
    if (!this.#isOpen) return Promise.resolve()
    return new Promise((resolve) => {
      this.#unread.sent()
      this.#socket.send(text, { fin }, () => {
        this.#unread.taken()
        this.#feed.drained()
        this.#makeRoom()
        resolve()
      })
    })
  }

  #room(): Promise<void> {
    return new Promise((resolve) => this.#waitingForRoom.push(resolve))
  }

  #makeRoom(): void {
    if (!this.#isFull || !this.#isOpen) for (const resolve of this.#waitingForRoom.splice(0)) resolve()
  }
}

/** A close frame carries at most 123 bytes of reason. */
function closeReason(text: string): string {
  return Buffer.from(text).subarray(0, 120).toString().replaceAll('�', '')
}
