/** Answers that are longer than one message, in parts. What nobody comes for is forgotten. */
import { randomUUID } from 'node:crypto'
import { MAX_SNAPSHOT_CHARS } from '../../../shared/limits'
import { LabFailure } from '../failure'

/** A part in characters: three bytes each at most, which stays below the bound of a message. */
const PART_CHARS = 1024 * 1024
/** Answers whose rest is kept; the oldest goes first. */
const KEPT = 4

export interface ReplyChunk {
  value: string
  /** Name of what is left; empty when nothing is. */
  rest: string
}

export class ChunkedReplies {
  readonly #kept = new Map<string, string>()
  readonly #partChars: number

  constructor(partChars = PART_CHARS) {
    this.#partChars = partChars
  }

  /** The first part of a value as JSON. Throws LabFailure when it is too long to be kept. */
  begin(value: unknown): ReplyChunk {
    const text = JSON.stringify(value)
    if (text.length > MAX_SNAPSHOT_CHARS)
      throw new LabFailure('invalid', `answer is too long: ${text.length} characters (limit ${MAX_SNAPSHOT_CHARS})`)
    return this.#cut(text)
  }

  /** The next part. Throws LabFailure for a rest that is none, or is not kept any more. */
  next(request: object): ReplyChunk {
    const { rest } = request as { rest?: unknown }
    const text = typeof rest === 'string' ? this.#kept.get(rest) : undefined
    if (text === undefined)
      throw new LabFailure('not-found', `rest of an answer is not kept: ${String(rest).slice(0, 64)}`)
    this.#kept.delete(rest as string)
    return this.#cut(text)
  }

  #cut(text: string): ReplyChunk {
    if (text.length <= this.#partChars) return { value: text, rest: '' }
    // A character of two units stays whole.
    const isPair = /[\uD800-\uDBFF]/.test(text[this.#partChars - 1] as string)
    const end = this.#partChars - (isPair ? 1 : 0)
    const rest = randomUUID()
    this.#kept.set(rest, text.slice(end))
    const [oldest] = this.#kept.keys()
    if (this.#kept.size > KEPT && oldest !== undefined) this.#kept.delete(oldest)
    return { value: text.slice(0, end), rest }
  }
}
