/** Splits replies that are too long for one message into chunks. Unfetched chunks are eventually evicted. */
import { randomUUID } from 'node:crypto'
import { MAX_SNAPSHOT_CHARS } from '../../../shared/ring/limits'
import { LabFailure } from '../../host/protocol/failure'

/** The chunk size. At up to three bytes per character, it stays below the message size limit. */
const PART_CHARS = 1024 * 1024
/** How many unfinished replies are retained. The oldest is evicted first. */
const MAX_PENDING = 4

export interface ReplyChunk {
  value: string
  /** The handle of the remainder; empty after the last chunk. */
  rest: string
}

export class ChunkedReplies {
  readonly #pending = new Map<string, string>()
  readonly #partChars: number

  constructor(partChars = PART_CHARS) {
    this.#partChars = partChars
  }

  /** The first chunk of a value as JSON. Throws LabFailure if the value is too long to retain. */
  begin(value: unknown): ReplyChunk {
    const text = JSON.stringify(value)
    if (text.length > MAX_SNAPSHOT_CHARS)
      throw new LabFailure('invalid', `reply is too long: ${text.length} characters (limit ${MAX_SNAPSHOT_CHARS})`)
    return this.#cut(text)
  }

  /** The next chunk. Throws LabFailure for an unknown or evicted handle. */
  next(request: object): ReplyChunk {
    const { rest } = request as { rest?: unknown }
    const text = typeof rest === 'string' ? this.#pending.get(rest) : undefined
    if (text === undefined)
      throw new LabFailure('not-found', `rest of the reply is no longer available: ${String(rest).slice(0, 64)}`)
    this.#pending.delete(rest as string)
    return this.#cut(text)
  }

  #cut(text: string): ReplyChunk {
    if (text.length <= this.#partChars) return { value: text, rest: '' }
    // Do not split a surrogate pair.
    const isPair = /[\uD800-\uDBFF]/.test(text[this.#partChars - 1] as string)
    const end = this.#partChars - (isPair ? 1 : 0)
    const rest = randomUUID()
    this.#pending.set(rest, text.slice(end))
    const [oldest] = this.#pending.keys()
    if (this.#pending.size > MAX_PENDING && oldest !== undefined) this.#pending.delete(oldest)
    return { value: text.slice(0, end), rest }
  }
}
