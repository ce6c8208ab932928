/** A network in memory, for a browser tab and for virtual time. Its addresses look like loopback addresses. */
import { ChordError, startingError } from '../../chord/errors'
import type { Clock, Handler } from '../../chord/ports'
import { rethrow } from '../../util/guarded'
import type { Timers } from '../../util/timers'
import { status, statusObject } from '../wire/status'
import { flusher } from './flush-soon'
import {
  type AcceptedPipe,
  type AcceptListener,
  type DialListener,
  type LinkAcceptor,
  type ListenOptions,
  MAX_MESSAGE_BYTES,
  type Network,
  type NodeServer,
  type Pipe,
  type PipeEnd,
  type ProbeResult
} from './network'
import { nodeReasonCode } from '../../../shared/model/reasons'

/** Ports are assigned in sequence, so that ids, which are hashes of addresses, are the same in every run. */
const FIRST_PORT = 50_001
const LAST_PORT = 65_535

const endOf = (code: number, details: string): PipeEnd => ({ code, details, isUnsent: false })
const DROPPED = endOf(status.UNAVAILABLE, 'Connection dropped')
const CANCELLED = endOf(status.CANCELLED, 'Cancelled')

export class PipeNetwork implements Network {
  readonly flushSoon: Network['flushSoon']
  readonly #timers: Timers
  readonly #delayMs: (() => number) | undefined
  readonly #servers = new Map<string, PipeServer>()
  #nextPort = FIRST_PORT
  #nonces = 0

  /** `delayMs` returns the one-way delay of a message. Without it, a message arrives in the next tick. */
  constructor(timers: Timers, delayMs?: () => number) {
    this.#timers = timers
    this.#delayMs = delayMs
    this.flushSoon = flusher(timers)
  }

