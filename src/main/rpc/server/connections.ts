/** The sockets of a node's server: how many, how long half open, and how much may wait for those who do not read. */
import { type Server, type Socket, createServer } from 'node:net'
import { createServer as createTlsServer, type PeerCertificate, type TLSSocket } from 'node:tls'
import {
  HALF_MESSAGE_TIMEOUT_MS,
  MAX_NODE_CONNECTIONS,
  MAX_VALUES_AT_ONCE,
  MAX_VALUES_PER_CONNECTION,
  READ_TIMEOUT_MS
} from '../../../shared/limits'
import { Semaphore } from '../../../shared/util/semaphore'
import { Backpressure } from '../../../shared/util/backpressure'
import { type Named, namedBy, type RingTls } from '../security/ring-tls'

/** What HTTP/2 begins with: the client's preface and an empty SETTINGS frame, in bytes. */
const PREFACE_BYTES = 24 + 9

/** How long strangers are waited for, ms. */
export interface ServerTimeouts {
  /** For a preface or a message to become whole; HALF_MESSAGE_TIMEOUT_MS. */
  halfMessageMs?: number
  /** For a peer to read an answer; READ_TIMEOUT_MS. */
  readMs?: number
}

/** Whom a server with certificates lets in. */
export interface ConnectionGuard {
  readonly tls: RingTls
  /** Told of each connection that was turned away, with the other end's `host:port`. */
  readonly onRefused: (why: string, peer: string) => void
}

/** Turns for large answers, over all servers of this process. */
const everybody = new Semaphore(MAX_VALUES_AT_ONCE)

/** One peer's connection, and the large answers that are on their way to it. */
class Connection {
  /** What its certificate says of the peer; undefined without TLS. */
  readonly named: Named | null | undefined
  readonly certificate: PeerCertificate | undefined
  readonly socket: Socket
  readonly #own = new Semaphore(MAX_VALUES_PER_CONNECTION)
  readonly #unread: Backpressure

  constructor(socket: Socket, readMs: number, certificate: PeerCertificate | undefined) {
    this.socket = socket
    this.certificate = certificate
    this.named = certificate === undefined ? undefined : namedBy(certificate)
    this.#unread = new Backpressure(readMs, () => socket.destroy())
    socket.on('close', () => this.#unread.end())
  }

  /** Resolves when there is room for one more large answer, with what to call when the peer has it. */
  async capacity(): Promise<() => void> {
    const endOwn = await this.#own.take()
    const end = await everybody.take()
    this.#unread.sent()
    let ended = false
    return () => {
      if (ended) return
      ended = true
      end()
      endOwn()
      this.#unread.taken()
    }
  }
}

/** Listens for a server that gets its connections handed in. */
export class Connections {
  readonly port: number
  readonly #server: Server
  readonly #open = new Map<string, Connection>()
  readonly #sockets = new Set<Socket>()
  readonly #waiting: Socket[] = []
  #inject: ((socket: Socket) => void) | null = null

