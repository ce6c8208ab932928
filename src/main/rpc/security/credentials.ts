/** What a node or a program shows when it calls, and what a node asks of those who call it: the one place for both. */
import { ChannelCredentials, InterceptingCall, type Interceptor, type Metadata, status } from '@grpc/grpc-js'
import { isSameToken, mintToken, readToken, ringName, ringOf, type TokenRead } from './ring-token'
import type { Named, RingTls } from './ring-tls'
import { isOpen, mayCall, type Role } from './roles'

/** Why a call was turned away. */
export interface AuthRefusal {
  readonly code: status
  /** One sentence that names the value, for the caller and for the log. */
  readonly details: string
}

/** Gets a server its certificate, once it knows at which address it listens. */
export type Certify = (address: string) => Promise<RingTls>

/** How tokens are judged, and the ring that they are of. */
interface Asked {
  readonly ring: string
  read(token: string): TokenRead
}

const TOKEN_KEY = 'authorization'
/** What Torus's nodes and programs show their token in. */
const TORUS_KEY = 'x-auth-token'
const SCHEME = 'Bearer '

/** Credentials of one ring, or none. */
export class Credentials {
  static #count = 0
  /** Shows nothing, and asks nothing of anybody. */
  static readonly none = new Credentials('', null)

  /** Tells credentials apart where clients are shared. */
  readonly key = Credentials.#count++
  /** The token that is shown with every call; empty when there is none. */
  readonly token: string
  /** What clients add to each call. */
  readonly interceptors: Interceptor[]
  /** Reads what callers show; null where they need not show a token. */
  readonly #asked: Asked | null
  readonly #certify: Certify | null
  #tls: RingTls | null = null

  /**
   * Those of a member: it shows itself as a peer, and turns away whoever shows no token made with the same secret, or no
   * certificate of the same authority. `certify` gets the member its own, once it knows where it listens.
   */
  static ofRing(secret: string | null, certify: Certify | null = null): Credentials {
    if (secret === null) return new Credentials('', null, certify)
    const ring = ringName(secret)
    const read = (token: string): TokenRead => readToken(secret, ring, token, Date.now())
    return new Credentials(mintToken(secret, 'peer'), { ring, read }, certify)
  }

  /**
   * Those of a member that was not given the secret, only what its peers show: it lets in nobody else. Without a token they show
   * none.
   */
  static enrolled(token: string, certify: Certify | null): Credentials {
    const read = (shown: string): TokenRead =>
      isSameToken(shown, token)
        ? { role: 'peer' }
        : { refused: 'token is of no node of the ring, and this one takes no other' }
    return new Credentials(token, token === '' ? null : { ring: ringOf(token), read }, certify)
  }

  /** Those of a program outside the ring, which was given a token, a certificate, or both. */
  static showing(token: string, tls?: RingTls | null): Credentials {
    const credentials = new Credentials(token, null)
    credentials.#tls = tls ?? null
    return credentials
  }

  private constructor(token: string, asked: Asked | null, certify: Certify | null = null) {
    this.token = token
    this.#asked = asked
    this.#certify = certify
    this.interceptors = token === '' ? [] : [showing(token)]
  }

  /** Whether callers have to show anything. */
  get isRequired(): boolean {
    return this.#asked !== null || this.#certify !== null
  }

  /** What the caller is, by the token that it showed; null where it showed none that holds. */
  roleOf(metadata: Metadata): Role | null {
    const read = this.#asked?.read(tokenIn(metadata) ?? '')
    return read !== undefined && 'role' in read ? read.role : null
  }

  /** Gets the certificate of a server at this address; null in a ring without. */
  async listenAt(address: string): Promise<RingTls | null> {
    if (this.#certify !== null) this.#tls = await this.#certify(address)
    return this.#tls
  }

  /** The certificate that is shown; null when there is none. */
  get tls(): RingTls | null {
    return this.#tls
  }

  /** How a client connects to the node at `address`. */
  channelTo(address: string): ChannelCredentials {
    return this.#tls?.channelTo(address) ?? ChannelCredentials.createInsecure()
  }

  /** Judges a call by what came with it, and by its caller's certificate in a ring that has them: null lets it through. */
  refusal(path: string, metadata: Metadata, named?: Named | null): AuthRefusal | null {
    if (isOpen(path)) return null
    if (named != null && !mayCall(named.role, path)) return notFor(named.role, path)
    if (this.#asked === null) return null
    const token = tokenIn(metadata)
    if (token === null) return { code: status.UNAUTHENTICATED, details: `token is missing: ring ${this.#asked.ring}` }
    const read = this.#asked.read(token)
    if ('refused' in read) return { code: status.UNAUTHENTICATED, details: read.refused }
    if (mayCall(read.role, path)) return null
    return notFor(read.role, path)
  }
}

function notFor(role: Role, path: string): AuthRefusal {
  return { code: status.PERMISSION_DENIED, details: `role may not call ${path}: ${role}` }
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
        // Callers may use theirs again, for a call to somebody else.
        const own = metadata.clone()
        own.set(TOKEN_KEY, `${SCHEME}${token}`)
        next(own, listener)
      }
    })
}
