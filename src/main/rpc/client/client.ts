/** A client outside the ring: makes unary calls to one node, for the command line, tests and benchmarks. */
import type { Client, ServiceError } from '@grpc/grpc-js'
import type { Id, IdSpace } from '../../../shared/ring/ids'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { Consistency } from '../../../shared/ring/consistency'
import { ChordError } from '../../chord/errors'
import type { Method, RequestOf, ResponseOf } from '../../chord/messages'
import { readAsClient } from '../security/address'
import { clientTo } from './channel'
import { decode, encode } from '../wire/codec'
import type { Credentials } from '../security/credentials'
import { METHODS } from '../wire/messages'
import { asIs } from '../wire/protos'
import { errorOfStatus } from '../wire/grpc-status'

/** Calls resolve with the reply or reject with ChordError. Unlike a peer, a client needs only an address. */
export class RingClient {
  readonly address: string
  readonly #client: Client
  readonly #space: IdSpace
  readonly #timeoutMs: number

  /** `address` is `host:port`. `timeoutMs` is the default for calls; `credentials` are presented to the node. */
  constructor(
    address: string,
    options: { space?: IdSpace; timeoutMs?: number; credentials?: Credentials | undefined } = {}
  ) {
    this.address = address
    this.#space = options.space ?? SPACE_160
    this.#timeoutMs = options.timeoutMs ?? 5000
    this.#client = clientTo(address, options.credentials)
  }

  ping(): Promise<ResponseOf<'ping'>> {
    return this.call('ping', {})
  }

  neighbours(): Promise<ResponseOf<'neighbours'>> {
    return this.call('neighbours', {})
  }

  route(id: Id, avoid: Id[] = []): Promise<ResponseOf<'route'>> {
    return this.call('route', { id, avoid, near: false })
  }

  /** With `ttlMs` 0 the key never expires. */
  put(key: string, value: Uint8Array, ttlMs = 0, consistency: Consistency = 'quorum'): Promise<ResponseOf<'put'>> {
    return this.call('put', { key, value, ttlMs, consistency })
  }

  get(key: string, consistency: Consistency = 'quorum'): Promise<ResponseOf<'get'>> {
    return this.call('get', { key, consistency })
  }

  delete(key: string, consistency: Consistency = 'quorum'): Promise<ResponseOf<'delete'>> {
    return this.call('delete', { key, consistency })
  }

  lookup(id: Id): Promise<ResponseOf<'lookup'>> {
    return this.call('lookup', { id })
  }

  /** Calls any unary method by name. */
  call<M extends Method>(method: M, request: RequestOf<M>, timeoutMs = this.#timeoutMs): Promise<ResponseOf<M>> {
    const spec = METHODS[method]
    return new Promise((resolve, reject) => {
      const bytes = encode(this.#space, spec.request, request)
      const deadline = timeoutMs === Infinity ? Infinity : Date.now() + timeoutMs
      this.#client.makeUnaryRequest(spec.path, asIs, asIs, bytes, { deadline }, (error, reply) => {
        if (error !== null) return reject(this.#failure(error))
        try {
          resolve(readAsClient(() => decode(this.#space, spec.response, reply!)))
        } catch (cause) {
          reject(ChordError.from(cause))
        }
      })
    })
  }

  close(): void {
    this.#client.close()
  }

  #failure(error: ServiceError): ChordError {
    const failure = errorOfStatus(error)
    const { code, message, reasonCode } = failure
    switch (reasonCode) {
      case 'connection-refused':
      case 'no-listener':
        return new ChordError(code, `no node answers at: ${this.address}`, { reasonCode: 'no-listener' })
      case 'certificate':
      case 'no-connection':
      case 'connection-broke':
        return new ChordError(code, `node unreachable: ${this.address}: ${message}`, { reasonCode })
      default:
        return failure
    }
  }
}
