import type { IncomingMessage } from 'node:http'
import { SECRET_HEADER, secretOf } from '../../shared/api/connection'
import type { Sessions } from './sessions'

/** Why a request is turned away. */
export interface HttpRefusal {
  status: 400 | 401 | 403 | 404 | 405 | 408 | 431 | 503
  message: string
}

/** What of a request's target is used. */
export interface RequestTarget {
  path: string
  query: URLSearchParams
}

/** Characters of a stranger's text that an answer repeats. */
const MAX_ECHO_CHARS = 200

/** The names under which this gateway may be called; anything else may be another name pointed at this machine. */
export function ownHosts(port: number): string[] {
  return [`127.0.0.1:${port}`, `localhost:${port}`]
}

/** The cookie's name carries the port: cookies of one host are shared by all of its ports. */
export function cookieName(port: number): string {
  return `torus_lab_${port}`
}

/**
 * Every session that a request's cookies name: another port of this machine can plant a cookie of our name, and browsers
 * send that one beside the true one, in an order that the planter chooses.
 */
export function sessionsOf(request: IncomingMessage, port: number): string[] {
  const prefix = `${cookieName(port)}=`
  const cookies = (request.headers.cookie ?? '').split(';').map((cookie) => cookie.trim())
  return cookies.filter((cookie) => cookie.startsWith(prefix)).map((cookie) => cookie.slice(prefix.length))
}

/**
 * The target of a request, or null for anything but a path with a query. Taken apart by hand: what `URL` makes of
 * `//[` is an exception, of `//a/b` another host, and of a key such as `..` nothing.
 */
export function targetOf(request: IncomingMessage): RequestTarget | null {
  const target = request.url ?? ''
  if (!target.startsWith('/')) return null
  const mark = target.indexOf('?')
  const path = mark < 0 ? target : target.slice(0, mark)
  return { path, query: new URLSearchParams(mark < 0 ? '' : target.slice(mark + 1)) }
}

/** The refusal of a target that is no path. */
export function badTarget(request: IncomingMessage): HttpRefusal {
  return { status: 400, message: `request target is not a path: ${echo(request.url ?? '')}` }
}

/** Checks that a request is meant for this gateway and does not come from a foreign page. */
export function checkAddress(request: IncomingMessage, port: number): HttpRefusal | null {
  const hosts = headersNamed(request, 'host')
  // Node keeps the first of several; something on the way may have gone by the last.
  if (hosts.length > 1) return { status: 400, message: `more than one host: ${echo(hosts.join(', '))}` }
  const host = hosts[0] ?? ''
  if (!ownHosts(port).includes(host)) return { status: 403, message: `host not allowed: ${echo(host) || 'none'}` }
  const origin = request.headers.origin
  if (origin !== undefined && origin !== `http://${host}`)
    return { status: 403, message: `origin not allowed: ${echo(origin)}` }
  return null
}

/** Checks a WebSocket's opening request: a browser always names the page's origin, so one without is turned away too. */
export function checkUpgrade(request: IncomingMessage, port: number, sessions: Sessions): HttpRefusal | null {
  const refusal = checkAddress(request, port)
  if (refusal !== null) return refusal
  if (request.headers.origin === undefined) return { status: 403, message: 'origin not allowed: none' }
  const target = targetOf(request)
  if (target === null) return badTarget(request)
  if (target.path !== '/door') return { status: 404, message: `no such door: ${echo(target.path)}` }
  const open = sessionsOf(request, port)
  if (!open.some((session) => sessions.isOpen(session))) return NO_SESSION
  const secret = secretOf(headersNamed(request, 'sec-websocket-protocol').join(','))
  return sessions.admit(open, secret) ? null : NO_SECRET
}

/** Whether a request of the page, which can set headers, brings session and secret. */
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
  message: 'no secret of the page: open the link that the terminal shows'
}

/** A stranger's text in an answer, cut short. */
export function echo(text: string): string {
  return text.length > MAX_ECHO_CHARS ? `${text.slice(0, MAX_ECHO_CHARS)}…` : text
}

/** Every value that was sent under a name, as it came. */
export function headersNamed(request: IncomingMessage, name: string): string[] {
  const values: string[] = []
  const raw = request.rawHeaders
  for (let i = 0; i + 1 < raw.length; i += 2) if (raw[i]!.toLowerCase() === name) values.push(raw[i + 1]!)
  return values
}
