/** The client of a node's observer service: streams its batches and sends it commands. */
import type { Client, ClientReadableStream, ServiceError } from '@grpc/grpc-js'
import { ChordError } from '../../chord/errors'
import { clientTo } from './channel'
import type { Credentials } from '../security/credentials'
import type { Answer__Output } from '../generated/toruslab/Answer'
import type { Told__Output } from '../generated/toruslab/Told'
import { observerDefinition } from '../server/observer-service'
import { errorOfStatus } from '../wire/grpc-status'

export interface ObserverListener {
  onMessage(message: Told__Output): void
  /** Called once, when the stream ends. */
  over(why: ChordError): void
}

export class ObserverClient {
  readonly address: string
  readonly #client: Client
  readonly #onExpired: (why: string) => void

  /** `onExpired` is called whenever the node refuses the stream or a command because the token has expired. */
  constructor(address: string, credentials: Credentials, onExpired: (why: string) => void = () => undefined) {
    this.#onExpired = onExpired
    this.address = address
    this.#client = clientTo(address, credentials)
  }

  /** Streams the batches of `run` that follow `after`, until the stream ends or the returned function is called. */
  observe(run: string, after: number, { onMessage: message, over }: ObserverListener): () => void {
    const { path, requestSerialize, responseDeserialize } = observerDefinition().Observe
    const stream: ClientReadableStream<Told__Output> = this.#client.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      { run, after },
      { deadline: Infinity }
    )
    let isOver = false
    const end = (why: ChordError): void => {
      if (isOver) return
      isOver = true
      over(why)
    }
    stream.on('data', message)
    stream.on('error', (cause: ServiceError) => end(this.#failure(cause)))
    stream.on('end', () =>
      end(new ChordError('unavailable', `stream ended: ${this.address}`, { reasonCode: 'stream-ended' }))
    )
    return () => {
      isOver = true
      stream.cancel()
    }
  }

  /** Sends one command. Rejects with ChordError if there is no reply. */
  call(command: string, request: string, timeoutMs: number): Promise<Answer__Output> {
    const { path, requestSerialize, responseDeserialize } = observerDefinition().Ask
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        { command, request },
        { deadline: timeoutMs === Infinity ? Infinity : Date.now() + timeoutMs },
        (error, answer) => {
          if (error !== null) reject(this.#failure(error))
          else resolve(answer as Answer__Output)
        }
      )
    })
  }

  close(): void {
    this.#client.close()
  }

  #failure(error: ServiceError): ChordError {
    const { code, message, reasonCode } = errorOfStatus(error)
    if (reasonCode === 'token-expired') this.#onExpired(message)
    return new ChordError(code, `${message}: ${this.address}`, { reasonCode })
  }
}
