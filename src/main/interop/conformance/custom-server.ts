/** A gRPC server with only some of the unary methods, like a custom node. */
import { Server, ServerCredentials } from '@grpc/grpc-js'
import type { ServerUnaryCall, UntypedServiceImplementation, sendUnaryData } from '@grpc/grpc-js'
import { SPACE_160 } from '../../../shared/ring/ids'
import { ChordError } from '../../chord/errors'
import type { Method, RequestOf, ResponseOf } from '../../chord/messages'
import { surviveGoaways } from '../../rpc/server/goaway'
import { decode, encode } from '../../rpc/wire/codec'
import { METHODS } from '../../rpc/wire/messages'
import { asIs } from '../../rpc/wire/protos'
import { statusObject } from '../../rpc/wire/status'

/** The server's handlers. They throw ChordError. */
export type CustomHandlers = { [M in Method]?: (request: RequestOf<M>) => ResponseOf<M> | Promise<ResponseOf<M>> }

export class CustomServer {
  readonly #server: Server
  readonly address: string

  /** Listens on a free port of 127.0.0.1. `refused` is called for each request that fails or cannot be decoded. */
  static async start(
    answers: CustomHandlers,
    refused: (method: Method, error: ChordError) => void = () => undefined
  ): Promise<CustomServer> {
    surviveGoaways()
    const server = new Server()
    for (const name of Object.keys(answers) as Method[]) addMethod(server, name, answers[name] as never, refused)
    const port = await new Promise<number>((resolve, reject) =>
      server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error)
      )
    )
    return new CustomServer(server, `127.0.0.1:${port}`)
  }

  private constructor(server: Server, address: string) {
    this.#server = server
    this.address = address
  }

  /** Aborts every connection. */
  close(): void {
    this.#server.forceShutdown()
  }
}

function addMethod<M extends Method>(
  server: Server,
  name: M,
  answer: (request: RequestOf<M>) => ResponseOf<M> | Promise<ResponseOf<M>>,
  refused: (method: Method, error: ChordError) => void
): void {
  const { path, request, response } = METHODS[name]
  const definition = {
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: asIs,
    requestDeserialize: asIs,
    responseSerialize: asIs,
    responseDeserialize: asIs
  }
  const handle = async (call: ServerUnaryCall<Buffer, Buffer>, reply: sendUnaryData<Buffer>): Promise<void> => {
    try {
      reply(null, encode(SPACE_160, response, await answer(decode(SPACE_160, request, call.request))))
    } catch (cause) {
      const error = ChordError.from(cause)
      refused(name, error)
      reply(statusObject(error))
    }
  }
  server.addService({ [name]: definition }, { [name]: handle } as UntypedServiceImplementation)
}
