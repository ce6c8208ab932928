/** Replies of the desktop door that may be a hundred megabytes: one message of that size would hold up the lab. */
import type { Reply } from './contract'

/** Stands for a reply whose JSON is fetched part by part. */
export interface LongReply {
  parts: number
}

/** The reply itself; `next` gets another part of its JSON, and null after the last one. */
export async function wholeReply(
  reply: Reply | LongReply,
  next: (parts: number) => Promise<string | null>
): Promise<Reply> {
  if (!('parts' in reply)) return reply
  const texts: string[] = []
  for (let text = await next(reply.parts); text !== null; text = await next(reply.parts)) texts.push(text)
  return JSON.parse(texts.join('')) as Reply
}