  async listen({ port: wanted, host = '127.0.0.1' }: ListenOptions): Promise<NodeServer> {
    const port = wanted === 0 ? this.#freePort(host) : wanted
    const address = `${host}:${port}`
    if (this.#servers.has(address))
      throw new ChordError('refused', `port in use: ${port}`, { reasonCode: 'port-in-use' })
    const server = new PipeServer(address, port, () => this.#servers.delete(address))
    this.#servers.set(address, server)
    return server
  }

  dial(address: string, listener: DialListener): Pipe {
    const connection = new Connection(listener, this.#direction(), this.#direction())
    connection.connect(address, () => this.#servers.get(address))
    return connection.dialled
  }

  probe(address: string, timeoutMs: number, clock: Clock): Promise<ProbeResult> {
    const [there, back] = [this.#direction(), this.#direction()]
    return new Promise((resolve) => {
      const cancel = clock.deadline(timeoutMs, () => resolve('silent'))
      there(() => {
        const result = this.#servers.has(address) ? 'alive' : 'refused'
        back(() => {
          cancel()
          resolve(result)
        })
      })
    })
  }

  /** A counter is enough, because only the lab's own nodes are on this network. */
  newNonce(): string {
    return String(++this.#nonces)
  }

  #freePort(host: string): number {
    for (;;) {
      const port = this.#nextPort
      this.#nextPort = port === LAST_PORT ? FIRST_PORT : port + 1
      if (!this.#servers.has(`${host}:${port}`)) return port
    }
  }

  #direction(): Direction {
    const timers = this.#timers
    const delayMs = this.#delayMs
    if (delayMs === undefined) return (arrive) => void timers.soon(arrive)
    // Each timer delivers the oldest message, so random delays cannot reorder them.
    const inFlight: (() => void)[] = []
    const deliver = (): void => inFlight.shift()?.()
    return (arrive) => {
      inFlight.push(arrive)
      timers.deadline(delayMs(), deliver)
    }
  }
}

/** One direction of a connection: runs `arrive` later, in the order of the calls. */
type Direction = (arrive: () => void) => void

class PipeServer implements NodeServer {
  readonly address: string
  readonly port: number
  readonly credentials = undefined
  onRefused: NodeServer['onRefused'] = () => undefined
  onError = rethrow
  readonly connections = new Set<Connection>()
  #unbind: (() => void) | null
  #links: LinkAcceptor | null = null
  /** The connections that arrived during a hang; null if the server is not hung. */
  #held: Connection[] | null = null

  constructor(address: string, port: number, unbind: () => void) {
    this.address = address
    this.port = port
    this.#unbind = unbind
  }

  set hung(hung: boolean) {
    const held = this.#held ?? []
    this.#held = hung ? held : null
    if (!hung) for (const connection of held) if (this.connections.has(connection)) this.admit(connection)
  }

  serve(handler: Handler, links: LinkAcceptor): void {
    this.#links = links
    links.serve(handler)
  }

  admit(connection: Connection): void {
    this.connections.add(connection)
    if (this.#held !== null) this.#held.push(connection)
    else if (this.#links !== null) this.#links.accept(connection.accepted)
    else connection.accepted.abort(startingError(this.address))
  }

  crash(): void {
    // Unbind only once: another server may have the port by now.
    this.#unbind?.()
    this.#unbind = null
    for (const connection of this.connections) connection.drop(DROPPED)
  }

  /** There is nothing to wait for: written messages are already in flight. */
  async close(): Promise<void> {
    this.crash()
  }
}

/** Both ends of a pipe. */
class Connection {
  readonly #forward: Direction
  readonly #back: Direction
  /** Null once that end has closed. */
  #dialler: DialListener | null
  #acceptor: AcceptListener | null = null
  /** Set while the accepting end is open. */
  #server: PipeServer | null = null
  /** What has arrived before the server accepted the connection. */
  readonly #unread: ((listener: AcceptListener) => void)[] = []

  readonly dialled: Pipe = {
    write: (message) => {
      if (message.length > MAX_MESSAGE_BYTES) this.#forward(() => this.drop(tooLarge(message)))
      else if (this.#dialler !== null) this.#toAcceptor((listener) => listener.message(message))
      return true
    },
    end: () => this.#toAcceptor((listener) => listener.finished()),
    abort: () => {
      this.#dialler = null
      this.#forward(() => {
        if (this.#closeAcceptor()) this.#acceptor?.closed(CANCELLED)
      })
    }
  }

  readonly accepted: AcceptedPipe = {
    named: undefined,
    write: (message) => {
      if (message.length > MAX_MESSAGE_BYTES) this.drop(tooLarge(message))
      else if (this.#server !== null) this.#back(() => this.#dialler?.message(message))
      return true
    },
    end: () => this.drop(endOf(status.OK, '')),
    abort: (error) => {
      const { code, details, reasonCode } = statusObject(error)
      this.drop({ ...endOf(code, details), reasonCode: nodeReasonCode(reasonCode) })
    },
    listen: (listener) => {
      this.#acceptor = listener
      if (this.#unread.length > 0) this.#forward(() => this.#read())
    }
  }

  constructor(dialler: DialListener, forward: Direction, back: Direction) {
    this.#dialler = dialler
    this.#forward = forward
    this.#back = back
  }

  connect(address: string, find: () => PipeServer | undefined): void {
    this.#forward(() => {
      this.#server = find() ?? null
      if (this.#server !== null) return this.#server.admit(this)
      const details = `no connection: nothing listens at ${address}`
      this.#closeDialler({ code: status.UNAVAILABLE, details, isUnsent: true })
    })
  }

  /** Closes the accepting end. The dialler gets `end` after the messages in flight. */
  drop(end: PipeEnd): void {
    if (!this.#closeAcceptor()) return
    this.#closeDialler(end)
    const acceptor = this.#acceptor
    if (acceptor !== null) this.#forward(() => acceptor.closed(CANCELLED))
  }

  /** Returns whether the accepting end was open. */
  #closeAcceptor(): boolean {
    const wasOpen = this.#server?.connections.delete(this) === true
    this.#server = null
    return wasOpen
  }

  #closeDialler(end: PipeEnd): void {
    this.#back(() => {
      const dialler = this.#dialler
      this.#dialler = null
      dialler?.closed(end)
    })
  }

  #toAcceptor(event: (listener: AcceptListener) => void): void {
    this.#forward(() => {
      this.#unread.push(event)
      this.#read()
    })
  }

  #read(): void {
    while (this.#acceptor !== null && this.#server !== null && this.#unread.length > 0)
      this.#unread.shift()?.(this.#acceptor)
  }
}

const tooLarge = ({ length }: Buffer): PipeEnd =>
  endOf(status.RESOURCE_EXHAUSTED, `message larger than ${MAX_MESSAGE_BYTES} bytes: ${length}`)
