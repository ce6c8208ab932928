/**
 * Deduplication when nodes applied the same writes differently. A retry is applied if its write was abandoned, and not
 * if the current record descends from it.
 */
import { after, bytes, until } from '../ring-keys'
import { KEY, type Setting, setting } from '../three-replicas'
import type { DataReply } from '../../messages'
import type { ChordNode } from '../../node'
import { expect, test } from 'vitest'

/** Sends a node a write whose value is also its operation id. */
async function sendWrite({ ring }: Setting, node: ChordNode, value: string, ageMs = 0): Promise<DataReply> {
  const write = { keyId: ring.hash(KEY), key: KEY, value: bytes(value), expiresAtMs: 0, deleted: false }
  return node.handle('write', { ...write, operation: value, ageMs, consistency: 'quorum' }, 5000)
}

/** C stores a write that it cannot replicate to a majority. */
async function atCAlone(all: Setting, value: string): Promise<void> {
  sendWrite(all, all.c, value).catch(() => {})
  await until(all.ring, () => all.heldAt(all.c) === value)
}

/**
 * The other members remove C, which does not learn of that and keeps storing writes. `isOver` waits until P has
 * replaced it. `comesBack` reconnects C and lets it hand off its records.
 */
async function givenUp() {
  const all = await setting()
  const { ring, c, p } = all
  await ring.finish(sendWrite(all, c, 'one'))
  let isSupported = false
  all.lose = ({ from, to, method }) =>
    to === c || (from === c && (method === 'replicate' || (method === 'confirm' && !isSupported)))
  const isOver = async (): Promise<void> => {
    // The old coordinator may assign versions for two more seconds.
    await ring.clock.run(1500)
    isSupported = true
    c.get(KEY).catch(() => {})
    await ring.clock.run(50)
    isSupported = false
    await until(ring, () => p.coordinates(ring.hash(KEY)))
  }
  const comesBack = async (): Promise<void> => {
    all.lose = () => false
    await until(ring, () => !p.coordinates(ring.hash(KEY)))
    await ring.clock.run(100)
  }
  return { all, isOver, comesBack }
}

test('a replaced write is not applied again, whatever a removed node did with the same writes', async () => {
  const { all, isOver, comesBack } = await givenUp()
  const { ring, c, p } = all
  // "two" reaches both, and each has another write after it.
  await atCAlone(all, 'two')
  await atCAlone(all, 'nobody heard of it')
  await isOver()
  for (const value of ['two', 'three']) await ring.finish(sendWrite(all, p, value))
  await comesBack()
  await ring.finish(sendWrite(all, c, 'one', 3000))
  expect(await all.read(all.reader)).toBe('three')
})

test('a write that only a removed node stored does not count as applied, although its next write there does', async () => {
  const { all, isOver, comesBack } = await givenUp()
  const { ring, c, p } = all
  await isOver()
  for (const value of ['two', 'three']) await ring.finish(sendWrite(all, p, value))
  await atCAlone(all, 'four')
  // "two" was also sent to C, and arrives late.
  await atCAlone(all, 'two')
  await comesBack()
  await ring.finish(sendWrite(all, c, 'four', 3000))
  expect(await all.read(all.reader)).toBe('four')
})

test('a write is not applied again if its replacement was collected from the only member that had it', async () => {
  const all = await setting(5, 8, 5)
  const { ring, c, p, m, heldAt } = all
  await ring.finish(sendWrite(all, c, 'one'))
  // Of the other members only M receives "two", and M's promise does not reach P.
  all.lose = ({ from, to, method }) => (from === c && to !== m) || (from === p && to === m && method === 'prepare')
  await atCAlone(all, 'two')
  await until(ring, () => heldAt(m) === 'two')
  ring.crash(c)
  await until(ring, () => p.coordinates(ring.hash(KEY)))
  all.lose = () => false
  const before = heldAt(p)
  await until(ring, () => heldAt(p) === 'two')
  await ring.finish(sendWrite(all, p, 'one', 3000))
  expect([before, await all.read(p)]).toEqual(['one', 'two'])
})

test('a write is not applied again if its replacement came from a proposer that died midway', async () => {
  const all = await setting(5, 10, 7)
  const { ring, c, p, m, heldAt } = all
  const [q, r, s] = [3, 4, 5].map((steps) => after(ring, c, steps)) as [ChordNode, ChordNode, ChordNode]
  await ring.finish(sendWrite(all, c, 'one'))
  // Only M receives "two", and is one of the four members that promise P's ballot.
  all.lose = ({ from, to, method }) =>
    (from === c && to !== m) || (from === p && (to === r || to === s) && method === 'prepare')
  await atCAlone(all, 'two')
  await until(ring, () => heldAt(m) === 'two')
  ring.crash(c)
  await until(ring, () => heldAt(q) === 'two')
  ring.crash(p)
  // From now on M is cut off, and the others decide.
  all.lose = ({ from, to }) => from === m || to === m
  await until(ring, () => q.coordinates(ring.hash(KEY)))
  const before = heldAt(q)
  await ring.finish(sendWrite(all, q, 'one', 3000))
  expect([before, await all.read(q)]).toEqual(['two', 'two'])
})

test('a record from the disk of a member that restarts during a pull does not erase the write that it replaced', async () => {
  const all = await setting()
  const { ring, c, p, client, heldAt } = all
  const fields = { keyId: ring.hash(KEY), key: KEY, expiresAtMs: 0, deleted: false, consistency: 'all' as const }
  const first = { ...fields, value: bytes('first'), operation: 'first' }
  const written = await ring.finish(Promise.resolve(c.handle('write', { ...first, ageMs: 0 }, 500)))
  await ring.clock.run(500)
  // Only C stores the second write. P suspects C, gets its promise, and starts to pull.
  let isSilent = true
  let isPulling = false
  all.lose = ({ from, to, method }) => {
    if (from === p && to === c && method === 'prepare') isSilent = false
    return (isSilent && from === p && to === c) || from === c
  }
  all.delayMs = ({ from, to, method }) => {
    if (from !== p) return 0
    if (to !== c) return method === 'prepare' ? 100 : 0
    isPulling ||= method === 'branches'
    return method === 'branches' ? 20 : 0
  }
  client.put(KEY, bytes('second'), 0, 900).catch(() => {})
  await until(ring, () => isPulling)
  const disk = ring.stores.get(c.self.id)
  ring.crash(c)
  const again = ring.make(c.self.address, c.self.id, disk)
  await until(ring, () => p.coordinates(first.keyId))
  await ring.clock.run(200)
  const retried = await ring.finish(
    Promise.resolve(p.handle('write', { ...first, consistency: 'quorum', ageMs: 1500 }, 500))
  )
  expect(heldAt(again)).toBe('second')
  expect(retried).toMatchObject({ kind: 'written', version: (written as { version: unknown }).version })
})
