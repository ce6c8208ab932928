/**
 * The window's side of the connection, shared by Electron IPC and the WebSocket: the message types, and one
 * subscription multiplexed to any number of listeners. The preload and the browser build each supply only a `Wire`.
 */
import type { CommandName, ConnectionStatus, Failure, LabConnection, Reply, Request } from './contract'
import type { Update } from '../model/schemas/stream'

/** The limit on unacknowledged updates. Beyond it the main process waits, then restarts from a `state`. */
export const MAX_UPDATES_AHEAD = 64

/** The window's messages other than commands. `ack` confirms that update `n` has been processed. */
export type FromWindow = { t: 'ack'; n: number } | { t: 'resync' }

/** An update for a window, numbered per connection from 1. */
export interface NumberedUpdate {
  t: 'update'
  n: number
  update: Update
}

/** WebSocket frames. Electron IPC needs none, because it pairs a command with its reply itself. */
export type CallFrame = { t: 'call'; id: number; command: string; request: unknown }
export type ReplyFrame = { t: 'reply'; id: number; reply: Reply }
export type SocketFromWindow = FromWindow | CallFrame
export type SocketToWindow = NumberedUpdate | ReplyFrame

/** The transport under a connection. */
export interface Wire {
  readonly kind: LabConnection['kind']
  call(command: CommandName, request: unknown): Promise<Reply>
  /** Dropped if the wire is closed, because the main process sends a `state` on reopening anyway. */
  send(message: FromWindow): void
}

/** Callbacks from a wire to its connection. */
export interface WireEvents {
  arrived(message: NumberedUpdate): void
  status(status: ConnectionStatus): void
}

/** After this much quiet the lab is pinged; after twice as much it is reported as silent. */
const QUIET_MS = 2000
/** Ticks per `QUIET_MS`. Counting ticks instead of time gives the lab a chance to reply after the computer sleeps. */
const TICKS = 4

/** Distinguishes an idle lab from an unresponsive one. Runs only while there are listeners. */
class Heartbeat {
  readonly #ping: () => Promise<Reply>
  readonly #onStatus: (status: ConnectionStatus) => void
  #timer: ReturnType<typeof setInterval> | undefined
  #ticks = 0
  #lastBeatAt = 0

  constructor(ping: () => Promise<Reply>, onStatus: (status: ConnectionStatus) => void) {
    this.#ping = ping
    this.#onStatus = onStatus
  }

  /** Records that the lab is alive. */
  onBeat(): void {
    if (this.#ticks >= 2 * TICKS) this.#onStatus({ state: 'open' })
    this.#ticks = 0
    this.#lastBeatAt = Date.now()
  }

  watch(isOpen: () => boolean): void {
    this.#ticks = 0
    this.#lastBeatAt = Date.now()
    this.#timer ??= setInterval(() => {
      if (!isOpen()) this.#ticks = 0
      else if (++this.#ticks === TICKS) void this.#ping().then(({ ok }) => ok && this.onBeat())
      else if (this.#ticks === 2 * TICKS) this.#onStatus({ state: 'silent', since: this.#lastBeatAt })
    }, QUIET_MS / TICKS)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}

type Listener = { onUpdate: (update: Update) => void; onStatus: (status: ConnectionStatus) => void; primed: boolean }

/** Builds a LabConnection on a wire. `connect` is called once, with the callbacks for whatever arrives. */
export function createConnection(connect: (events: WireEvents) => Wire): LabConnection {
  const listeners = new Set<Listener>()
  let status: ConnectionStatus | null = null
  const setStatus = (next: ConnectionStatus): void => {
    status = next
    for (const listener of listeners) listener.onStatus(next)
  }
  const wire = connect({
    arrived({ n, update }) {
      heartbeat.onBeat()
      for (const listener of listeners) {
        if (update.kind === 'state') listener.primed = true
        // A late listener gets nothing until the state that its own subscription requested.
        if (listener.primed) listener.onUpdate(update)
      }
      wire.send({ t: 'ack', n })
    },
    status: setStatus
  })
  const heartbeat = new Heartbeat(() => wire.call('lab.alive', {}), setStatus)
  return {
    kind: wire.kind,
    call: <C extends CommandName>(command: C, request: Request<C>) => wire.call(command, request) as Promise<Reply<C>>,
    subscribe(onUpdate, onStatus) {
      const listener: Listener = { onUpdate, onStatus, primed: false }
      listeners.add(listener)
      heartbeat.watch(() => status?.state !== 'closed')
      if (status !== null) onStatus(status)
      wire.send({ t: 'resync' })
      return () => {
        listeners.delete(listener)
        if (listeners.size === 0) heartbeat.stop()
      }
    },
    resync: () => wire.send({ t: 'resync' })
  }
}

/** The WebSocket subprotocol that the gateway selects. */
export const SOCKET_PROTOCOL = 'torus-lab'
/** The header that carries the page's secret in HTTP requests. */
export const SECRET_HEADER = 'x-torus-lab-door'
const SECRET_PREFIX = 'secret.'
const FRAGMENT_PREFIX = '#door='

/** The subprotocols to offer. They carry the secret, because a page cannot set WebSocket headers. */
export function socketProtocols(secret: string): string[] {
  return [SOCKET_PROTOCOL, `${SECRET_PREFIX}${secret}`]
}

/** The secret among offered subprotocols, or null. */
export function secretOf(protocols: string): string | null {
  const offered = protocols.split(',').map((one) => one.trim())
  return offered.find((one) => one.startsWith(SECRET_PREFIX))?.slice(SECRET_PREFIX.length) ?? null
}

/** The URL fragment in which the gateway passes the secret to the page. */
export function secretFragment(secret: string): string {
  return `${FRAGMENT_PREFIX}${secret}`
}

/** The secret in a URL fragment, or null if it has none. */
export function secretIn(fragment: string): string | null {
  return fragment.startsWith(FRAGMENT_PREFIX) ? fragment.slice(FRAGMENT_PREFIX.length) : null
}

/** The reply for a failed command. */
export function refused(code: Failure['code'], message: string): { ok: false; error: Failure } {
  return { ok: false, error: { code, message } }
}

/** The largest WebSocket frame that the gateway accepts: the largest snapshot text plus its escapes. */
export const MAX_FRAME_BYTES = 320 * 1024 * 1024
