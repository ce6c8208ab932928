/** Nodes that hang and return must not lose, resurrect or invent data: docs/internals/protocol.md §5. */
import { describe, expect, test } from 'vitest'
import { nodeLabel } from '../../../../shared/ring/ids'
import { MemoryRing } from '../memory-ring'
import { ChordError } from '../../errors'
import type { StoredRecord } from '../../messages'
import type { ChordNode } from '../../node'
import { after, bytes, fill, inOrder, missing, ownerOf, text, until } from '../ring-keys'

describe('a hang', () => {
  async function hungOwner(): Promise<{ ring: MemoryRing; owner: ChordNode; reader: ChordNode; key: string }> {
    const ring = new MemoryRing()
    await ring.start(6)
    await fill(ring, 20)
    const key = 'key-7'
    const owner = ownerOf(ring, key)
    return { ring, owner, reader: after(ring, owner, 3), key }
  }
  const get = (ring: MemoryRing, node: ChordNode, key: string): Promise<string | undefined | null> =>
    ring.finish(
      node.get(key).then(
        ({ record }) => (record === null ? null : text(record.value)),
        (cause: unknown) => `${ChordError.from(cause).code}: ${ChordError.from(cause).message}`
      )
    )

  test('makes its keys unavailable with the reason, never "not found"', async () => {
    const { ring, owner, reader, key } = await hungOwner()
    ring.network.hang(owner.self.address)
    for (let i = 0; i < 40; i++) {
      expect(await get(ring, reader, key)).toMatch(/^(unavailable|timeout): /)
      await ring.clock.run(100)
    }
    expect(await get(ring, reader, key)).toBe(
      `unavailable: the only copy of "${key}" is at ${nodeLabel(owner.self.id)}, which does not answer`
    )
    ring.network.resume(owner.self.address)
    await ring.settle()
    expect(await get(ring, reader, key)).toBe(`value of ${key}`)
  })

  test.each([0, 300, 700, 1500, 4000])(
    'makes them unavailable also when the successor dies %d ms later',
    async (ms) => {
      const { ring, owner, reader, key } = await hungOwner()
      await ring.clock.run(2000)
      const successor = after(ring, owner)
      ring.network.hang(owner.self.address)
      await ring.clock.run(ms)
      ring.crash(successor)
      for (let i = 0; i < 30; i++) {
        expect(await get(ring, reader, key)).toMatch(/^(unavailable|timeout): /)
        await ring.clock.run(100)
      }
      ring.network.resume(owner.self.address)
      await ring.settle()
      expect(await get(ring, reader, key)).toBe(`value of ${key}`)
    }
  )

  test('stops blocking its range once the node is declared gone, and its records are handed off if it returns', async () => {
    const { ring, owner, reader, key } = await hungOwner()
    await ring.clock.run(2000)
    ring.network.hang(owner.self.address)
    await ring.clock.run(4000)
    for (const node of inOrder(ring)) if (node !== owner) node.declareGone(owner.self.id)
    await ring.clock.run(2000)
    expect(await get(ring, reader, key)).toBeNull()
    await ring.finish(reader.put(key, bytes('new'), 0))
    ring.network.resume(owner.self.address)
    await ring.settle()
    for (const node of inOrder(ring)) expect(await get(ring, node, key)).toBe('new')
    expect(
      await missing(
        ring,
        Array.from({ length: 20 }, (_, i) => `key-${i}`)
      )
    ).toEqual([key])
  })

  test('of the source during a join delays the joining node no longer than the hang', async () => {
    const ring = new MemoryRing()
    await ring.start(3)
    const keys = await fill(ring, 1200)
    const joiner = ring.make('joiner')
    const giver = after(ring, joiner)
    void joiner.join([giver.self])
    await until(ring, () => ring.network.calls.get('push') !== undefined)
    ring.network.hang(giver.self.address)
    await ring.clock.run(400)
    ring.network.resume(giver.self.address)
    const startedMs = ring.clock.now()
    await ring.finish(joiner.ready())
    expect(ring.clock.now() - startedMs).toBeLessThan(3000)
    await ring.settle()
    expect(await missing(ring, keys)).toEqual([])
  })
})

