/** What every call passes before its handler: who may not ask is turned away, a request that never becomes whole ends and so does an answer that nobody reads, and a hung server stays silent. */
import { type Metadata, ServerInterceptingCall } from '@grpc/grpc-js'
import type { ServerInterceptor } from '@grpc/grpc-js'
import { HALF_MESSAGE_TIMEOUT_MS, READ_TIMEOUT_MS } from '../../../shared/limits'
import { Credentials, type AuthRefusal } from '../security/credentials'
import { LINK_PATH, OBSERVER_PATHS } from '../wire/protos'
import type { Named } from '../security/ring-tls'
import { endWhenHalf, endWhenUnread } from './stalled-calls'

type Call = Parameters<ServerInterceptor>[1]

/** A stream whose requests pause for so many times as long as one may take is over. */
const IDLE_FACTOR = 6

type Listener = (metadata: Metadata, pass: (metadata: Metadata) => void) => void

/** A call that was turned away, and whose it was. */
export interface Refused extends AuthRefusal {
  readonly path: string
  /** `host:port` of the caller's end. */
  readonly peer: string
}

export interface AdmissionOptions {
  halfMessageMs?: number | undefined
  readMs?: number | undefined
  /** What callers have to show; nothing when left out. */
  credentials?: Credentials | undefined
  onRefused?: ((refused: Refused) => void) | undefined
  /** What the certificate of a peer (`host:port`) says; undefined without TLS. */
  named?: (peer: string) => Named | null | undefined
  /** Whether observers have to show something else, which their service asks for itself. */
  hasObservers?: () => boolean
}

/** Watches over the calls of one server. */
export class Admission {
  /** Accepts and never answers, whatever service is asked. Links that come meanwhile are taken up afterwards. */
  #silent = false
  #held: (() => void)[] = []
  readonly #halfMessageMs: number
  readonly #readMs: number
  readonly #credentials: Credentials
  readonly #onRefused: (refused: Refused) => void
  readonly #named: (peer: string) => Named | null | undefined
  readonly #hasObservers: () => boolean

  constructor(options: AdmissionOptions = {}) {
    const { halfMessageMs, readMs, credentials, onRefused, named, hasObservers } = options
    this.#halfMessageMs = halfMessageMs ?? HALF_MESSAGE_TIMEOUT_MS
    this.#readMs = readMs ?? READ_TIMEOUT_MS
    this.#credentials = credentials ?? Credentials.none
    this.#onRefused = onRefused ?? (() => undefined)
    this.#named = named ?? (() => undefined)
    this.#hasObservers = hasObservers ?? (() => false)
  }

  readonly interceptor: ServerInterceptor = ({ path, requestStream }, call) => {
    endWhenUnread(call, this.#readMs)
    // What is asked of a hung server is never answered, not even after it was resumed. Who hangs it can resume it.
    if (this.#silent && path !== LINK_PATH && !path.startsWith(OBSERVER_PATHS))
      return new ServerInterceptingCall(call, { start: () => undefined })
    // Links look after themselves: a hello has its own time, and silence of a proved peer is nothing wrong.
    const waitAgain = path === LINK_PATH ? null : endWhenHalf(call, this.#halfMessageMs)
    const isHeld = this.#silent && path === LINK_PATH
    const hearsMessages = requestStream && waitAgain !== null
    // To stand between a call and its handler costs an eighth of a unary call.
    if (!isHeld && !hearsMessages && !this.#credentials.isRequired) return call as ServerInterceptingCall
    const onReceiveMessage = (message: unknown, pass: (message: unknown) => void): void => {
      waitAgain?.(IDLE_FACTOR * this.#halfMessageMs)
      pass(message)
    }
    const listener = { ...this.#guard(path, call), ...(hearsMessages ? { onReceiveMessage } : {}) }
    return new ServerInterceptingCall(call, {
      start: (next) => (isHeld ? void this.#held.push(() => next(listener)) : next(listener))
    })
  }

  get hung(): boolean {
    return this.#silent
  }

  set hung(hung: boolean) {
    this.#silent = hung
    if (!hung) for (const next of this.#held.splice(0)) next()
  }

  /** Asks for credentials before anything else of the call is looked at. */
  #guard(path: string, call: Call): { onReceiveMetadata?: Listener } {
    if (!this.#credentials.isRequired) return {}
    return {
      onReceiveMetadata: (metadata, pass) => {
        if (path.startsWith(OBSERVER_PATHS) && this.#hasObservers()) return pass(metadata)
        const refusal = this.#credentials.refusal(path, metadata, this.#named(call.getPeer()))
        if (refusal === null) return pass(metadata)
        call.sendStatus(refusal)
        this.#onRefused({ ...refusal, path, peer: call.getPeer() })
      }
    }
  }
}
