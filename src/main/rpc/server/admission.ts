/** Intercepts every call: refuses unauthorized callers, ends stalled calls, and keeps a hung server silent. */
import { type Metadata, ServerInterceptingCall } from '@grpc/grpc-js'
import type { ServerInterceptor } from '@grpc/grpc-js'
import { HALF_MESSAGE_TIMEOUT_MS, READ_TIMEOUT_MS } from '../../../shared/ring/limits'
import { Credentials, type AuthRefusal } from '../security/credentials'
import { LINK_PATH, OBSERVER_PATHS } from '../wire/protos'
import type { Named } from '../security/ring-tls'
import { endWhenHalf, endWhenUnread } from './stalled-calls'
import { grpcStatus } from '../wire/grpc-status'

type Call = Parameters<ServerInterceptor>[1]

/** A request stream ends after it has been idle for this multiple of the timeout for one message. */
const IDLE_FACTOR = 6

type Listener = (metadata: Metadata, pass: (metadata: Metadata) => void) => void

/** A refused call and its caller. */
export interface Refused extends AuthRefusal {
  readonly path: string
  /** The caller's `host:port`. */
  readonly peer: string
}

export interface AdmissionOptions {
  halfMessageMs?: number | undefined
  readMs?: number | undefined
  /** What callers must present. Default: nothing. */
  credentials?: Credentials | undefined
  onRefused?: ((refused: Refused) => void) | undefined
  /** The identity in the certificate of a peer (`host:port`); undefined without TLS. */
  named?: (peer: string) => Named | null | undefined
  /** Whether observers have separate credentials, which the observer service checks itself. */
  hasObservers?: () => boolean
}

/** Admission control for one server. */
export class Admission {
  readonly halfMessageMs: number
  readonly readMs: number
  /** While set, calls to any service are accepted but never answered. New links are held until the server resumes. */
  #silent = false
  #held: (() => void)[] = []
  readonly #credentials: Credentials
  readonly #onRefused: (refused: Refused) => void
  readonly #named: (peer: string) => Named | null | undefined
  readonly #hasObservers: () => boolean

  constructor(options: AdmissionOptions = {}) {
    const { halfMessageMs, readMs, credentials, onRefused, named, hasObservers } = options
    this.halfMessageMs = halfMessageMs ?? HALF_MESSAGE_TIMEOUT_MS
    this.readMs = readMs ?? READ_TIMEOUT_MS
    this.#credentials = credentials ?? Credentials.none
    this.#onRefused = onRefused ?? (() => undefined)
    this.#named = named ?? (() => undefined)
    this.#hasObservers = hasObservers ?? (() => false)
  }

  readonly interceptor: ServerInterceptor = ({ path, requestStream }, call) => {
    endWhenUnread(call, this.readMs)
    // A call to a hung server is never answered, even after it resumes. Observers are exempt, so they can resume it.
    if (this.#silent && path !== LINK_PATH && !path.startsWith(OBSERVER_PATHS))
      return new ServerInterceptingCall(call, { start: () => undefined })
    // Links have their own hello timeout, and a verified peer may stay silent.
    const waitAgain = path === LINK_PATH ? null : endWhenHalf(call, this.halfMessageMs)
    const isHeld = this.#silent && path === LINK_PATH
    const watchesMessages = requestStream && waitAgain !== null
    // Intercepting costs an eighth of a unary call, so skip it when possible.
    if (!isHeld && !watchesMessages && !this.#credentials.isRequired) return call as ServerInterceptingCall
    const onReceiveMessage = (message: unknown, pass: (message: unknown) => void): void => {
      waitAgain?.(IDLE_FACTOR * this.halfMessageMs)
      pass(message)
    }
    const listener = { ...this.#guard(path, call), ...(watchesMessages ? { onReceiveMessage } : {}) }
    return new ServerInterceptingCall(call, {
      start: (next) => (isHeld ? void this.#held.push(() => next(listener)) : next(listener))
    })
  }

  /** Whether `admits` reads the metadata. */
  get needsCredentials(): boolean {
    return this.#credentials.isRequired
  }

  /** Whether a unary call may bypass the interceptor. This reports nothing: a refusal is left to the interceptor. */
  admits(path: string, metadata: Metadata, peer: string): boolean {
    if (this.#silent) return false
    return !this.needsCredentials || this.#credentials.refusal(path, metadata, this.#named(peer)) === null
  }

  get hung(): boolean {
    return this.#silent
  }

  set hung(hung: boolean) {
    this.#silent = hung
    if (!hung) for (const next of this.#held.splice(0)) next()
  }

  /** Checks credentials before the rest of the call is read. */
  #guard(path: string, call: Call): { onReceiveMetadata?: Listener } {
    if (!this.#credentials.isRequired) return {}
    return {
      onReceiveMetadata: (metadata, pass) => {
        if (path.startsWith(OBSERVER_PATHS) && this.#hasObservers()) return pass(metadata)
        const refusal = this.#credentials.refusal(path, metadata, this.#named(call.getPeer()))
        if (refusal === null) return pass(metadata)
        call.sendStatus(grpcStatus(refusal))
        this.#onRefused({ code: refusal.code, details: refusal.details, path, peer: call.getPeer() })
      }
    }
  }
}
