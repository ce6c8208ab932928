/**
 * Schedules in which a node lacks an old record that no client deleted, while the range has a tombstone horizon. Each
 * leaves the ring free to heal, and the key must then still be readable.
 */
import { addToId, inArc } from '../../../../shared/ring/ids'
import type { ChordNode } from '../../node'
import type { View } from '../../replication/view'
import type { MemoryRing } from '../memory-ring'
import { bytes, inOrder, until } from '../ring-keys'
import { intercept, KEY, type MessageRules } from '../three-replicas'

/** The minimum lifetime of a tombstone in these rings. */
export const TOMBSTONE_MS = 10_000

/** Creates a node whose id lies `offset` after the key's. */
const nodeAt = (ring: MemoryRing, offset: number): ChordNode =>
  ring.make(`node-${offset}`, addToId(ring.space, ring.hash(KEY), BigInt(offset)))

export const holdsKey = (ring: MemoryRing, { self }: ChordNode): boolean =>
  ring.stores.get(self.id)?.get(ring.hash(KEY), KEY) !== undefined

/** The newest view of the key that a node knows. */
export function viewAt(ring: MemoryRing, node: ChordNode): View {
  const keyId = ring.hash(KEY)
  const { views } = node.handle('viewsOf', { start: addToId(ring.space, keyId, -1n), end: keyId }, 0) as {
    views: readonly View[]
  }
  return views.find(({ start, end }) => inArc(start, keyId, end)) as View
}

/** Starts a ring in which the key has the value `old`, and is older than the tombstone horizon of its view. */
export async function startWithHorizon(ring: MemoryRing, offsets: readonly number[]): Promise<ChordNode[]> {
  const nodes = offsets.map((offset) => nodeAt(ring, offset))
  const [owner] = nodes as [ChordNode]
  await ring.startAll(nodes)
  await ring.clock.run(1000)
  await ring.finish(owner.put(KEY, bytes('old'), 0, 5000, 'all'))
  await ring.finish(owner.delete('another key'))
  await until(ring, () => inOrder(ring).some((node) => viewAt(ring, node)?.forgottenMs > 0))
  await ring.clock.run(1000)
  return nodes
}

/** A firewall splits the view (C, P, M) into (C, P) and (M). Both have the same epoch, and M's wins the tie. */
async function split(ring: MemoryRing): Promise<[ChordNode, ChordNode, ChordNode]> {
  const [c, p, m] = (await startWithHorizon(ring, [100, 200, 300])) as [ChordNode, ChordNode, ChordNode]
  const { epoch } = viewAt(ring, c)
  const [left, right] = [[c, p], [m]].map((side) => side.map(({ self }) => self.address)) as [string[], string[]]
  ring.network.refuses = (...ends) => [left, right].every((side) => ends.some((one) => side.includes(one)))
  await until(ring, () => [c, m].every((node) => viewAt(ring, node).epoch === epoch + 1))
  return [c, p, m]
}

/** C learns of M's view and hands its records to M. Then it recovers a successor of its own view. */
export async function regainsAfterHandOff(ring: MemoryRing): Promise<void> {
  const [c, p, m] = await split(ring)
  const rules: Partial<MessageRules> = {
    // M's view stays as it is, and C's attempts to replace its own fail until it has dropped the key.
    lose: ({ from, to, method }) =>
      (from === m && method === 'branches') ||
      (from === c && method === 'prepare' && holdsKey(ring, c)) ||
      (to === p && method === 'install' && holdsKey(ring, c))
  }
  intercept(ring, rules)
  ring.network.refuses = () => false
  await c.handle('install', { views: [viewAt(ring, m)] }, 500)
  await until(ring, () => !holdsKey(ring, c))
  await until(ring, () => c.coordinates(ring.hash(KEY)))
  await ring.clock.run(1000)
  rules.lose = () => false
}

/**
 * The same split, but the view that is announced late was decided by other nodes. C copies the range to a joining node
 * and makes it the coordinator. That node learns only M's view, and hands the copy to M.
 */
export async function joinsAfterHandOff(ring: MemoryRing): Promise<void> {
  const [c, , m] = await split(ring)
  const joiner = nodeAt(ring, 50)
  const rules: Partial<MessageRules> = {
    lose: ({ from, to, method }) =>
      (from === m && method === 'branches') ||
      (to === joiner && method === 'install') ||
      (from === joiner && to !== m && method === 'viewsOf')
  }
  intercept(ring, rules)
  void joiner.join([c.self])
  await until(ring, () => viewAt(ring, c).members[0]?.id === joiner.self.id)
  await joiner.handle('install', { views: [viewAt(ring, m)] }, 500)
  await until(ring, () => !holdsKey(ring, joiner))
  rules.lose = () => false
  await joiner.handle('install', { views: [viewAt(ring, c)] }, 500)
  await ring.clock.run(1000)
  ring.network.refuses = () => false
}
