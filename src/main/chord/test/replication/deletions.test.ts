/** A deleted key stays deleted, whatever a disk brings back. */
import type { MemoryTransport } from '../../../sim/memory-network'
import { MemoryRing } from '../memory-ring'
import { after, bytes, fill, inOrder, missing, ownerOf, text, until } from '../ring-keys'
import { addToId } from '../../../../shared/ring/ids'
import { MemoryStore } from '../../../store/memory-store'
import type { StoredRecord } from '../../messages'
import type { ChordNode } from '../../node'
import type { Store } from '../../ports'
import { pause } from '../../timers'
import { expect, test } from 'vitest'

const KEY = 'key'
const TOMBSTONE_MS = 10_000

async function rest(ring: MemoryRing, replicas: number): Promise<void> {
  await ring.settle()
  if (replicas === 1) return void (await ring.clock.run(5000))
  await until(ring, () =>
    inOrder(ring).every((node) =>
      (node.views() ?? []).every(({ members, state }) => members.length === replicas && state === 'serving')
    )
  )
}

test.each<[string, 'owner' | 'third', readonly number[], boolean]>([
  ['stays at three copies', 'owner', [], false],
  ['goes to one copy', 'owner', [1], false],
  ['goes to one copy', 'third', [1], false],
  ['goes to one copy, and another node joins', 'third', [1], true],
  ['goes to one copy and back to three', 'owner', [1, 3], false],
  ['goes to one copy and back to three', 'third', [1, 3], false],
  ['goes to one copy and back to three, and another node joins', 'third', [1, 3], true]
])(
  'a deleted key stays deleted while the ring %s, and the %s is back with its disk (%j, joiner: %s)',
  async (_name, who, changes, joins) => {
    const ring = new MemoryRing({ replicas: 3, tombstoneMs: TOMBSTONE_MS })
    await ring.start(6)
    await rest(ring, 3)
    const owner = ownerOf(ring, KEY)
    const client = after(ring, owner, 4)
    await ring.finish(client.put(KEY, bytes('old'), 0, 5000, 'all'))
    const gone = who === 'owner' ? owner : after(ring, owner, 2)
    const disk = ring.stores.get(gone.self.id)
    ring.crash(gone)
    await rest(ring, 3)
    await ring.finish(client.delete(KEY))
    await ring.clock.run(4 * TOMBSTONE_MS)
    const held = (node: ChordNode): unknown => ring.stores.get(node.self.id)?.get(ring.hash(KEY), KEY)
    expect(inOrder(ring).some((node) => held(node) !== undefined)).toBe(false)
    let replicas = 3
    for (const next of changes) {
      for (const node of inOrder(ring)) node.setReplicas(next)
      ring.replicas = replicas = next
      await rest(ring, replicas)
    }
    if (joins) {
      void ring.make('joiner', ring.hash(KEY)).join([client.self])
      await rest(ring, replicas)
    }
    void ring.make(gone.self.address, gone.self.id, disk).join([client.self])
    await rest(ring, replicas)
    await ring.clock.run(4 * TOMBSTONE_MS)
    const found = await ring.finish(client.get(KEY))
    expect(text(found.record?.value)).toBe(undefined)
  }
)

test('a record that returns from disk after its view was lost is not treated as deleted, however late it comes', async () => {
  const ring = new MemoryRing({ replicas: 3, tombstoneMs: TOMBSTONE_MS })
  await ring.start(8)
  await rest(ring, 3)
  const owner = ownerOf(ring, KEY)
  const client = after(ring, owner, 4)
  const other = Array.from({ length: 1000 }, (_, i) => `other-${i}`).find(
    (key) => ownerOf(ring, key) === owner
  ) as string
  await ring.finish(client.put(KEY, bytes('kept'), 0, 5000, 'all'))
  const disk = ring.stores.get(owner.self.id)
  for (const one of [0, 1, 2].map((steps) => after(ring, owner, steps))) ring.crash(one)
  await rest(ring, 3)
  // Another key in the range is deleted, and enough time passes for tombstones to be collected.
  await ring.finish(client.put(other, bytes('x'), 0, 60_000))
  await ring.finish(client.delete(other))
  await ring.clock.run(10 * TOMBSTONE_MS)
  void ring.make(owner.self.address, owner.self.id, disk).join([client.self])
  await rest(ring, 3)
  await ring.clock.run(TOMBSTONE_MS)
  expect(text((await ring.finish(client.get(KEY))).record?.value)).toBe('kept')
})

