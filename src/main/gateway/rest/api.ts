/** The REST request handler: it checks, routes and answers requests. It opens no port; servers pass requests to it. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { type WebSocket, WebSocketServer } from 'ws'
import { describeIssue } from '../../../shared/api/contract'
import type { Id } from '../../../shared/ring/ids'
import { READ_TIMEOUT_MS } from '../../../shared/ring/limits'
import { quoted } from '../../../shared/util/text'
import { messageOf } from '../../../shared/util/errors'
import type { LabApi } from '../../api/lab-api'
import { targetOf } from '../guard'
import { refuseSocket } from '../listen'
import { Access, type AccessOptions, PREFLIGHT_HEADERS } from './access'
import { readJson, send, sendJson, sendRefusal } from './body'
import { GRPC, refuse, RestError } from './errors'
import { labRoutes } from './lab-routes'
import { openApi } from './openapi'
import { type Call, matchRoute, type Route } from './route'
import { noQuery } from './schemas'
import type { RestSource } from './source'
import { streamEvents, streamToSocket } from './stream'
import { TorusJson } from './torus-json'
import { answering, torusRoutes } from './torus-routes'
import { TorusSockets } from './torus-socket'

/** Streams and sockets that may be open at once. */
const MAX_STREAMS = 128
/** The largest message that a stream's client may send. Such messages are ignored. */
const MAX_INBOUND_BYTES = 512
const GOING_AWAY = 1001
/** How long requests wait for a ring that is starting. */
const START_MS = 25_000
const STREAM_PATH = '/api/lab/stream'
const SOCKET_PATH = '/api/ws'

export interface ApiOptions {
  source: RestSource
  /** The lab, if there is one, for its commands and its stream. */
  lab?: LabApi
  access: AccessOptions
  /** The Prometheus metrics, if any. */
  metrics?: { contentType: string; text(): Promise<string> }
  version: string
  /** A node's HTTP port, or 0 if it has none. */
  httpPortOf: (node: Id) => number
  /** How long the client of a stream or socket may go without reading; READ_TIMEOUT_MS by default. */
  readTimeoutMs?: number | undefined
}

export class Api {
  readonly #options: ApiOptions
  readonly #access: Access
  readonly #routes: readonly Route[]
  readonly #torusSockets: TorusSockets
  readonly #sockets = new WebSocketServer({
    noServer: true,
    maxPayload: MAX_INBOUND_BYTES,
    perMessageDeflate: false
  })
  readonly #streams = new Set<() => void>()
  readonly #readMs: number

  constructor(options: ApiOptions) {
    this.#options = options
    this.#access = new Access(options.access)
    const json = new TorusJson(options.source, options.httpPortOf)
    this.#readMs = options.readTimeoutMs ?? READ_TIMEOUT_MS
    this.#torusSockets = new TorusSockets(options.source, json, this.#readMs)
    this.#routes = [
      ...torusRoutes(options.source, json),
      ...(options.lab === undefined ? [] : labRoutes(options.lab)),
      ...this.#metaRoutes()
    ]
  }

  /** Whether a request's path belongs to the REST API. */
  owns(request: IncomingMessage): boolean {
    const path = pathOf(request)
    return path.startsWith('/api/') || path === '/api' || this.#routes.some((route) => route.path === path)
  }

  /** Answers one request; `node` is set if its dedicated port was called. Never throws. */
  async serve(request: IncomingMessage, response: ServerResponse, node: Id | null = null): Promise<void> {
    // An unread body may be aborted at any time.
    request.on('error', () => undefined)
    const headers = { ...BASE_HEADERS, ...this.#access.corsHeaders(request) }
    try {
      this.#access.checkRate(request)
      this.#access.checkAddress(request)
      if (request.method === 'OPTIONS' && request.headers.origin !== undefined)
        return send(request, response, 204, { ...headers, ...PREFLIGHT_HEADERS }, '')
      if (this.#isStream(request)) return this.#openStream(request, response, headers)
      const { route, call } = await this.#accept(request, node)
      if (route.need === 'torus' || route.needsRing?.(call.parameter) === true) await this.#untilStarted()
      const body = await withoutIdleTimeout(response, async () => route.run(call))
      const type = 'contentType' in route.answer ? route.answer.contentType : JSON_TYPE
      const all = { ...headers, 'content-type': type }
      if (typeof body === 'string') send(request, response, 200, all, body)
      else await sendJson(request, response, all, body)
    } catch (cause) {
      if (response.headersSent || response.destroyed) return void response.destroy()
      const error = errorOf(cause)
      const all = { ...headers, ...error.headers, 'content-type': JSON_TYPE }
      sendRefusal(request, response, error.status, all, JSON.stringify(error.body))
    }
  }

  /** Accepts or refuses a WebSocket. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, node: Id | null = null): void {
    socket.on('error', () => socket.destroy())
    try {
      const serve = this.#acceptSocket(request, node)
      this.#sockets.handleUpgrade(request, socket, head, serve)
    } catch (cause) {
      const error = errorOf(cause)
      const headers = { ...BASE_HEADERS, ...this.#access.corsHeaders(request), ...error.headers }
      refuseSocket(socket, error.status, error.body, headers)
    }
  }

  /** How many streams and sockets are open. */
  get readers(): number {
    return this.#streams.size + this.#sockets.clients.size
  }

  /** Closes every stream and socket. */
  close(): void {
    for (const end of this.#streams) end()
    for (const client of this.#sockets.clients) client.close(GOING_AWAY, 'the server is closing')
  }

  async #accept(request: IncomingMessage, node: Id | null): Promise<{ route: Route; call: Call }> {
    const path = pathOf(request)
    const method = request.method ?? ''
    const match = matched(this.#routes, method, path)
    // Check the token first, so that unauthenticated callers cannot probe for paths.
    this.#access.checkToken(request, 'route' in match ? match.route.need : 'torus')
    if (!('route' in match))
      throw match.methods.length > 0
        ? refuse.wrongMethod(method, quoted(path))
        : refuse.notFound(`no such path: ${quoted(path)}`)
    const { route, parameter } = match
    const query = queryOf(request, route)
    const body = route.body === undefined ? undefined : await bodyOf(request, route.body, parameter)
    return { route, call: { node, parameter, query, body } }
  }

  /** A request that arrives right after startup is meant for the initial ring, so wait for it. */
  async #untilStarted(): Promise<void> {
    const starting = this.#options.source.pendingStart()
    if (starting === null) return
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(refuse.starting()), START_MS)
    })
    // The lab reports why a ring failed to start; the request just finds no nodes.
    await Promise.race([starting.catch(() => undefined), late]).finally(() => clearTimeout(timer))
  }

  #isStream(request: IncomingMessage): boolean {
    return this.#options.lab !== undefined && request.method === 'GET' && pathOf(request) === STREAM_PATH
  }

  #openStream(request: IncomingMessage, response: ServerResponse, headers: Record<string, string>): void {
    this.#access.checkToken(request, 'token', queryToken(request))
    this.#checkCapacity()
    const end = streamEvents(response, headers, this.#options.lab as LabApi, this.#readMs)
    this.#streams.add(end)
    response.on('close', () => this.#streams.delete(end))
  }

  /** Checks a WebSocket handshake and returns the handler for the socket. */
  #acceptSocket(request: IncomingMessage, node: Id | null): (socket: WebSocket) => void {
    this.#access.checkRate(request)
    this.#access.checkAddress(request)
    const path = pathOf(request)
    const { lab, source } = this.#options
    this.#access.checkToken(request, path === SOCKET_PATH ? 'torus' : 'token', queryToken(request))
    this.#checkCapacity()
    if (path === STREAM_PATH && lab !== undefined) return (socket) => streamToSocket(socket, lab, this.#readMs)
    if (path !== SOCKET_PATH) throw refuse.notFound(`no such socket: ${quoted(path)}`)
    const named = searchOf(request).get('node') ?? undefined
    const nodeId = node === null && named === undefined ? null : answering(source, node, named).id
    return (socket) => this.#torusSockets.serve(socket, nodeId)
  }

  #checkCapacity(): void {
    if (this.readers >= MAX_STREAMS) throw refuse.tooMany(`too many streams at once: ${this.readers + 1}`)
  }

  #metaRoutes(): Route[] {
    const { metrics, lab, version } = this.#options
    const document: Route = {
      method: 'GET',
      path: '/openapi.json',
      need: 'token',
      summary: 'This document',
      query: noQuery,
      answer: { contentType: JSON_TYPE },
      run: () => openApi(this.#routes, { version, hasLab: lab !== undefined })
    }
    if (metrics === undefined) return [document]
    const text: Route = {
      method: 'GET',
      path: '/metrics',
      need: 'token',
      summary: 'Metrics in the Prometheus text format',
      query: noQuery,
      answer: { contentType: metrics.contentType },
      run: () => metrics.text()
    }
    return [document, text]
  }
}

