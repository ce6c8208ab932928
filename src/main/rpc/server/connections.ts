/** The sockets of a node's server: limits on their number, on half-open time, and on unread replies. */
import { type Server, type Socket, createServer } from 'node:net'
import { createServer as createTlsServer, type PeerCertificate, type TLSSocket } from 'node:tls'
import {
  HALF_MESSAGE_TIMEOUT_MS,
  MAX_NODE_CONNECTIONS,
  MAX_VALUES_AT_ONCE,
  MAX_VALUES_PER_CONNECTION,
  READ_TIMEOUT_MS
} from '../../../shared/ring/limits'
import { Semaphore } from '../../../shared/util/semaphore'
import { Backpressure } from '../../../shared/util/backpressure'
import type { AccountCheck } from '../security/account-check'
import { type Named, namedBy, type RingTls, serialOf } from '../security/ring-tls'

/** The size of the HTTP/2 client preface plus an empty SETTINGS frame. */
const PREFACE_BYTES = 24 + 9

/** How long the server waits for slow callers. */
export interface ServerTimeouts {
  /** For a complete preface or message. Default: HALF_MESSAGE_TIMEOUT_MS. */
  halfMessageMs?: number
  /** For a peer to read a reply. Default: READ_TIMEOUT_MS. */
  readMs?: number
}

/** Decides which connections a TLS server accepts. */
export interface ConnectionGuard {
  readonly tls: RingTls
  /** Called for each refused connection, with the peer's `host:port`. */
  readonly onRefused: (why: string, peer: string) => void
}

/** Limits the large replies in flight over all servers of this process. */
const processSlots = new Semaphore(MAX_VALUES_AT_ONCE)

/** One peer's connection and the large replies in flight on it. */
class Connection {
  /** The identity in the peer's certificate; undefined without TLS. */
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

  /** Waits for a slot for one more large reply. Call the returned function when the peer has read it. */
  async capacity(): Promise<() => void> {
    const endOwn = await this.#own.take()
    const end = await processSlots.take()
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

/** Listens on behalf of a gRPC server and injects the connections into it. */
export class Connections {
  readonly port: number
  readonly #server: Server
  readonly #open = new Map<string, Connection>()
  readonly #sockets = new Set<Socket>()
  readonly #waiting: Socket[] = []
  readonly #unchecked = new WeakSet<Socket>()
  /** Decides which connections are served. Default: all. */
  checkAccount: AccountCheck = (_socket, accept) => accept()
  #inject: ((socket: Socket) => void) | null = null

  /**
   * Binds `port` (0 picks a free one), or rejects with the system error. `certify` receives the bound port and returns
   * the TLS guard, if any. Connections are accepted only after that.
   */
  static async listen(
    host: string,
    port: number,
    timeouts: ServerTimeouts,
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
      return new Connections(server, bound, timeouts, guard)
    } catch (cause) {
      server.close()
      throw cause
    }
  }

  private constructor(server: Server, port: number, timeouts: ServerTimeouts, guard: ConnectionGuard | null) {
    const { halfMessageMs = HALF_MESSAGE_TIMEOUT_MS, readMs = READ_TIMEOUT_MS } = timeouts
    this.#server = server
    this.port = port
    if (guard === null) server.on('connection', (socket) => this.#take(socket, halfMessageMs, readMs, undefined))
    else this.#takeSecure(guard, halfMessageMs, readMs)
  }

  /** Accepts only peers with a certificate of this ring. */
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
      // Probes disconnect as soon as they find a listener, which is not a refusal.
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
    // Without this listener, a socket error would be an uncaught exception.
    socket.on('error', () => socket.destroy())
    this.#sockets.add(socket)
    const name = `${socket.remoteAddress}:${socket.remotePort}`
    this.#open.set(name, new Connection(socket, readMs, certificate))
    const checkPreface = (): void => {
      if (socket.bytesRead < PREFACE_BYTES) socket.destroy()
    }
    // Check after the next poll: if this process was stalled, the preface may be waiting in the socket.
    const preface = setTimeout(() => setImmediate(checkPreface), halfMessageMs).unref()
    socket.on('close', () => {
      clearTimeout(preface)
      this.#sockets.delete(socket)
      this.#open.delete(name)
    })
    this.#unchecked.add(socket)
    this.checkAccount(socket, () => {
      this.#unchecked.delete(socket)
      // The check needs the listening socket, and gRPC may have shut down in the meantime.
      if (!this.#server.listening) socket.destroy()
      else if (this.#inject === null) this.#waiting.push(socket)
      else this.#inject(socket)
    })
  }

  /** Passes connections to `inject`. With null, new connections wait unanswered. */
  handTo(inject: ((socket: Socket) => void) | null): void {
    this.#inject = inject
    if (inject !== null) for (const socket of this.#waiting.splice(0)) if (!socket.destroyed) inject(socket)
  }

  /** Finds a connection by gRPC's peer string. */
  of(peer: string): Connection | undefined {
    return this.#open.get(peer)
  }

  /** Stops accepting connections. */
  shut(): void {
    if (this.#server.listening) this.#server.close()
  }

  /** Resolves when the connections that gRPC serves now have closed. */
  async closed(): Promise<void> {
    const served = [...this.#open.values()].filter(
      ({ socket }) => !this.#unchecked.has(socket) && !this.#waiting.includes(socket)
    )
    await Promise.all(served.map(({ socket }) => new Promise((resolve) => socket.once('close', resolve))))
  }

  /** Destroys every connection. */
  destroy(): void {
    this.shut()
    for (const socket of this.#sockets) socket.destroy()
  }
}

/** OpenSSL's reason, without the source locations that it appends. Electron's BoringSSL gives a constant's name instead. */
function reasonOf({ message, reason }: Error & { reason?: string }): string {
  return reason?.replace(/^[A-Z\d_]+$/, (name) => name.toLowerCase().replaceAll('_', ' ')) ?? message.trim()
}

/** Describes Node's error code for a rejected certificate. */
function whyNotTaken(code: unknown, certificate: PeerCertificate): string {
  if (code === 'CERT_HAS_EXPIRED')
    return `certificate expired: ${new Date(certificate.valid_to).toISOString()}: ${serialOf(certificate)}`
  return code === 'UNABLE_TO_GET_ISSUER_CERT' ? 'certificate is missing' : 'certificate is for another ring'
}