const SIDES: [replicas: number, apart: number[], writesApart: boolean][] = [
  [2, [0, 5], true],
  [2, [0, 5], false],
  [3, [0, 5], true],
  [3, [0, 5], false],
  [3, [2, 3], true],
  [3, [3, 4, 5], true]
]

test.each(SIDES)(
  'a write is not treated as deleted after a firewall splits its view (%i copies, %j apart, written there: %s)',
  async (replicas, apart, writesApart) => {
    const ring = new MemoryRing({ replicas, tombstoneMs: TOMBSTONE_MS })
    await ring.start(7)
    await rest(ring, replicas)
    const owner = ownerOf(ring, KEY)
    const other = Array.from({ length: 1000 }, (_, i) => `other-${i}`).find(
      (key) => ownerOf(ring, key) === owner
    ) as string
    const side = apart.map((steps) => after(ring, owner, steps))
    const isApart = (address: string): boolean => side.some(({ self }) => self.address === address)
    const clients = [side[0], inOrder(ring).find((node) => !side.includes(node))] as ChordNode[]
    const [writer, deleter] = (writesApart ? clients : clients.reverse()) as [ChordNode, ChordNode]
    // The views are older than the week for which absent members are awaited.
    ring.clock.wall = () => 1_700_000_000_000 + ring.clock.now() + 30 * 24 * 3_600_000
    await ring.clock.run(30_000)
    ring.network.refuses = (from, to) => isApart(from) !== isApart(to)
    await ring.clock.run(20_000)
    await ring.finish(writer.put(KEY, bytes('kept'), 0))
    // Each collected tombstone raises the epoch, so the deleting side's views win.
    for (let i = 0; i < 8; i++) {
      await ring.finish(deleter.delete(other))
      await ring.clock.run(5 * TOMBSTONE_MS)
    }
    ring.network.refuses = () => false
    await rest(ring, replicas)
    await ring.clock.run(5 * TOMBSTONE_MS)
    expect(text((await ring.finish(deleter.get(KEY))).record?.value)).toBe('kept')
  }
)

test('an old replica of a deleted key is removed promptly, although an adjacent view waits for an unresponsive node', async () => {
  const ring = new MemoryRing({ replicas: 2, tombstoneMs: TOMBSTONE_MS })
  await ring.start(8)
  await rest(ring, 2)
  const owner = ownerOf(ring, KEY)
  const [holder, silent, client] = [1, 2, 4].map((steps) => after(ring, owner, steps)) as [
    ChordNode,
    ChordNode,
    ChordNode
  ]
  await ring.finish(client.put(KEY, bytes('old'), 0, 5000, 'all'))
  ring.network.cutOff(silent.self.address)
  await ring.clock.run(10_000)
  // From now on the joining node and the owner store the key, and the holder's replica is stale.
  const joiner = ring.make('joiner', ring.hash(KEY))
  void joiner.join([client.self])
  await until(ring, () => joiner.views()?.some(({ members }) => members.length === 2) === true)
  await ring.finish(client.delete(KEY))
  const held = (): unknown => ring.stores.get(holder.self.id)?.get(ring.hash(KEY), KEY)
  expect(held()).toBeDefined()
  await ring.clock.run(10_000)
  expect(held()).toBe(undefined)
})

test("a node that gave a range away does not treat a slow learner's records as deleted", async () => {
  const ring = new MemoryRing({ tombstoneMs: TOMBSTONE_MS })
  const [giver] = (await ring.start(1)) as [ChordNode]
  const keys = await fill(ring, 200)
  await ring.finish(giver.delete('another key'))
  await ring.clock.run(4 * TOMBSTONE_MS)
  const [slow, quick] = [2n, 1n].map((back) =>
    ring.make(`joiner-${back}`, addToId(ring.space, giver.self.id, -back))
  ) as [ChordNode, ChordNode]
  const transport = ring.network.transports.get(giver.self.address) as MemoryTransport
  const call = transport.call.bind(transport)
  transport.call = async (to, method, request, timeoutMs) => {
    if (to.id === slow.self.id && method === 'branches') await pause(ring.clock, 1000)
    return call(to, method, request, timeoutMs)
  }
  void slow.join([giver.self])
  await until(ring, () => ring.stores.get(slow.self.id)?.size === keys.length)
  void quick.join([giver.self])
  await ring.clock.run(5000)
  await rest(ring, 1)
  expect(await missing(ring, keys)).toEqual([])
})

