/**
 * The viewers' server. It shares no port and no route with the presenter's window or the REST API. Every path holds
 * the link's secret and there are no cookies, so it needs no Host or Origin check and works behind any proxy.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { type ServerOptions, type WebSocket, WebSocketServer } from 'ws'
import { SHARING_ENDED, VIEWER_SOCKET_PATH, VIEWER_STATUS_PATH } from '../../../shared/api/viewer'
import { securityHeaders } from '../../api/assets'
import type { LabApi } from '../../api/lab-api'
import { type HttpRefusal, targetOf } from '../guard'
import { boundedServer, complain, listen, refuseSocket } from '../listen'
import { sendRefusal } from '../pages'
import { closeAll } from '../server'
import { isSame } from '../sessions'
import { retryAfter, TokenBucket } from '../token-bucket'
import { Answers } from './answers'
import { Broadcast } from './broadcast'
import { ViewerFiles } from './files'
import { SHARE_LIMITS, type ShareLimits } from './limits'
import type { Disclosure } from './redact'
import { Viewer, type ViewerContext } from './viewer'

/** A browser opens up to six connections for the files, and one for the WebSocket. */
const CONNECTIONS_PER_VIEWER = 8
const MAX_HEADER_BYTES = 32 * 1024
const MAX_SEGMENTS = 32
/** Enough for a walkthrough's subject that names every node. */
const MAX_INBOUND_BYTES = 128 * 1024
/** How long a viewer should wait for a free place. */
const FULL_RETRY_MS = 10_000

const NOT_SHARED: HttpRefusal = { status: 404, message: 'no ring is shared at this link: ask for the current one' }
const NOT_UPGRADED: HttpRefusal = {
  status: 400,
  message: 'not a WebSocket request: a proxy must pass on the Upgrade and Connection headers'
}

export interface ListenerOptions {
  lab: LabApi
  /** The built renderer, an absolute path. */
  rendererDir: string
  host: string
  /** 0 picks a free port. */
  port: number
  secret: string
  showsValues: boolean
  /** Called when a viewer has come or gone. */
  onViewers?: () => void
  /** Called for each internal error; by default it prints to stderr. */
  onFault?: (fault: string) => void
  limits?: Partial<ShareLimits> | undefined
}

/** A refusal with the time after which a client may try again. */
type Refusal = HttpRefusal & { waitMs?: number }

export class ShareListener {
  port = 0
  readonly #options: ListenerOptions
  /** By address. One whose address is gone stays open, because the computer may return to that network. */
  readonly #servers = new Map<string, Server>()
  readonly #sockets: WebSocketServer
  readonly #viewers = new Set<Viewer>()
  readonly #context: ViewerContext
  readonly #files: ViewerFiles
  readonly #httpRequests: TokenBucket
  readonly #pinger: NodeJS.Timeout
  #disclosure: Disclosure

