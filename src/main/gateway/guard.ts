import type { IncomingMessage } from 'node:http'
import { SECRET_HEADER, secretOf } from '../../shared/api/connection'
import type { Sessions } from './sessions'

/** Why a request is refused. */
export interface HttpRefusal {
  status: 400 | 401 | 403 | 404 | 405 | 408 | 429 | 431 | 503
  message: string
}

/** The parts of a request target that the gateway uses. */
export interface RequestTarget {
  path: string
  query: URLSearchParams
}

/** How much of a client's text a response may echo. */
const MAX_ECHO_CHARS = 200

/** The allowed Host values. Any other name could be a DNS rebinding to this machine. */
export function ownHosts(port: number): string[] {
  return [`127.0.0.1:${port}`, `localhost:${port}`]
}

/** The cookie's name includes the port, because all ports of a host share their cookies. */
export function cookieName(port: number): string {
  return `torus_lab_${port}`
}

/**
 * Every session in a request's cookies. A server on another local port can plant a cookie with our name, and browsers
 * send it along with the real one, in an order that the attacker chooses.
 */
export function sessionsOf(request: IncomingMessage, port: number): string[] {
  const prefix = `${cookieName(port)}=`
  const cookies = (request.headers.cookie ?? '').split(';').map((cookie) => cookie.trim())
  return cookies.filter((cookie) => cookie.startsWith(prefix)).map((cookie) => cookie.slice(prefix.length))
}

/**
 * The request target, or null unless it is a path with an optional query. Parsed by hand, because `URL` throws on
 * `//[`, reads `//a/b` as another host, and removes a key such as `..`.
 */
export function targetOf(request: IncomingMessage): RequestTarget | null {
  const target = request.url ?? ''
  if (!target.startsWith('/')) return null
  const mark = target.indexOf('?')
  const path = mark < 0 ? target : target.slice(0, mark)
  return { path, query: new URLSearchParams(mark < 0 ? '' : target.slice(mark + 1)) }
}

/** The refusal for a target that is not a path. */
export function badTarget(request: IncomingMessage): HttpRefusal {
  return { status: 400, message: `request target is not a path: ${echo(request.url ?? '')}` }
}

/** Checks that a request is addressed to this gateway and is not cross-origin. */
export function checkAddress(request: IncomingMessage, port: number): HttpRefusal | null {
  const hosts = headersNamed(request, 'host')
  // Node uses the first of several Host headers, but a proxy may have used the last.
  if (hosts.length > 1) return { status: 400, message: `more than one host: ${echo(hosts.join(', '))}` }
  const host = hosts[0] ?? ''
  if (!ownHosts(port).includes(host)) return { status: 403, message: `host not allowed: ${echo(host) || 'none'}` }
  const origin = request.headers.origin
  if (origin !== undefined && origin !== `http://${host}`)
    return { status: 403, message: `origin not allowed: ${echo(origin)}` }
  return null
}

/** Checks a WebSocket handshake. Browsers always send Origin, so a request without it is refused too. */
export function checkUpgrade(request: IncomingMessage, port: number, sessions: Sessions): HttpRefusal | null {
  const refusal = checkAddress(request, port)
  if (refusal !== null) return refusal
  if (request.headers.origin === undefined) return { status: 403, message: 'origin not allowed: none' }
  const target = targetOf(request)
  if (target === null) return badTarget(request)
  if (target.path !== '/door') return { status: 404, message: `no such socket: ${echo(target.path)}` }
  const open = sessionsOf(request, port)
  if (!open.some((session) => sessions.isOpen(session))) return NO_SESSION
  const secret = secretOf(headersNamed(request, 'sec-websocket-protocol').join(','))
  return sessions.admit(open, secret) ? null : NO_SECRET
}

/** Checks that an HTTP request from the page carries both the session and the secret. */
export function checkSecret(request: IncomingMessage, port: number, sessions: Sessions): HttpRefusal | null {
  const secret = request.headers[SECRET_HEADER]
  return sessions.admit(sessionsOf(request, port), typeof secret === 'string' ? secret : null) ? null : NO_SECRET
}

export const NO_SESSION: HttpRefusal = {
  status: 401,
  message: 'no session: open the link that the terminal shows'
}

const NO_SECRET: HttpRefusal = {
  status: 401,
  message: 'no page secret: open the link that the terminal shows'
}

/** Truncates a client's text for use in a response. */
export function echo(text: string): string {
  return text.length > MAX_ECHO_CHARS ? `${text.slice(0, MAX_ECHO_CHARS)}…` : text
}

/** All raw values of a header. */
export function headersNamed(request: IncomingMessage, name: string): string[] {
  const values: string[] = []
  const raw = request.rawHeaders
  for (let i = 0; i + 1 < raw.length; i += 2) if (raw[i]!.toLowerCase() === name) values.push(raw[i + 1]!)
  return values
}
