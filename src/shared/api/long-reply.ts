/** Chunked replies over Electron IPC. A reply can reach 100 MB, and one message of that size would block the lab. */
import type { Reply } from './contract'

/** A placeholder for a reply whose JSON is fetched in parts. */
export interface LongReply {
  parts: number
}

/** Reassembles a reply. `next` fetches the next part of its JSON, or null after the last. */
export async function wholeReply(
  reply: Reply | LongReply,
  next: (parts: number) => Promise<string | null>
): Promise<Reply> {
  if (!('parts' in reply)) return reply
  const texts: string[] = []
  for (let text = await next(reply.parts); text !== null; text = await next(reply.parts)) texts.push(text)
  return JSON.parse(texts.join('')) as Reply
}