test('a node that restarts from its disk does not resurrect a key whose tombstone was collected', async () => {
  const ring = new MemoryRing()
  await ring.start(4)
  const owner = ownerOf(ring, 'k')
  await ring.finish(owner.put('k', bytes('old'), 0))
  const id = ring.hash('k')
  const old = ring.stores.get(owner.self.id)?.get(id, 'k')
  await ring.finish(owner.delete('k'))
  await until(ring, () => ring.stores.get(owner.self.id)?.size === 0, 20 * 60_000)
  const back = ring.make('with-a-disk', id)
  ring.stores.get(id)?.set(old as StoredRecord)
  await ring.finish(back.join([owner.self]))
  await ring.settle()
  expect((await ring.finish(back.get('k'))).record).toBeNull()
})

describe('a slow network', () => {
  test('with 300 ms each way finds no node dead: late replies raise the timeout', async () => {
    const ring = new MemoryRing({ latencyMs: 260 })
    const [first] = await ring.start(1)
    for (let i = 1; i < 5; i++) {
      const node = ring.make(`slow-${i}`)
      await ring.finish(node.join([(first as ChordNode).self]))
    }
    await ring.settle(300_000)
    const from = ring.events.length
    await ring.clock.run(60_000)
    expect(ring.events.slice(from).filter((event) => event.type === 'peer-dead')).toEqual([])
  })
})

describe('a node that was stopped', () => {
  test('in the middle of a join stays stopped and runs no round', async () => {
    const ring = new MemoryRing({ latencyMs: 200 })
    const [first] = await ring.start(1)
    const joiner = ring.make('joiner')
    const join = joiner.join([(first as ChordNode).self])
    await ring.clock.run(250)
    joiner.halt()
    await expect(ring.finish(join)).rejects.toMatchObject({ code: 'cancelled' })
    await ring.clock.run(60_000)
    expect(joiner.state).toBe('stopped')
    const rounds = ring.events.filter((event) => event.type === 'stabilized' && event.node === joiner.self.id)
    expect(rounds).toEqual([])
  })
})

test.each([1, 2])('a ring of %i copies stays calm while it probes a node that does not return', async (replicas) => {
  const ring = new MemoryRing({ replicas })
  await ring.start(6)
  await fill(ring, 60)
  const hung = inOrder(ring)[2] as ChordNode
  ring.network.hang(hung.self.address)
  const others = inOrder(ring).filter((node) => node !== hung)
  await ring.clock.run(60_000)
  const from = ring.events.length
  await ring.clock.run(20_000)
  const rounds = ring.events.slice(from).filter((event) => event.type === 'stabilized').length
  // One round per node every two seconds, at the slow period, plus some jitter.
  expect(rounds).toBeLessThan(2 * 10 * others.length)
})

describe('a node that dies and starts again with its disk, where there is one copy of each record', () => {
  const LONG_MS = 15 * 60_000

  /** A node that holds a key, with its disk, and one that has long since collected another key's tombstone. */
  async function fallen(): Promise<{ ring: MemoryRing; key: string; again: () => Promise<void>; reader: ChordNode }> {
    const ring = new MemoryRing()
    await ring.start(5)
    const keys = await fill(ring, 60)
    const [key = ''] = keys
    const owner = ownerOf(ring, key)
    const successor = after(ring, owner)
    const other = keys.find((one) => ownerOf(ring, one) === successor) as string
    await ring.clock.run(1000)
    await ring.finish(successor.delete(other))
    await ring.clock.run(LONG_MS)
    expect(ring.stores.get(successor.self.id)?.get(ring.hash(other), other)).toBeUndefined()
    const disk = ring.stores.get(owner.self.id)
    ring.crash(owner)
    await ring.settle()
    const again = async (): Promise<void> => {
      void ring.make(owner.self.address, owner.self.id, disk).join([successor.self])
      await ring.settle()
    }
    return { ring, key, again, reader: after(ring, successor) }
  }
  const get = async (ring: MemoryRing, node: ChordNode, key: string): Promise<string | undefined> =>
    text((await ring.finish(node.get(key))).record?.value)

  test('serves its keys again, although other nodes have collected newer tombstones', async () => {
    const { ring, key, again, reader } = await fallen()
    await again()
    expect(await get(ring, reader, key)).toBe(`value of ${key}`)
  })

  test('does not resurrect a key that was deleted while it was down, however long ago', async () => {
    const { ring, key, again, reader } = await fallen()
    await ring.finish(reader.delete(key))
    await ring.clock.run(LONG_MS)
    await again()
    expect(await get(ring, reader, key)).toBeUndefined()
  })
})
