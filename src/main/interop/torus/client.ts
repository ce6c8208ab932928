/** A gRPC client that calls Torus nodes as another Torus node would. */
import { Metadata, type ServiceError, status } from '@grpc/grpc-js'
import { ChordError } from '../../chord/errors'
import { sharedClientTo, type SharedClient } from '../../rpc/client/channel'
import { Credentials } from '../../rpc/security/credentials'
import { errorOf } from '../../rpc/wire/status'
import { type TorusAnswer, torusDefinition, type TorusMethod, type TorusRequest } from '../../rpc/server/torus-service'

/** Calls the Torus service. Calls resolve with the reply or reject with ChordError. */
export class TorusClient {
  readonly #clients = new Map<string, SharedClient>()
  readonly #metadata = new Metadata()
  readonly #credentials: Credentials
  #closed = false

  /** `token`, unless empty, is sent with every call. Lab nodes also require the ring's `credentials`. */
  constructor(token: string, credentials = Credentials.none) {
    this.#credentials = credentials
    if (token !== '') this.#metadata.set('x-auth-token', token)
  }

  async call<M extends TorusMethod>(
    address: string,
    method: M,
    request: TorusRequest<M>,
    timeoutMs: number
  ): Promise<TorusAnswer<M>> {
    // Nothing would release a new channel, and it would keep dialling its peer.
    if (this.#closed) throw new ChordError('cancelled', `client is closed: ${method} at ${address}`)
    const shared = this.#clients.get(address) ?? sharedClientTo(address, this.#credentials)
    this.#clients.set(address, shared)
    const { path, requestSerialize, responseDeserialize } = torusDefinition()[method]
    return new Promise((resolve, reject) => {
      shared.client.makeUnaryRequest(
        path,
        requestSerialize as (value: TorusRequest<M>) => Buffer,
        responseDeserialize as (bytes: Buffer) => TorusAnswer<M>,
        request,
        this.#metadata,
        { deadline: Date.now() + Math.max(1, timeoutMs) },
        (error, answer) => {
          if (error === null && answer !== undefined) return resolve(answer)
          reject(error === null ? new ChordError('internal', `no answer: ${address}`) : failureOf(error))
        }
      )
    })
  }

  /** Releases the client for a node that is no longer called. */
  forget(address: string): void {
    this.#clients.get(address)?.release()
    this.#clients.delete(address)
  }

  close(): void {
    this.#closed = true
    for (const address of [...this.#clients.keys()]) this.forget(address)
  }
}

/** Each language's gRPC has its own words for UNIMPLEMENTED, some of which do not say so. */
function failureOf({ code, details }: ServiceError): ChordError {
  return errorOf(code, code === status.UNIMPLEMENTED ? `unimplemented: ${details}` : details)
}

/** The timeout that Torus nodes use for calls. */
export const TORUS_TIMEOUT_MS = 5000
