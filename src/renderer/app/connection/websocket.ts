import type { LabConnection, Reply } from '../../../shared/api/contract'
import {
  SECRET_HEADER,
  MAX_FRAME_BYTES,
  type SocketFromWindow,
  type SocketToWindow,
  type WireEvents,
  createConnection,
  socketProtocols,
  refused
} from '../../../shared/api/connection'
import { pageSecret } from './secret'

const FIRST_RETRY_MS = 250
const SLOWEST_RETRY_MS = 4000

/** The WebSocket connection's dependencies, which tests replace. */
export interface SocketConnectionOptions {
  /** Opens a WebSocket to the lab. */
  connect(): WebSocket
  /** Checks the page's session: `gone` if it has ended for good, `away` if the lab does not answer. */
  checkSession(): Promise<'valid' | 'gone' | 'away'>
}

/** The options for the current page: a session cookie, and a secret that only this origin can read. */
function pageOptions(): SocketConnectionOptions {
  const secret = pageSecret()
  return {
    connect: () => new WebSocket(`ws://${location.host}/door`, socketProtocols(secret)),
    checkSession: async () => {
      try {
        const response = await fetch('/session', { cache: 'no-store', headers: { [SECRET_HEADER]: secret } })
        return response.status === 401 ? 'gone' : 'valid'
      } catch {
        return 'away'
      }
    }
  }
}

/** A WebSocket connection to the lab that reconnects automatically. */
export function socketConnection(options: SocketConnectionOptions = pageOptions()): LabConnection & { close(): void } {
  let close = () => {}
  const connection = createConnection((events) => {
    const socket = new ReconnectingSocket(options, events)
    close = () => socket.close()
    return {
      kind: 'browser',
      call: (command, request) => socket.call(command, request),
      send: (message) => socket.send(message)
    }
  })
  return { ...connection, close: () => close() }
}

class ReconnectingSocket {
  readonly #options: SocketConnectionOptions
  readonly #events: WireEvents
  readonly #pending = new Map<number, { command: string; resolve: (reply: Reply) => void }>()
  #socket: WebSocket | null = null
  #timer: ReturnType<typeof setTimeout> | undefined
  #retryMs = FIRST_RETRY_MS
  #lastCall = 0
  #isClosed = false
  /** Whether the socket is waiting to reconnect, on a timer or on request. */
  #isWaiting = false
  /** Resolves when the first attempt to connect has succeeded or failed; null afterwards. */
  #firstAttempt: Promise<void> | null

  constructor(options: SocketConnectionOptions, events: WireEvents) {
    this.#options = options
    this.#events = events
    const socket = this.#open()
    this.#firstAttempt = new Promise((resolve) => {
      const end = (): void => {
        this.#firstAttempt = null
        resolve()
      }
      for (const type of ['open', 'close'] as const) socket.addEventListener(type, end)
    })
  }

  send(frame: SocketFromWindow): void {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(frame))
    else if (this.#socket === null && this.#isWaiting && frame.t === 'resync') this.#open()
  }

  call(command: string, request: unknown): Promise<Reply> {
    // Panels that are open when the page loads ask at once, and only once.
    if (this.#firstAttempt !== null) return this.#firstAttempt.then(() => this.call(command, request))
    if (this.#socket?.readyState !== WebSocket.OPEN)
      return Promise.resolve(refused('unavailable', `no connection to the lab: ${command} was not sent`))
    const id = ++this.#lastCall
    const text = JSON.stringify({ t: 'call', id, command, request } satisfies SocketFromWindow)
    // Counting bytes costs a copy; a UTF-16 unit makes at most three.
    if (text.length * 3 > MAX_FRAME_BYTES && new TextEncoder().encode(text).length > MAX_FRAME_BYTES)
      return Promise.resolve(refused('invalid', `${command} is larger than ${MAX_FRAME_BYTES} bytes: ${text.length}`))
    this.#socket.send(text)
    return new Promise((resolve) => this.#pending.set(id, { command, resolve }))
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    this.#socket?.close()
  }

  #open(): WebSocket {
    clearTimeout(this.#timer)
    this.#isWaiting = false
    const socket = this.#options.connect()
    this.#socket = socket
    socket.addEventListener('open', () => {
      this.#retryMs = FIRST_RETRY_MS
      this.#events.status({ state: 'open' })
    })
    socket.addEventListener('message', ({ data }) => this.#take(JSON.parse(String(data)) as SocketToWindow))
    // A close event follows and is handled below.
    socket.addEventListener('error', () => {})
    socket.addEventListener('close', ({ reason }) => void this.#lost(reason))
    return socket
  }

  #take(frame: SocketToWindow): void {
    if (frame.t === 'update') return this.#events.arrived(frame)
    this.#pending.get(frame.id)?.resolve(frame.reply)
    this.#pending.delete(frame.id)
  }

  async #lost(reason: string): Promise<void> {
    this.#socket = null
    for (const { command, resolve } of this.#pending.values())
      resolve(refused('unavailable', `connection to the lab lost: ${command} may or may not have run`))
    this.#pending.clear()
    const because = reason || 'connection to the lab lost'
    if (this.#isClosed) return this.#events.status({ state: 'closed', reason: 'closed by this page', final: true })
    this.#events.status({ state: 'closed', reason: `${because}; trying again`, final: false })
    const session = await this.#options.checkSession()
    if (this.#isClosed) return
    this.#isWaiting = true
    if (session === 'gone') {
      const message = 'this page’s lab has stopped: open the new link shown in the terminal'
      this.#events.status({ state: 'closed', reason: message, final: true })
      return
    }
    this.#timer = setTimeout(() => this.#open(), this.#retryMs)
    this.#retryMs = Math.min(this.#retryMs * 2, SLOWEST_RETRY_MS)
  }
}