  /**
   * Binds; `port` 0 picks a free one. Rejects with the system's error. `certify` is given the port, and says what the peers
   * are shown and have to show; they come in once it has.
   */
  static async listen(
    host: string,
    port: number,
    patience: ServerTimeouts,
    certify: (port: number) => Promise<ConnectionGuard | null>
  ): Promise<Connections> {
    const server = createServer()
    server.maxConnections = MAX_NODE_CONNECTIONS
    const tooEarly = (socket: Socket): void => void socket.destroy()
    server.on('connection', tooEarly)
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen({ host, port, exclusive: true }, () => {
        server.off('error', reject)
        server.on('error', () => undefined)
        resolve()
      })
    })
    const address = server.address()
    const bound = typeof address === 'object' && address !== null ? address.port : 0
    try {
      const guard = await certify(bound)
      server.off('connection', tooEarly)
      return new Connections(server, bound, patience, guard)
    } catch (cause) {
      server.close()
      throw cause
    }
  }

  private constructor(server: Server, port: number, patience: ServerTimeouts, guard: ConnectionGuard | null) {
    const { halfMessageMs = HALF_MESSAGE_TIMEOUT_MS, readMs = READ_TIMEOUT_MS } = patience
    this.#server = server
    this.port = port
    if (guard === null) server.on('connection', (socket) => this.#take(socket, halfMessageMs, readMs, undefined))
    else this.#takeSecure(guard, halfMessageMs, readMs)
  }

  /** Lets those in who show a certificate of the ring. */
  #takeSecure({ tls, onRefused }: ConnectionGuard, halfMessageMs: number, readMs: number): void {
    const turnAway = (socket: Socket, why: string): void => {
      onRefused(why, `${socket.remoteAddress}:${socket.remotePort}`)
      socket.destroy()
    }
    const options = tls.serve((renewed) => {
      entrance.setSecureContext(renewed)
      for (const { certificate, socket } of this.#open.values()) {
        const why = certificate === undefined ? null : tls.refusal(certificate)
        if (why !== null) turnAway(socket, why)
      }
    })
    const entrance = createTlsServer({ ...options, handshakeTimeout: halfMessageMs }, (socket) => {
      const certificate = socket.getPeerCertificate()
      const why = socket.authorized ? tls.refusal(certificate) : whyNotTaken(socket.authorizationError, certificate)
      if (why === null) this.#take(socket, halfMessageMs, readMs, certificate)
      else turnAway(socket, why)
    })
    entrance.on('tlsClientError', (error: NodeJS.ErrnoException, socket: TLSSocket) => {
      // Peers and probes only look whether anybody listens: whoever hangs up was not turned away.
      if (error.code === 'ECONNRESET') socket.destroy()
      else turnAway(socket, `no TLS: ${reasonOf(error)}`)
    })
    this.#server.on('connection', (socket) => {
      socket.on('error', () => socket.destroy())
      this.#sockets.add(socket)
      socket.on('close', () => this.#sockets.delete(socket))
      entrance.emit('connection', socket)
    })
  }

  #take(socket: Socket, halfMessageMs: number, readMs: number, certificate: PeerCertificate | undefined): void {
    // A listener of our own: a broken socket is nobody's uncaught error.
    socket.on('error', () => socket.destroy())
    this.#sockets.add(socket)
    const name = `${socket.remoteAddress}:${socket.remotePort}`
    this.#open.set(name, new Connection(socket, readMs, certificate))
    const preface = setTimeout(() => {
      if (socket.bytesRead < PREFACE_BYTES) socket.destroy()
    }, halfMessageMs).unref()
    socket.on('close', () => {
      clearTimeout(preface)
      this.#sockets.delete(socket)
      this.#open.delete(name)
    })
    if (this.#inject === null) this.#waiting.push(socket)
    else this.#inject(socket)
  }

  /** Hands connections in from now on, or null keeps them waiting without an answer. */
  handTo(inject: ((socket: Socket) => void) | null): void {
    this.#inject = inject
    if (inject !== null) for (const socket of this.#waiting.splice(0)) if (!socket.destroyed) inject(socket)
  }

  /** The connection of a peer, as gRPC names peers. */
  of(peer: string): Connection | undefined {
    return this.#open.get(peer)
  }

  /** Takes no new connections. */
  shut(): void {
    if (this.#server.listening) this.#server.close()
  }

  /** Ends every connection at once. */
  destroy(): void {
    this.shut()
    for (const socket of this.#sockets) socket.destroy()
  }
}

/** OpenSSL's own words without the places in its source that it adds to them. */
function reasonOf({ message, reason }: Error & { reason?: string }): string {
  return reason ?? message.trim()
}

/** Node's code for what is wrong with somebody's certificate, in words. */
function whyNotTaken(code: unknown, { valid_to: end, serialNumber }: PeerCertificate): string {
  if (code === 'CERT_HAS_EXPIRED') return `certificate expired: ${new Date(end).toISOString()}: ${serialNumber}`
  return code === 'UNABLE_TO_GET_ISSUER_CERT' ? 'certificate is missing' : 'certificate is of another ring'
}
