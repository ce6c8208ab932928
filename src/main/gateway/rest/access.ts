/** Who may ask: the token, the name by which the door was called, and the page that asks. */
import { timingSafeEqual } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { isIPv6 } from 'node:net'
import { headersNamed } from '../guard'
import { GRPC, RestError } from './errors'

export interface AccessOptions {
  /** What a caller must show, as `Authorization: Bearer …` or `x-auth-token: …`. */
  token: string
  /** Origins of pages that may call from elsewhere with the token: `http://localhost:3000`. */
  allowOrigins?: readonly string[]
  /** Origins of pages that may use Torus's routes without a token, as Torus's own page does. */
  trustOrigins?: readonly string[]
  /** Names by which the door may be called beside its own address: `lab.example`. */
  allowHosts?: readonly string[]
}

/** What a route asks of its caller. `torus`: one that a trusted page may use without a token; `open`: one for anybody. */
export type Need = 'token' | 'torus' | 'open'

/** Judges requests. Every refusal is a RestError. */
export class Access {
  readonly #token: Buffer
  readonly #allowed: ReadonlySet<string>
  readonly #trusted: ReadonlySet<string>
  readonly #hosts: readonly string[]

  constructor({ token, allowOrigins = [], trustOrigins = [], allowHosts = [] }: AccessOptions) {
    this.#token = Buffer.from(token)
    this.#trusted = new Set(trustOrigins)
    this.#allowed = new Set([...allowOrigins, ...trustOrigins])
    this.#hosts = allowHosts
  }

  /** Checks a request's Host and Origin; throws unless both are known. */
  checkAddress(request: IncomingMessage): void {
    const hosts = headersNamed(request, 'host')
    if (hosts.length > 1) throw forbidden(`more than one host: ${hosts.join(', ').slice(0, 200)}`)
    const host = request.headers.host ?? ''
    if (!this.#isOwnHost(request, host)) throw forbidden(`host not allowed: ${host || 'none'}`)
    const { origin } = request.headers
    if (origin !== undefined && origin !== `http://${host}` && !this.#allowed.has(origin))
      throw forbidden(`origin not allowed: ${origin}`)
  }

  /** Checks that the caller may do what needs `need`; `shown` is a token that came another way than by a header. */
  checkToken(request: IncomingMessage, need: Need, shown?: string | null): void {
    if (need === 'open') return
    const { origin } = request.headers
    if (need === 'torus' && origin !== undefined && this.#trusted.has(origin)) return
    const token = tokenOf(request) ?? shown ?? null
    if (token === null) throw unauthenticated('no token: send it as "authorization: Bearer TOKEN"')
    if (!this.#isToken(token)) throw unauthenticated('wrong token')
  }

  /** Headers that let a page of an allowed origin read the answer. */
  corsHeaders(request: IncomingMessage): Record<string, string> {
    const { origin } = request.headers
    // Whether the answer may be read depends on who asks, and a cache must know.
    if (origin === undefined || !this.#allowed.has(origin)) return { vary: 'origin' }
    return { vary: 'origin', 'access-control-allow-origin': origin }
  }

  /** Takes as long for a wrong token as for the right one; its length is no secret. */
  #isToken(text: string): boolean {
    const shown = Buffer.from(text)
    return shown.length === this.#token.length && timingSafeEqual(shown, this.#token)
  }

  #isOwnHost(request: IncomingMessage, host: string): boolean {
    const { localAddress = '', localPort = 0 } = request.socket
    const address = localAddress.replace(/^::ffff:(?=\d+\.)/, '')
    const names = [isIPv6(address) ? `[${address}]` : address, ...this.#hosts]
    if (address === '::1' || address.startsWith('127.')) names.push('localhost')
    return names.some((name) => host === `${name}:${localPort}` || (localPort === 80 && host === name))
  }
}

/** What a browser may be told before it sends the request itself. */
export const PREFLIGHT_HEADERS: Readonly<Record<string, string>> = {
  'access-control-allow-methods': 'GET, HEAD, POST, DELETE, OPTIONS',
  'access-control-allow-headers': 'Authorization, Content-Type, X-Auth-Token',
  'access-control-max-age': '600'
}

function tokenOf(request: IncomingMessage): string | null {
  const { authorization } = request.headers
  const bearer = /^bearer +(\S+)$/i.exec(authorization ?? '')?.[1]
  if (bearer !== undefined) return bearer
  const own = request.headers['x-auth-token']
  return typeof own === 'string' && own !== '' ? own : null
}

const forbidden = (message: string): RestError => new RestError(403, GRPC.permissionDenied, message)
const unauthenticated = (message: string): RestError =>
  new RestError(401, GRPC.unauthenticated, message, { headers: { 'www-authenticate': 'Bearer realm="torus-lab"' } })
