/** An observer's way to a node's process: what it tells, and what it is asked. */
import type { Client, ClientReadableStream, ServiceError } from '@grpc/grpc-js'
import { ChordError } from '../../chord/errors'
import { clientTo } from './channel'
import type { Credentials } from '../security/credentials'
import type { Answer__Output } from '../generated/toruslab/Answer'
import type { Told__Output } from '../generated/toruslab/Told'
import { observerDefinition } from '../server/observer-service'
import { errorOf } from '../wire/status'

export interface ObserverListener {
  onMessage(told: Told__Output): void
  /** Told once: the stream is over. */
  over(why: ChordError): void
}

export class ObserverClient {
  readonly address: string
  readonly #client: Client

  constructor(address: string, credentials: Credentials) {
    this.address = address
    this.#client = clientTo(address, credentials)
  }

  /** Listens from the batch after `after` of `run` on, until the returned function is called or the stream is over. */
  observe(run: string, after: number, { onMessage: told, over }: ObserverListener): () => void {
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
    stream.on('data', told)
    stream.on('error', (cause: ServiceError) => end(this.#failure(cause)))
    stream.on('end', () => end(new ChordError('unavailable', `stream ended: ${this.address}`)))
    return () => {
      isOver = true
      stream.cancel()
    }
  }

  /** One command. Rejects with ChordError when no answer came. */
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

  #failure({ code, details }: ServiceError): ChordError {
    const { code: ours, message } = errorOf(code, details)
    return new ChordError(ours, `${message}: ${this.address}`)
  }
}
