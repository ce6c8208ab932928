import { expect, test } from 'vitest'
import { consistencyOf } from '../../../shared/ring/consistency'
import { MemoryRing } from '../test/memory-ring'
import { after, bytes, ownerOf, text, until } from '../test/ring-keys'
import type { ChordNode } from '../node'

const KEY = 'the key'

/** A ring of five with three replicas of one key. Returns the three members, owner first. */
async function membersOf(value: string): Promise<{ ring: MemoryRing; members: [ChordNode, ChordNode, ChordNode] }> {
  const ring = new MemoryRing({ replicas: 3 })
  await ring.start(5)
  const owner = ownerOf(ring, KEY)
  await until(ring, () => owner.views()?.every((view) => view.members.length === 3) === true)
  await ring.finish(owner.put(KEY, bytes(value), 0, 5000, 'all'))
  return { ring, members: [owner, after(ring, owner, 1), after(ring, owner, 2)] }
}

async function read(ring: MemoryRing, node: ChordNode, replicas: number): Promise<string | undefined> {
  const outcome = await ring.finish(node.get(KEY, 2000, consistencyOf(replicas)))
  return text(outcome.record?.value)
}

test('at consistency one, a single replica serves writes and possibly stale reads, and replicas converge', async () => {
  const { ring, members } = await membersOf('older')
  const [owner, second, third] = members
  for (const node of [second, third]) ring.network.hang(node.self.address)
  await ring.finish(owner.put(KEY, bytes('newer'), 0, 2000, 'one'))
  expect(await read(ring, owner, 1)).toBe('newer')
  ring.network.hang(owner.self.address)
  ring.network.resume(third.self.address)
  expect(await read(ring, third, 1)).toBe('older')
  for (const node of [owner, second]) ring.network.resume(node.self.address)
  await until(ring, () =>
    members.every(({ self }) => text(ring.stores.get(self.id)?.get(ring.hash(KEY), KEY)?.value) === 'newer')
  )
})

test('a read of two replicas sees a write to two of three, whichever members serve them', async () => {
  const { ring, members } = await membersOf('older')
  const [owner, second, third] = members
  ring.network.hang(owner.self.address)
  await ring.finish(second.put(KEY, bytes('newer'), 0, 2000, 'two'))
  ring.network.hang(second.self.address)
  ring.network.resume(owner.self.address)
  expect(await read(ring, third, 2)).toBe('newer')
})

test('a request for more replicas than are reachable is refused, with the reason', async () => {
  const { ring, members } = await membersOf('older')
  ring.network.hang(members[2].self.address)
  const write = members[0].put(KEY, bytes('x'), 0, 1000, 'three')
  await expect(ring.finish(write)).rejects.toThrow(/1 of 3 copies of \(.*\] are unreachable/)
})

test('a retry at a member that missed the first write does not replace the newer one', async () => {
  const { ring, members } = await membersOf('first')
  const [, second, third] = members
  const request = (operation: string, value: string, ageMs: number) => ({
    ...{ keyId: ring.hash(KEY), key: KEY, value: bytes(value), expiresAtMs: 0, deleted: false, operation, ageMs },
    consistency: 'one' as const
  })
  const write = (node: ChordNode, ...args: Parameters<typeof request>) =>
    ring.finish(Promise.resolve(node.handle('write', request(...args), 1000)))
  ring.network.lose = (method, to) => method === 'push' && to === third.self.address
  await write(second, 'op1', 'older', 0)
  ring.network.lose = () => false
  await write(second, 'op2', 'newer', 0)
  await ring.clock.run(10)
  await write(third, 'op1', 'older', 500)
  expect(await read(ring, third, 1)).toBe('newer')
})
