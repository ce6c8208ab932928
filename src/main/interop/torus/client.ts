/** Asks Torus's nodes, as one of them would. */
import { Metadata, type ServiceError, status } from '@grpc/grpc-js'
import { ChordError } from '../../chord/errors'
import { sharedClientTo, type SharedClient } from '../../rpc/client/channel'
import { Credentials } from '../../rpc/security/credentials'
import { errorOf } from '../../rpc/wire/status'
import { type TorusAnswer, torusDefinition, type TorusMethod, type TorusRequest } from '../../rpc/server/torus-service'

/** Calls of Torus's service. Each ends with the answer or with a ChordError. */
export class TorusClient {
  readonly #clients = new Map<string, SharedClient>()
  readonly #metadata = new Metadata()
  readonly #credentials: Credentials

  /** `token` is shown with every call; nothing when it is empty. Our own nodes ask for the ring's `credentials` as well. */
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

  /** Lets go of a node that is not spoken to any more. */
  forget(address: string): void {
    this.#clients.get(address)?.release()
    this.#clients.delete(address)
  }

  close(): void {
    for (const address of [...this.#clients.keys()]) this.forget(address)
  }
}

/** Each language's gRPC has its own words for a service that is missing; `speaksAnother` knows these. */
function failureOf({ code, details }: ServiceError): ChordError {
  return errorOf(code, code === status.UNIMPLEMENTED ? `unimplemented: ${details}` : details)
}

/** Calls of Torus's nodes have this deadline, ms. */
export const TORUS_TIMEOUT_MS = 5000