  /** Starts a listener. Rejects if the address is unavailable. */
  static async open(options: ListenerOptions): Promise<ShareListener> {
    const listener = new ShareListener(options)
    listener.port = await listener.#listen(options.host, options.port).catch(async (cause: unknown) => {
      await listener.close()
      throw cause
    })
    return listener
  }

  private constructor(options: ListenerOptions) {
    const { lab, showsValues, onFault = complain } = options
    const limits = { ...SHARE_LIMITS, ...options.limits }
    let isProgram = false
    lab.subscribe((update) => (isProgram ||= update.kind === 'state' && update.state.settings.program === true))()
    const disclosure = (): Disclosure => this.#disclosure
    const answers = new Answers(lab, disclosure, limits.totalWork)
    const broadcast = new Broadcast(lab, disclosure, () => answers.invalidate())
    this.#options = options
    this.#disclosure = { showsValues, isProgram }
    this.#context = { answers, broadcast, limits, totalRequests: new TokenBucket(limits.totalRequests), onFault }
    this.#files = new ViewerFiles(options.rendererDir)
    this.#httpRequests = new TokenBucket(limits.httpRequests)
    this.#pinger = setInterval(() => this.#viewers.forEach((viewer) => viewer.ping()), limits.pingMs)
    // Viewers answer pings themselves, within their rate limit.
    const socketOptions: ServerOptions = { maxPayload: MAX_INBOUND_BYTES, perMessageDeflate: false, autoPong: false }
    this.#sockets = new WebSocketServer({ noServer: true, ...socketOptions })
  }

  /** Listens on another address too, at the same port. Returns whether it can. */
  async listenOn(host: string): Promise<boolean> {
    if (!this.#servers.has(host)) await this.#listen(host, this.port).catch(() => undefined)
    return this.#servers.has(host)
  }

  get viewers(): number {
    return this.#viewers.size
  }

  get showsValues(): boolean {
    return this.#disclosure.showsValues
  }

  set showsValues(showsValues: boolean) {
    this.#disclosure = { ...this.#disclosure, showsValues }
    this.#context.answers.clear()
    this.#context.broadcast.restartAll()
  }

  /** Tells every viewer that the sharing has ended, and stops. */
  async close(): Promise<void> {
    clearInterval(this.#pinger)
    this.#context.broadcast.close()
    this.#sockets.close()
    const servers = [...this.#servers.values()]
    await Promise.all(servers.map((server) => closeAll(server, this.#sockets, SHARING_ENDED, 'the sharing has ended')))
  }

  async #listen(host: string, port: number): Promise<number> {
    const { limits, onFault } = this.#context
    const server = boundedServer((request, response) => {
      this.#serve(request, response).catch((cause: unknown) => {
        onFault(`viewer's request failed: ${String(cause)}`)
        response.destroy()
      })
    }, MAX_HEADER_BYTES)
    server.maxConnections = CONNECTIONS_PER_VIEWER * limits.viewers
    server.on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head))
    const bound = await listen(server, port, host)
    this.#servers.set(host, server)
    return bound
  }

  /** The request's path after the secret, or why it is refused. Only the link's holders can use up the rate limit. */
  #admit(request: IncomingMessage): string | Refusal {
    // A proxy may pass its path prefix on.
    const segments = (targetOf(request)?.path ?? '').split('/', MAX_SEGMENTS)
    const at = segments.findIndex((segment) => isSame(this.#options.secret, segment))
    if (at < 0) return NOT_SHARED
    const waitMs = this.#httpRequests.take()
    if (waitMs > 0) return { status: 429, message: 'too many requests: try again in a moment', waitMs }
    if (request.method !== 'GET' && request.method !== 'HEAD') return { status: 405, message: 'viewers can only read' }
    return ['', ...segments.slice(at + 1)].join('/')
  }

  #checkCapacity(): Refusal | null {
    const { viewers } = this.#context.limits
    if (this.#viewers.size < viewers) return null
    return { status: 429, message: `too many viewers: the limit is ${viewers}`, waitMs: FULL_RETRY_MS }
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const headers = headersFor(request)
    const refuse = (refusal: Refusal): void =>
      sendRefusal(request, response, refusal, { ...headers, ...retryHeader(refusal) })
    const path = this.#admit(request)
    if (typeof path !== 'string') return refuse(path)
    // The page's URLs are relative, and so is this one, because a proxy may have removed a prefix.
    if (path === '') return void response.writeHead(308, { ...headers, location: `${this.#options.secret}/` }).end()
    if (path === `/${VIEWER_STATUS_PATH}`) {
      const full = this.#checkCapacity()
      return full === null ? void response.writeHead(204, headers).end() : refuse(full)
    }
    if (path === `/${VIEWER_SOCKET_PATH}`) return refuse(NOT_UPGRADED)
    const file = await this.#files.get(path)
    if (file === null) return refuse({ status: 404, message: 'no such page' })
    const isGzipped = /\bgzip\b/.test(String(request.headers['accept-encoding']))
    const body = isGzipped ? file.gzipped : file.body
    response.writeHead(200, {
      ...headers,
      // An asset's name includes the hash of its contents.
      ...(path === '/' ? {} : { 'cache-control': 'private, max-age=86400, immutable' }),
      ...(isGzipped ? { 'content-encoding': 'gzip' } : {}),
      vary: 'accept-encoding',
      'content-type': file.type,
      'content-length': body.length
    })
    response.end(request.method === 'HEAD' ? undefined : body)
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy())
    const refusal = this.#checkUpgrade(request)
    if (refusal === null) return this.#sockets.handleUpgrade(request, socket, head, (client) => this.#add(client))
    const { status, message } = refusal
    // A refused client that keeps its end open must not hold one of the connections.
    socket.once('finish', () => socket.destroy())
    refuseSocket(socket, status, { error: { status, message } }, retryHeader(refusal))
  }

  #checkUpgrade(request: IncomingMessage): Refusal | null {
    const path = this.#admit(request)
    if (typeof path !== 'string') return path
    return path === `/${VIEWER_SOCKET_PATH}` ? this.#checkCapacity() : { status: 404, message: 'no such socket' }
  }

  #add(socket: WebSocket): void {
    const viewer = new Viewer(socket, this.#context)
    this.#viewers.add(viewer)
    this.#options.onViewers?.()
    socket.on('close', () => {
      this.#viewers.delete(viewer)
      this.#options.onViewers?.()
    })
  }
}

const retryHeader = ({ waitMs }: Refusal): Record<string, string> => (waitMs === undefined ? {} : retryAfter(waitMs))

function headersFor({ headers: { host = '' } }: IncomingMessage): Record<string, string> {
  // In Safari before 15.4, 'self' does not cover WebSockets.
  const sockets = /^[\w.-]+(:\d+)?$/.test(host) ? [`ws://${host}`, `wss://${host}`] : []
  // Over plain HTTP, browsers ignore the opener policy and log an error.
  const { 'cross-origin-opener-policy': _ignored, ...headers } = securityHeaders(sockets)
  return { ...headers, 'cache-control': 'no-store', 'x-robots-tag': 'noindex' }
}
