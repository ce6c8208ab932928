import { setImmediate as turn } from 'node:timers/promises'
import { MessageChannel } from 'node:worker_threads'
import { afterEach, expect, test } from 'vitest'
import { ChunkedPort } from './chunked-port'

interface Message {
  name: string
  items: string[]
}

let channel: MessageChannel | undefined
afterEach(() => channel?.port1.close())

const LONG = { name: 'long', items: Array.from({ length: 100_000 }, (_, i) => `${i}`) }
const SHORT = { name: 'short', items: [] }

/** Sends messages across a port. Returns what arrived, in order, and how many event-loop ticks passed. */
async function travelled(
  messages: readonly Message[],
  keepsOrder: boolean
): Promise<{ came: Message[]; turns: number }> {
  channel = new MessageChannel()
  const { port1, port2 } = channel
  const came: Message[] = []
  new ChunkedPort<Message, Message>(port2, (message) => void came.push(message), false)
  const sender = new ChunkedPort<Message, Message>(port1, () => undefined, keepsOrder)
  for (const message of messages) void sender.send(message)
  let turns = 0
  for (; came.length < messages.length; turns++) await turn()
  return { came, turns }
}

test('a long message arrives complete, without blocking the event loop', async () => {
  const { came, turns } = await travelled([LONG], false)
  expect(came).toEqual([LONG])
  // One for each piece at least.
  expect(turns).toBeGreaterThan(5)
})

test('a short message waits for a long one if order is required, and otherwise overtakes it', async () => {
  const names = async (keepsOrder: boolean) =>
    (await travelled([LONG, SHORT, LONG], keepsOrder)).came.map(({ name }) => name)
  expect(await names(true)).toEqual(['long', 'short', 'long'])
  expect(await names(false)).toEqual(['short', 'long', 'long'])
})