const JSON_TYPE = 'application/json; charset=utf-8'
const BASE_HEADERS = { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' } as const

const pathOf = (request: IncomingMessage): string => targetOf(request)?.path ?? ''
const searchOf = (request: IncomingMessage): URLSearchParams => targetOf(request)?.query ?? new URLSearchParams()

/** Browsers cannot set headers on an EventSource or WebSocket, so the token may be in the query. */
function queryToken(request: IncomingMessage): string | null {
  return searchOf(request).get('access_token')
}

function matched(routes: readonly Route[], method: string, path: string): ReturnType<typeof matchRoute> {
  try {
    return matchRoute(routes, method, path)
  } catch {
    throw refuse.badRequest(`path is not percent-encoded UTF-8: ${quoted(path)}`)
  }
}

function queryOf(request: IncomingMessage, route: Route): Call['query'] {
  const found: Record<string, string> = {}
  for (const [name, value] of searchOf(request)) {
    if (Object.hasOwn(found, name)) throw refuse.badRequest(`query parameter given twice: ${quoted(name)}`)
    found[name] = value
  }
  const parsed = route.query.safeParse(found)
  if (!parsed.success) throw refuse.badRequest(describeIssue('query', parsed.error, found))
  return parsed.data as Call['query']
}

async function bodyOf(
  request: IncomingMessage,
  { schema, limitBytes }: NonNullable<Route['body']>,
  parameter: string
): Promise<unknown> {
  const body = await readJson(request, limitBytes(parameter))
  if (schema === undefined) return body
  const parsed = schema.safeParse(body)
  if (!parsed.success) throw refuse.badRequest(describeIssue('body', parsed.error, body))
  return parsed.data
}

function errorOf(cause: unknown): RestError {
  if (cause instanceof RestError) return cause
  const message = messageOf(cause)
  return new RestError(500, GRPC.internal, `request failed: ${message}`)
}

/** Suspends the idle timeout during long work. It applies again while the response is sent. */
async function withoutIdleTimeout<T>(response: ServerResponse, work: () => Promise<T>): Promise<T> {
  response.setTimeout(0)
  try {
    return await work()
  } finally {
    response.setTimeout(READ_TIMEOUT_MS)
  }
}