test.each([1, 3])(
  'a ring that starts again from its disks keeps all keys, though one was deleted (%i copies)',
  async (replicas) => {
    const ring = new MemoryRing({ replicas, tombstoneMs: TOMBSTONE_MS })
    await ring.start(6)
    await rest(ring, replicas)
    const keys = await fill(ring, 60)
    const first = ownerOf(ring, 'deleted')
    await ring.finish(first.delete('deleted'))
    const nodes = [first, ...inOrder(ring).filter((node) => node !== first)]
    const disks = nodes.map(({ self }) => ring.stores.get(self.id))
    for (const node of nodes) ring.crash(node)
    await ring.clock.run(2 * TOMBSTONE_MS)
    const [again, ...others] = nodes.map(({ self }, i) => ring.make(self.address, self.id, disks[i])) as [ChordNode]
    again.bootstrap()
    await ring.clock.run(100)
    for (const node of others as ChordNode[]) void node.join([again.self])
    await rest(ring, replicas)
    await ring.clock.run(TOMBSTONE_MS)
    expect(await missing(ring, keys)).toEqual([])
  }
)

test('a learner during failover does not become a member while it holds a deleted key', async () => {
  const ring = new MemoryRing({ replicas: 3, tombstoneMs: TOMBSTONE_MS, latencyMs: 5 })
  await ring.start(6)
  await rest(ring, 3)
  const [owner, successor, , learner, client] = [0, 1, 2, 3, 4].map((steps) =>
    after(ring, ownerOf(ring, KEY), steps)
  ) as ChordNode[] as [ChordNode, ChordNode, ChordNode, ChordNode, ChordNode]
  await ring.finish(client.put(KEY, bytes('old'), 0, 5000, 'all'))
  const old = ring.stores.get(owner.self.id)?.get(ring.hash(KEY), KEY) as StoredRecord
  await ring.finish(client.delete(KEY))
  await ring.clock.run(4 * TOMBSTONE_MS)
  const store = ring.stores.get(learner.self.id) as Store
  // As if restored from disk.
  store.set(old)
  ring.network.delayOf = (_, to) => (to === learner.self.address ? 60 : 5)
  ring.crash(owner)
  const isMember = ({ id }: { id: string }): boolean => id === learner.self.id
  await until(ring, () => successor.views().some(({ end, members }) => end === owner.self.id && members.some(isMember)))
  expect(store.get(old.keyId, KEY)?.deleted).not.toBe(false)
})

test('an old tombstone from disk does not delete the keys of nodes that join a moment later', async () => {
  const ring = new MemoryRing({ tombstoneMs: TOMBSTONE_MS })
  await ring.start(2)
  const keys = await fill(ring, 40)
  const deleter = ownerOf(ring, 'deleted')
  await ring.finish(deleter.delete('deleted'))
  const nodes = [deleter, after(ring, deleter)]
  const disks = nodes.map(({ self }) => ring.stores.get(self.id))
  for (const node of nodes) ring.crash(node)
  await ring.clock.run(2 * TOMBSTONE_MS)
  // It has no disk, and gives nearly the whole ring to the first node that joins.
  const first = ring.make('in memory', addToId(ring.space, deleter.self.id, 1n))
  first.bootstrap()
  for (const [i, { self }] of nodes.entries()) {
    void ring.make(self.address, self.id, disks[i]).join([first.self])
    await rest(ring, 1)
  }
  expect(await missing(ring, keys)).toEqual([])
})

test("the first node of a restarting ring waits for the other nodes' keys, however late they come", async () => {
  const ring = new MemoryRing({ tombstoneMs: TOMBSTONE_MS })
  await ring.start(2)
  const keys = await fill(ring, 40)
  const deleter = ownerOf(ring, 'deleted')
  const late = after(ring, deleter)
  await ring.finish(deleter.delete('deleted'))
  const [own, theirs] = [deleter, late].map(({ self }) => ring.stores.get(self.id))
  for (const node of [deleter, late]) ring.crash(node)
  const first = ring.make(deleter.self.address, deleter.self.id, own)
  first.bootstrap(true)
  await ring.clock.run(4 * TOMBSTONE_MS)
  void ring.make(late.self.address, late.self.id, theirs).join([first.self])
  await rest(ring, 1)
  expect(await missing(ring, keys)).toEqual([])
})

test("a node's tombstone horizon from its own ring does not apply to the ring that it joins", async () => {
  const ring = new MemoryRing({ tombstoneMs: TOMBSTONE_MS })
  const [contact] = (await ring.start(2)) as [ChordNode]
  const keys = await fill(ring, 40)
  const store = new MemoryStore()
  const id = addToId(ring.space, contact.self.id, -1n)
  store.forgotten = [{ start: id, end: id, wallMs: ring.clock.wall() + 5000 }]
  void ring.make('loner', id, store).join([contact.self])
  await rest(ring, 1)
  expect(await missing(ring, keys)).toEqual([])
})
