/** A message port between two threads that sends large messages in chunks. */
import { turn } from './pace'
import { addPiece, inPieces, type Piece } from './pieces'

/** The other thread: a `Worker`, or `parentPort`. */
export interface Port {
  postMessage(message: unknown): void
  on(event: 'message', listener: (message: unknown) => void): unknown
}

/** The parts of a chunked message: the message without its long lists, one chunk, the end marker, and a chunk's ack. */
type Part<Message> = { rest: Message } | { piece: Piece } | { isWhole: true } | { isTaken: true }

/**
 * Sends long lists in chunks, because copying them at once would block both threads. The receiver handles one chunk per
 * tick and acknowledges it before the next is sent.
 */
export class ChunkedPort<Out extends object, In extends object> {
  readonly #port: Port
  readonly #onMessage: (message: In) => void
  readonly #keepsOrder: boolean
  #incoming: In | null = null
  #sending = 0
  #sent: Promise<void> = Promise.resolve()
  #taken: () => void = () => undefined

  /** With `keepsOrder`, a short message waits for any long one before it. */
  constructor(port: Port, onMessage: (message: In) => void, keepsOrder: boolean) {
    this.#port = port
    this.#onMessage = onMessage
    this.#keepsOrder = keepsOrder
    port.on('message', (message) => this.#receive(message as In | Part<In>))
  }

  /** Resolves when the message has been sent. */
  send(message: Out): Promise<void> | void {
    const apart = inPieces(message)
    if (apart === null && (this.#sending === 0 || !this.#keepsOrder)) return this.#port.postMessage(message)
    this.#sending++
    return (this.#sent = this.#sent.then(async () => {
      if (apart === null) this.#port.postMessage(message)
      else await this.#sendPieces(apart.rest, apart.pieces)
      this.#sending--
    }))
  }

  async #sendPieces(rest: Out, pieces: Iterable<Piece>): Promise<void> {
    this.#post({ rest })
    for (const piece of pieces) {
      const taken = new Promise<void>((resolve) => (this.#taken = resolve))
      this.#post({ piece })
      await taken
    }
    this.#post({ isWhole: true })
  }

  #post(part: Part<Out>): void {
    this.#port.postMessage(part)
  }

  #receive(message: In | Part<In>): void {
    if ('isTaken' in message) this.#taken()
    else if ('rest' in message) this.#incoming = message.rest
    else if ('piece' in message) {
      addPiece(this.#incoming, message.piece)
      void turn().then(() => this.#post({ isTaken: true }))
    } else if ('isWhole' in message) this.#onMessage(this.#incoming as In)
    else this.#onMessage(message)
  }
}
