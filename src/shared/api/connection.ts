/**
 * What both doors have in common on the window's side: how commands and updates travel, and how one subscription of
 * the wire is shared by any number of listeners. The preload and the browser door each bring only their wire.
 */
import type { CommandName, ConnectionStatus, Failure, LabConnection, Reply, Request } from './contract'
import type { Update } from './stream'

/** Updates that main sends ahead of the window's acknowledgements; over that it waits and starts again from a `state`. */
export const MAX_UPDATES_AHEAD = 64

/** What a window tells main beside its commands. `ack` says that the update of that number has been taken in. */
export type FromWindow = { t: 'ack'; n: number } | { t: 'resync' }

/** An update on its way to a window, numbered per connection from 1. */
export interface NumberedUpdate {
  t: 'update'
  n: number
  update: Update
}

/** The frames of the WebSocket door: Electron's IPC pairs a command with its reply by itself. */
export type CallFrame = { t: 'call'; id: number; command: string; request: unknown }
export type ReplyFrame = { t: 'reply'; id: number; reply: Reply }
export type SocketFromWindow = FromWindow | CallFrame
export type SocketToWindow = NumberedUpdate | ReplyFrame

/** A wire as the door drives it. */
export interface Wire {
  readonly kind: LabConnection['kind']
  call(command: CommandName, request: unknown): Promise<Reply>
  /** Sends if the wire is open and forgets it otherwise: on opening, main sends a `state` anyway. */
  send(message: FromWindow): void
}

/** What a wire tells its door. */
export interface WireEvents {
  arrived(message: NumberedUpdate): void
  status(status: ConnectionStatus): void
}

/** A lab that said nothing for so long is asked whether it is there, and is silent when it says nothing for as long again, ms. */
const QUIET_MS = 2000
/** Looks in that time. A machine that was asleep gets an answer before it has looked so often. */
const LOOKS = 4

/** Tells a lab that is quiet from one whose process does not answer, while somebody listens. */
class Heartbeat {
  readonly #ask: () => Promise<Reply>
  readonly #tell: (status: ConnectionStatus) => void
  #timer: ReturnType<typeof setInterval> | undefined
  #looks = 0
  #heardAt = 0

  constructor(ask: () => Promise<Reply>, tell: (status: ConnectionStatus) => void) {
    this.#ask = ask
    this.#tell = tell
  }

  /** A sign of life. */
  onBeat(): void {
    if (this.#looks >= 2 * LOOKS) this.#tell({ state: 'open' })
    this.#looks = 0
    this.#heardAt = Date.now()
  }

  watch(isOpen: () => boolean): void {
    this.#looks = 0
    this.#heardAt = Date.now()
    this.#timer ??= setInterval(() => {
      if (!isOpen()) this.#looks = 0
      else if (++this.#looks === LOOKS) void this.#ask().then(({ ok }) => ok && this.onBeat())
      else if (this.#looks === 2 * LOOKS) this.#tell({ state: 'silent', since: this.#heardAt })
    }, QUIET_MS / LOOKS)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}

type Listener = { onUpdate: (update: Update) => void; onStatus: (status: ConnectionStatus) => void; primed: boolean }

/** Makes the LabConnection of a wire. `connect` is called once, and tells what arrives through the events given to it. */
export function createConnection(connect: (events: WireEvents) => Wire): LabConnection {
  const listeners = new Set<Listener>()
  let status: ConnectionStatus | null = null
  const tell = (next: ConnectionStatus): void => {
    status = next
    for (const listener of listeners) listener.onStatus(next)
  }
  const wire = connect({
    arrived({ n, update }) {
      pulse.onBeat()
      for (const listener of listeners) {
        if (update.kind === 'state') listener.primed = true
        // A late listener gets nothing before the state that its own subscription asked for.
        if (listener.primed) listener.onUpdate(update)
      }
      wire.send({ t: 'ack', n })
    },
    status: tell
  })
  const pulse = new Heartbeat(() => wire.call('lab.alive', {}), tell)
  return {
    kind: wire.kind,
    call: <C extends CommandName>(command: C, request: Request<C>) => wire.call(command, request) as Promise<Reply<C>>,
    subscribe(onUpdate, onStatus) {
      const listener: Listener = { onUpdate, onStatus, primed: false }
      listeners.add(listener)
      pulse.watch(() => status?.state !== 'closed')
      if (status !== null) onStatus(status)
      wire.send({ t: 'resync' })
      return () => {
        listeners.delete(listener)
        if (listeners.size === 0) pulse.stop()
      }
    },
    resync: () => wire.send({ t: 'resync' })
  }
}

/** The WebSocket's subprotocol, which the gateway chooses. */
export const SOCKET_PROTOCOL = 'torus-lab'
/** The header in which the page shows its secret where it can set one. */
export const SECRET_HEADER = 'x-torus-lab-door'
const SECRET_PREFIX = 'secret.'
const FRAGMENT_PREFIX = '#door='

/** The subprotocols that open the door: a page cannot set headers of a WebSocket, but it may name these. */
export function socketProtocols(secret: string): string[] {
  return [SOCKET_PROTOCOL, `${SECRET_PREFIX}${secret}`]
}

/** The secret among offered subprotocols, or null. */
export function secretOf(protocols: string): string | null {
  const offered = protocols.split(',').map((one) => one.trim())
  return offered.find((one) => one.startsWith(SECRET_PREFIX))?.slice(SECRET_PREFIX.length) ?? null
}

/** The part of an address in which the gateway gives the page its secret. */
export function secretFragment(secret: string): string {
  return `${FRAGMENT_PREFIX}${secret}`
}

/** The secret in an address's fragment, or null when that says something else. */
export function secretIn(fragment: string): string | null {
  return fragment.startsWith(FRAGMENT_PREFIX) ? fragment.slice(FRAGMENT_PREFIX.length) : null
}

/** A refused command, as a reply. */
export function refused(code: Failure['code'], message: string): { ok: false; error: Failure } {
  return { ok: false, error: { code, message } }
}

/** Largest frame that the browser's door takes: the largest snapshot text, with room for its escapes. */
export const MAX_FRAME_BYTES = 320 * 1024 * 1024
