/** Replication makes progress under steady writes, large values and slow networks. */
import { expect, test } from 'vitest'
import { MemoryRing } from '../memory-ring'
import { bytes, inOrder, keysOf, ownerOf } from '../ring-keys'
import { KEY, setting } from '../three-replicas'
import type { ChordNode } from '../../node'
import { PAGE } from '../../records/dedup-log'
import { pause } from '../../timers'

/** Writes these keys in rotation, `count` every 100 ms, without waiting for replies. */
async function flood(ring: MemoryRing, at: ChordNode, keys: string[], count: number, ms: number, isDone = () => false) {
  for (let next = 0, leftMs = ms; leftMs > 0 && !isDone(); leftMs -= 100) {
    for (let i = 0; i < count; i++) at.put(keys[next++ % keys.length] as string, bytes('x'), 0).catch(() => {})
    await ring.clock.run(100)
  }
}

test('a write is not starved by a key that fills every message', async () => {
  const { ring, c, client } = await setting()
  const [cold, hot] = keysOf(ring, c, 2) as [string, string]
  const value = new Uint8Array(256 * 1024)
  const write = async (afterMs: number): Promise<void> => {
    await pause(ring.clock, afterMs)
    for (;;) await client.put(hot, value, 0)
  }
  for (const afterMs of [0, 7, 14]) write(afterMs).catch(() => {})
  await ring.clock.run(200)
  expect(await ring.finish(client.put(cold, bytes('x'), 0))).toMatchObject({ replicas: 2 })
})

test('a joining node gets its range although each half of the split takes seconds to copy', async () => {
  const ring = new MemoryRing({ replicas: 3, latencyMs: 50 })
  const make = (id: string): ChordNode => ring.make(id, id.padEnd(40, '0'))
  const owner = make('80')
  await ring.startAll([owner, make('01')])
  await ring.clock.run(10_000)
  const keys = keysOf(ring, owner, 6000)
  await flood(ring, owner, keys, 60, 12_000)
  const joiner = make('50')
  void joiner.join([owner.self])
  await flood(ring, owner, keys, 60, 60_000, () => joiner.coordinates(joiner.self.id))
  expect(joiner.coordinates(joiner.self.id)).toBe(true)
})

test('a dead coordinator is replaced when a message takes 400 ms', async () => {
  const { ring, c, p } = await setting()
  for (const node of inOrder(ring)) node.setRpcTimeout(2000)
  ring.network.latencyMs = 400
  await ring.clock.run(20_000)
  ring.crash(c)
  expect(await ring.clock.run(60_000, () => p.coordinates(ring.hash(KEY)))).toBe(true)
})

test('a view change does not time out while pages of replaced writes arrive', async () => {
  const all = await setting()
  const { ring, c, m } = all
  await flood(ring, c, keysOf(ring, c, 100), PAGE / 2, 1000)
  let prepares = 0
  all.delayMs = ({ from, to, method }) => {
    if (from === c && to === all.p && method === 'prepare') prepares++
    return method === 'push' ? 400 : 0
  }
  const epoch = c.epochAt(c.self.id)
  ring.crash(m)
  await ring.clock.run(60_000, () => c.epochAt(c.self.id) > epoch)
  expect(prepares).toBe(1)
})

test('a write to two replicas succeeds after its key was rewritten more often than one message can carry', async () => {
  const { ring, c } = await setting()
  await flood(ring, c, [KEY], PAGE / 10, 1100)
  expect(await ring.finish(c.put(KEY, bytes('two'), 0, 5000, 'two'))).toMatchObject({ replicas: 2 })
})

test('tombstones are collected while their range is written steadily', async () => {
  const ring = new MemoryRing({ replicas: 3, tombstoneMs: 10_000, latencyMs: 20 })
  await ring.start(4)
  await ring.clock.run(5000)
  const owner = ownerOf(ring, KEY)
  const keys = keysOf(ring, owner, 1050)
  for (const key of keys.splice(1000)) await ring.finish(owner.delete(key))
  await flood(ring, owner, keys, 4, 40_000)
  expect(ring.stores.get(owner.self.id)?.size).toBe(1000)
})
