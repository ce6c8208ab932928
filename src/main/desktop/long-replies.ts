/** Splits long replies into parts, and holds them until the page fetches them. */
import { commandsWhere } from '../../shared/api/commands'
import type { Reply } from '../../shared/api/contract'
import { jsonParts } from '../../shared/formats/json-parts'
import type { LongReply } from '../../shared/api/long-reply'
import { paced } from '../util/pace'

const LONG: ReadonlySet<unknown> = commandsWhere(({ returnsFile }) => returnsFile)
/** Characters per part. */
const PART_CHARS = 1024 * 1024

export class LongReplies {
  readonly #unread = new Map<number, AsyncGenerator<string>>()
  #count = 0

  /** What to send for a reply: the reply itself, or a handle for fetching its parts. */
  of(command: unknown, reply: Reply): Reply | LongReply {
    if (!LONG.has(command)) return reply
    this.#unread.set(++this.#count, partsOf(reply))
    return { parts: this.#count }
  }

  /** The next part of a reply, null when there is none. */
  async next(parts: unknown): Promise<string | null> {
    const next = await this.#unread.get(parts as number)?.next()
    if (next?.done === false) return next.value
    this.#unread.delete(parts as number)
    return null
  }
}

async function* partsOf(reply: Reply): AsyncGenerator<string> {
  let text = ''
  for await (const part of paced(jsonParts(reply))) {
    text += part
    if (text.length < PART_CHARS) continue
    yield text
    text = ''
  }
  yield text
}
