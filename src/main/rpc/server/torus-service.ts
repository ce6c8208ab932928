/** The Torus service on a node's port: decoding, encoding and the token check. A handler implements the methods. */
import { createHash, timingSafeEqual } from 'node:crypto'
import { type MethodDefinition, status, type UntypedServiceImplementation } from '@grpc/grpc-js'
import type { handleUnaryCall, ServerUnaryCall, ServiceDefinition } from '@grpc/grpc-js'
import { ChordError } from '../../chord/errors'
import type { ChordServiceDefinition } from '../generated/protogen/ChordService'
import { asIs, protos } from '../wire/protos'

/** The method names, without the index signature that the generated definition also has. */
export type TorusMethod = keyof {
  [M in keyof ChordServiceDefinition as string extends M ? never : number extends M ? never : M]: 1
}
type Definition<M extends TorusMethod> = ChordServiceDefinition[M]
/** The message types of each method, as written and as read. */
export type TorusRequest<M extends TorusMethod> = Parameters<Definition<M>['requestSerialize']>[0]
export type TorusReceived<M extends TorusMethod> = ReturnType<Definition<M>['requestDeserialize']>
export type TorusResponse<M extends TorusMethod> = Parameters<Definition<M>['responseSerialize']>[0]
export type TorusAnswer<M extends TorusMethod> = ReturnType<Definition<M>['responseDeserialize']>

/** One function for each of the 22 methods. The message of a thrown error is sent to the caller. */
export type TorusMethods = {
  [M in TorusMethod]: (request: TorusReceived<M>, timeoutMs: number) => Promise<TorusResponse<M>> | TorusResponse<M>
}

const TOKEN_KEY = 'x-auth-token'

/** The service definition from proto-loader. */
export function torusDefinition(): { [M in TorusMethod]: ChordServiceDefinition[M] } {
  return protos()['protogen.ChordService'] as unknown as ChordServiceDefinition
}

/** The service with raw bytes as messages, so that the handler can decode them and report decoding errors. */
export function rawTorusService(): ServiceDefinition {
  return Object.fromEntries(
    Object.entries(torusDefinition()).map(([name, definition]) => [
      name,
      {
        ...definition,
        requestSerialize: asIs,
        requestDeserialize: asIs,
        responseSerialize: asIs,
        responseDeserialize: asIs
      }
    ])
  ) as unknown as ServiceDefinition
}

export interface TorusServiceOptions {
  /** The current handlers; null while the node is starting. */
  methods(): TorusMethods | null
  /** Whether the server has crashed, after which no reply is sent. */
  gone(): boolean
  /** Resolves when the caller has read enough of its earlier replies. */
  capacity(call: ServerUnaryCall<Buffer, Buffer>): Promise<void>
  /** The token that callers must present; none if empty. */
  readonly token: string
}

/** Methods whose replies carry values. Only a few such replies may be in flight to a caller that does not read. */
const LARGE_ANSWERS: ReadonlySet<TorusMethod> = new Set<TorusMethod>(['Get', 'GetReplica', 'TransferKeys'])

/** Implements the Torus service. */
export function torusImplementation(options: TorusServiceOptions): UntypedServiceImplementation {
  const definitions = Object.entries(torusDefinition()) as [TorusMethod, AnyDefinition][]
  return Object.fromEntries(
    definitions.map(([name, definition]): [string, handleUnaryCall<Buffer, Buffer>] => [
      name,
      async (call, callback) => {
        let bytes: Buffer
        try {
          bytes = await answer(call, name, definition, options)
        } catch (cause) {
          if (!options.gone()) callback(failure(cause))
          return
        }
        if (!options.gone()) callback(null, bytes)
      }
    ])
  )
}

type AnyDefinition = MethodDefinition<object, object>

async function answer(
  call: ServerUnaryCall<Buffer, Buffer>,
  name: TorusMethod,
  definition: AnyDefinition,
  { methods, capacity, token }: TorusServiceOptions
): Promise<Buffer> {
  checkToken(token, call.metadata.get(TOKEN_KEY)[0])
  const request = read(definition, call.request)
  const handlers = methods()
  if (handlers === null) throw new Refused(status.UNAVAILABLE, 'node is starting')
  if (LARGE_ANSWERS.has(name)) await capacity(call)
  const deadline = call.getDeadline()
  const timeoutMs = deadline === Infinity ? Infinity : Math.max(1, Number(deadline) - Date.now())
  const handler = handlers[name] as (request: object, timeoutMs: number) => Promise<object> | object
  return definition.responseSerialize(await handler(request, timeoutMs))
}

function checkToken(token: string, shown: unknown): void {
  if (token === '') return
  if (shown === undefined) throw new Refused(status.UNAUTHENTICATED, 'missing auth token')
  if (!timingSafeEqual(digest(token), digest(String(shown)))) {
    throw new Refused(status.UNAUTHENTICATED, 'invalid auth token')
  }
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}

/** Decodes a message. Strings must be valid UTF-8: lossy decoding would merge two keys into one. */
function read(definition: AnyDefinition, bytes: Buffer): object {
  let request: object
  try {
    request = definition.requestDeserialize(bytes)
  } catch (cause) {
    throw new Refused(status.INVALID_ARGUMENT, `message is malformed: ${ChordError.from(cause).message}`)
  }
  for (const [name, value] of Object.entries(request)) {
    if (typeof value === 'string' && !bytes.includes(Buffer.from(value, 'utf8'))) {
      throw new Refused(status.INVALID_ARGUMENT, `text is not UTF-8: ${name}`)
    }
  }
  return request
}

class Refused extends Error {
  readonly code: status

  constructor(code: status, message: string) {
    super(message)
    this.code = code
  }
}

/** Like Torus nodes, reports every handler failure as UNKNOWN. */
function failure(cause: unknown): { code: status; details: string } {
  if (cause instanceof Refused) return { code: cause.code, details: cause.message }
  return { code: status.UNKNOWN, details: ChordError.from(cause).message }
}
