/** Access control for the REST API: the token, and the Host and Origin headers. */
import { timingSafeEqual } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { isIPv6 } from 'node:net'
import { BoundedMap } from '../../../shared/util/bounded-map'
import { headersNamed } from '../guard'
import { retryAfter, TokenBucket } from '../token-bucket'
import { GRPC, RestError } from './errors'

export interface AccessOptions {
  /** Callers must send it as `Authorization: Bearer …` or `x-auth-token: …`. */
  token: string
  /** Origins that may make cross-origin calls with the token: `http://localhost:3000`. */
  allowOrigins?: readonly string[]
  /** Origins that may use Torus's routes without a token, as Torus's web page does. */
  trustOrigins?: readonly string[]
  /** Host names allowed in addition to the server's address: `lab.example`. */
  allowHosts?: readonly string[]
  /** Requests per second from one address, and as many at once. By default there is no limit. */
  rateLimit?: number | undefined
}

/** The number of recent client addresses whose rates are remembered. */
const RATED_ADDRESSES = 10_000

/** What a route requires. `torus`: a token, unless the origin is trusted; `open`: nothing. */
export type Need = 'token' | 'torus' | 'open'

/** Authorizes requests. Every refusal is a RestError. */
export class Access {
  readonly #token: Buffer
  readonly #allowed: ReadonlySet<string>
  readonly #trusted: ReadonlySet<string>
  readonly #hosts: readonly string[]
  readonly #rateLimit: number | undefined
  readonly #rates = new BoundedMap<string, TokenBucket>(RATED_ADDRESSES)

  constructor({ token, allowOrigins = [], trustOrigins = [], allowHosts = [], rateLimit }: AccessOptions) {
    this.#token = Buffer.from(token)
    this.#trusted = new Set(trustOrigins)
    this.#allowed = new Set([...allowOrigins, ...trustOrigins])
    this.#hosts = allowHosts
    this.#rateLimit = rateLimit
  }

  /** Throws if the request's address is over the rate limit. Refused requests count too, which slows down guessing. */
  checkRate({ socket: { remoteAddress = '' } }: IncomingMessage): void {
    const limit = this.#rateLimit
    if (limit === undefined) return
    const bucket = this.#rates.get(remoteAddress) ?? new TokenBucket({ perSecond: limit, burst: limit })
    this.#rates.set(remoteAddress, bucket)
    const waitMs = bucket.take()
    if (waitMs === 0) return
    const message = `too many requests: the limit is ${limit} per second`
    throw new RestError(429, GRPC.resourceExhausted, message, { headers: retryAfter(waitMs) })
  }

  /** Throws unless the request's Host and Origin are both allowed. */
  checkAddress(request: IncomingMessage): void {
    const hosts = headersNamed(request, 'host')
    if (hosts.length > 1) throw forbidden(`more than one host: ${hosts.join(', ').slice(0, 200)}`)
    const host = request.headers.host ?? ''
    if (!this.#isAllowedHost(request, host)) throw forbidden(`host not allowed: ${host || 'none'}`)
    const { origin } = request.headers
    if (origin !== undefined && origin !== `http://${host}` && !this.#allowed.has(origin))
      throw forbidden(`origin not allowed: ${origin}`)
  }

  /** Checks that the caller satisfies `need`. `shown` is a token that did not come in a header. */
  checkToken(request: IncomingMessage, need: Need, shown?: string | null): void {
    if (need === 'open') return
    const { origin } = request.headers
    if (need === 'torus' && origin !== undefined && this.#trusted.has(origin)) return
    const token = tokenOf(request) ?? shown ?? null
    if (token === null) throw unauthenticated('no token: send it as "authorization: Bearer TOKEN"')
    if (!this.#isToken(token)) throw unauthenticated('wrong token')
  }

  /** Headers that let a page of an allowed origin read the response. */
  corsHeaders(request: IncomingMessage): Record<string, string> {
    const { origin } = request.headers
    // Caches must know that the response depends on the origin.
    if (origin === undefined || !this.#allowed.has(origin)) return { vary: 'origin' }
    return { vary: 'origin', 'access-control-allow-origin': origin }
  }

  /** A constant-time comparison; the token's length is not secret. */
  #isToken(text: string): boolean {
    const shown = Buffer.from(text)
    return shown.length === this.#token.length && timingSafeEqual(shown, this.#token)
  }

  #isAllowedHost(request: IncomingMessage, host: string): boolean {
    const { localAddress = '', localPort = 0 } = request.socket
    const address = localAddress.replace(/^::ffff:(?=\d+\.)/, '')
    const names = [isIPv6(address) ? `[${address}]` : address, ...this.#hosts]
    if (address === '::1' || address.startsWith('127.')) names.push('localhost')
    return names.some((name) => host === `${name}:${localPort}` || (localPort === 80 && host === name))
  }
}

/** The response to a CORS preflight request. */
export const PREFLIGHT_HEADERS: Readonly<Record<string, string>> = {
  'access-control-allow-methods': 'GET, HEAD, POST, DELETE, OPTIONS',
  'access-control-allow-headers': 'Authorization, Content-Type, X-Auth-Token',
  'access-control-max-age': '600'
}

function tokenOf(request: IncomingMessage): string | null {
  const { authorization } = request.headers
  const bearer = /^bearer +(\S+)$/i.exec(authorization ?? '')?.[1]
  if (bearer !== undefined) return bearer
  const header = request.headers['x-auth-token']
  return typeof header === 'string' && header !== '' ? header : null
}

const forbidden = (message: string): RestError => new RestError(403, GRPC.permissionDenied, message)
const unauthenticated = (message: string): RestError =>
  new RestError(401, GRPC.unauthenticated, message, { headers: { 'www-authenticate': 'Bearer realm="torus-lab"' } })
