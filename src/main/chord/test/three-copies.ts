/** A ring in memory with three copies of one key, and a say over single messages: what tests of views share. */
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

export interface Setting {
  readonly ring: MemoryRing
  /** The coordinator, the other two members in their order, and two nodes that are asked by clients. */
  readonly c: ChordNode
  readonly p: ChordNode
  readonly m: ChordNode
  readonly client: ChordNode
  readonly reader: ChordNode
  /** Says which messages get lost; none at first. Called once for each that is sent. */
  lose: (message: Message) => boolean
  /** Says which messages fail at once, for their connection broke; none at first. */
  breaks: (message: Message) => boolean
  /** Says how much later than the others a message leaves, ms. */
  delayMs: (message: Message) => number
  heldAt(node: ChordNode): string | undefined
  read(at: ChordNode): Promise<string | undefined>
}

/** A ring at rest whose key says `old` on all copies. */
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
  const nobody = 'nobody'
  ring.network.hang(nobody)
  for (const from of inOrder(ring)) {
    const transport = ring.network.transports.get(from.self.address)
    if (transport === undefined) continue
    const call = transport.call.bind(transport)
    transport.call = (to, method, request, timeoutMs) => {
      const message = { from, to: ring.nodes.get(to.id), method }
      if (all.breaks(message)) return Promise.reject(new ChordError('unavailable', 'connection broke'))
      const send = () => call(all.lose(message) ? { ...to, address: nobody } : to, method, request, timeoutMs)
      const ms = all.delayMs(message)
      if (ms === 0) return send()
      return new Promise<void>((resolve) => ring.clock.deadline(ms, () => resolve())).then(send)
    }
  }
  return all
}
