/** An in-memory ring with three replicas of one key and control over single messages, for the replication tests. */
import { MemoryRing } from './memory-ring'
import { after, bytes, inOrder, ownerOf, text, until } from './ring-keys'
import { ChordError } from '../errors'
import type { Method } from '../messages'
import type { ChordNode } from '../node'

export const KEY = 'key'

export interface Message {
  readonly from: ChordNode
  readonly to: ChordNode | undefined
  readonly method: Method
}

export interface MessageRules {
  /** Selects the messages that get lost; none by default. Called once per message. */
  lose: (message: Message) => boolean
  /** Selects the messages that fail immediately with a broken connection; none by default. */
  breaks: (message: Message) => boolean
  /** The extra delay of a message. */
  delayMs: (message: Message) => number
}

export interface Setting extends MessageRules {
  readonly ring: MemoryRing
  /** The coordinator, the other two members in order, and two nodes that clients call. */
  readonly c: ChordNode
  readonly p: ChordNode
  readonly m: ChordNode
  readonly client: ChordNode
  readonly reader: ChordNode
  heldAt(node: ChordNode): string | undefined
  read(at: ChordNode): Promise<string | undefined>
}

/** A stable ring whose key has the value `old` on all replicas. */
export async function setting(latencyMs = 5, nodes = 6, replicas = 3): Promise<Setting> {
  const ring = new MemoryRing({ replicas, latencyMs })
  await ring.start(nodes)
  const c = ownerOf(ring, KEY)
  const [p, m, client, reader] = [1, 2, 3, 4].map((steps) => after(ring, c, steps)) as [
    ChordNode,
    ChordNode,
    ChordNode,
    ChordNode
  ]
  await until(ring, () =>
    inOrder(ring).every((one) => one.views()?.every(({ members }) => members.length === replicas) === true)
  )
  await ring.finish(client.put(KEY, bytes('old'), 0, 5000, 'all'))
  const all: Setting = {
    ring,
    c,
    p,
    m,
    client,
    reader,
    lose: () => false,
    breaks: () => false,
    delayMs: () => 0,
    heldAt: ({ self }) => text(ring.stores.get(self.id)?.get(ring.hash(KEY), KEY)?.value),
    read: async (at) => text((await ring.finish(at.get(KEY))).record?.value)
  }
  intercept(ring, all)
  return all
}

/** Applies the rules, as they are at the time of each call, to the messages of the ring's current nodes. */
export function intercept(ring: MemoryRing, rules: Partial<MessageRules>): void {
  const unused = 'nobody'
  ring.network.hang(unused)
  for (const from of inOrder(ring)) {
    const transport = ring.network.transports.get(from.self.address)
    if (transport === undefined) continue
    const call = transport.call.bind(transport)
    transport.call = (to, method, request, timeoutMs) => {
      const message = { from, to: ring.nodes.get(to.id), method }
      if (rules.breaks?.(message)) return Promise.reject(new ChordError('unavailable', 'connection broke'))
      const send = () => call(rules.lose?.(message) ? { ...to, address: unused } : to, method, request, timeoutMs)
      const ms = rules.delayMs?.(message) ?? 0
      if (ms === 0) return send()
      return new Promise<void>((resolve) => ring.clock.deadline(ms, () => resolve())).then(send)
    }
  }
}
