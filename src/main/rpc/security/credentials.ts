/** Authentication in both directions: what a node or program presents, and what a node requires of its callers. */
import { ChannelCredentials, InterceptingCall, type Interceptor, type Metadata, status } from '@grpc/grpc-js'
import { isSameToken, mintToken, readToken, ringName, ringOf, type TokenRead } from './ring-token'
import type { Named, RingTls } from './ring-tls'
import { isOpen, mayCall, type Role } from './roles'
import type { Coded } from '../../../shared/model/reasons'

/** Why a call was refused. */
export interface AuthRefusal extends Coded {
  readonly code: status
  /** A message for the caller and the log that names the offending value. */
  readonly details: string
}

/** Obtains a server's certificate once its address is known. */
export type Certify = (address: string) => Promise<RingTls>

/** Verifies the tokens of one ring. */
interface Verifier {
  readonly ring: string
  read(token: string): TokenRead
}

const TOKEN_KEY = 'authorization'
/** The metadata key in which Torus nodes and clients send their token. */
const TORUS_KEY = 'x-auth-token'
const SCHEME = 'Bearer '

/** The credentials for one ring, or none. */
export class Credentials {
  static #count = 0
  /** Presents nothing and requires nothing. */
  static readonly none = new Credentials('', null)

  /** Distinguishes credentials in the cache of shared clients. */
  readonly key = Credentials.#count++
  /** The token sent with every call; empty if there is none. */
  readonly token: string
  /** Client interceptors that add the token to each call. */
  readonly interceptors: Interceptor[]
  /** Verifies callers' tokens; null if no token is required. */
  readonly #verifier: Verifier | null
  readonly #certify: Certify | null
  #tls: RingTls | null = null

  /**
   * Credentials for a member. It presents a peer token, and refuses callers without a token signed with the same secret
   * or without a certificate from the same authority. `certify` obtains its certificate once its address is known.
   */
  static ofRing(secret: string | null, certify: Certify | null = null): Credentials {
    if (secret === null) return new Credentials('', null, certify)
    const ring = ringName(secret)
    const read = (token: string): TokenRead => readToken(secret, ring, token, Date.now())
    return new Credentials(mintToken(secret, 'peer'), { ring, read }, certify)
  }

  /**
   * Credentials for a member that has its peers' token but not the secret, and so accepts only that token. An empty
   * `token` means that the ring uses none.
   */
  static enrolled(token: string, certify: Certify | null): Credentials {
    const read = (shown: string): TokenRead =>
      isSameToken(shown, token)
        ? { role: 'peer' }
        : { refused: 'token is not the peer token, the only one that this node accepts' }
    return new Credentials(token, token === '' ? null : { ring: ringOf(token), read }, certify)
  }

  /** Credentials for a program outside the ring that has a token, a certificate, or both. */
  static showing(token: string, tls?: RingTls | null): Credentials {
    const credentials = new Credentials(token, null)
    credentials.#tls = tls ?? null
    return credentials
  }

  private constructor(token: string, verifier: Verifier | null, certify: Certify | null = null) {
    this.token = token
    this.#verifier = verifier
    this.#certify = certify
    this.interceptors = token === '' ? [] : [showing(token)]
  }

  /** Whether callers must authenticate. */
  get isRequired(): boolean {
    return this.#verifier !== null || this.#certify !== null
  }

  /** The role in the caller's token; null without a valid token. */
  roleOf(metadata: Metadata): Role | null {
    const read = this.#verifier?.read(tokenIn(metadata) ?? '')
    return read !== undefined && 'role' in read ? read.role : null
  }

  /** Obtains the certificate for a server at `address`; null in a ring without TLS. */
  async listenAt(address: string): Promise<RingTls | null> {
    if (this.#certify !== null) this.#tls = await this.#certify(address)
    return this.#tls
  }

  /** The certificate to present, or null. */
  get tls(): RingTls | null {
    return this.#tls
  }

  /** The channel credentials for connecting to the node at `address`. */
  channelTo(address: string): ChannelCredentials {
    return this.#tls?.channelTo(address) ?? ChannelCredentials.createInsecure()
  }

  /** Authorizes a call by its metadata and, with TLS, by the caller's certificate. Returns null if it is allowed. */
  refusal(path: string, metadata: Metadata, named?: Named | null): AuthRefusal | null {
    if (isOpen(path)) return null
    if (named != null && !mayCall(named.role, path)) return notFor(named.role, path)
    if (this.#verifier === null) return null
    const token = tokenIn(metadata)
    if (token === null)
      return {
        code: status.UNAUTHENTICATED,
        details: `token is missing: ring ${this.#verifier.ring}`,
        reasonCode: 'credentials'
      }
    const read = this.#verifier.read(token)
    if ('refused' in read)
      return { code: status.UNAUTHENTICATED, details: read.refused, reasonCode: read.reasonCode ?? 'credentials' }
    if (mayCall(read.role, path)) return null
    return notFor(read.role, path)
  }
}

function notFor(role: Role, path: string): AuthRefusal {
  return { code: status.PERMISSION_DENIED, details: `role may not call ${path}: ${role}`, reasonCode: 'credentials' }
}

function tokenIn(metadata: Metadata): string | null {
  const [shown] = metadata.get(TOKEN_KEY)
  if (typeof shown === 'string' && shown.startsWith(SCHEME)) return shown.slice(SCHEME.length)
  const [torus] = metadata.get(TORUS_KEY)
  return typeof torus === 'string' ? torus : null
}

function showing(token: string): Interceptor {
  return (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start(metadata, listener, next) {
        // The caller may reuse its metadata for a call to another server.
        const own = metadata.clone()
        own.set(TOKEN_KEY, `${SCHEME}${token}`)
        next(own, listener)
      }
    })
}
