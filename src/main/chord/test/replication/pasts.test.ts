/**
 * Which writes are in the past of what is held, and which were left behind, where nodes did different things with the same
 * ones: a retry is applied where it was left behind, and only there.
 */
import { after, bytes, until } from '../ring-keys'
import { KEY, type Setting, setting } from '../three-copies'
import type { DataReply } from '../../messages'
import type { ChordNode } from '../../node'
import { expect, test } from 'vitest'

/** Asks a node for a write of the value by which it is known as well. */
async function ask({ ring }: Setting, node: ChordNode, value: string, ageMs = 0): Promise<DataReply> {
  const write = { keyId: ring.hash(KEY), key: KEY, value: bytes(value), expiresAtMs: 0, deleted: false }
  return node.handle('write', { ...write, operation: value, ageMs, consistency: 'quorum' }, 5000)
}

/** C takes a write that it cannot bring to a majority. */
async function atCAlone(all: Setting, value: string): Promise<void> {
  ask(all, all.c, value).catch(() => {})
  await until(all.ring, () => all.heldAt(all.c) === value)
}

/**
 * The others give C up and go on without it, while it hears nothing of that and takes writes all the same. `isOver` waits until
 * P has its place, `comesBack` lets C hear of the others and bring home what it has.
 */
async function givenUp() {
  const all = await setting()
  const { ring, c, p } = all
  await ring.finish(ask(all, c, 'one'))
  let isSupported = false
  all.lose = ({ from, to, method }) =>
    to === c || (from === c && (method === 'replicate' || (method === 'confirm' && !isSupported)))
  const isOver = async (): Promise<void> => {
    // Who was supported may give versions for two seconds more.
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

test('a write that was replaced is not applied again, whatever a node that was given up did with the same writes', async () => {
  const { all, isOver, comesBack } = await givenUp()
  const { ring, c, p } = all
  // "two" comes to both, and each has another write after it.
  await atCAlone(all, 'two')
  await atCAlone(all, 'nobody heard of it')
  await isOver()
  for (const value of ['two', 'three']) await ring.finish(ask(all, p, value))
  await comesBack()
  await ring.finish(ask(all, c, 'one', 3000))
  expect(await all.read(all.reader)).toBe('three')
})

test('a write that only a node took that was given up is not taken for done, though what came after it there is', async () => {
  const { all, isOver, comesBack } = await givenUp()
  const { ring, c, p } = all
  await isOver()
  for (const value of ['two', 'three']) await ring.finish(ask(all, p, value))
  await atCAlone(all, 'four')
  // "two" was sent to C as well, and comes late.
  await atCAlone(all, 'two')
  await comesBack()
  await ring.finish(ask(all, c, 'four', 3000))
  expect(await all.read(all.reader)).toBe('four')
})

test('a write is not applied again where what replaced it was taken in from a member that had it alone', async () => {
  const all = await setting(5, 8, 5)
  const { ring, c, p, m, heldAt } = all
  await ring.finish(ask(all, c, 'one'))
  // Of the other members M alone hears of "two", and P does not hear what M promises.
  all.lose = ({ from, to, method }) => (from === c && to !== m) || (from === p && to === m && method === 'prepare')
  await atCAlone(all, 'two')
  await until(ring, () => heldAt(m) === 'two')
  ring.crash(c)
  await until(ring, () => p.coordinates(ring.hash(KEY)))
  all.lose = () => false
  const before = heldAt(p)
  await until(ring, () => heldAt(p) === 'two')
  await ring.finish(ask(all, p, 'one', 3000))
  expect([before, await all.read(p)]).toEqual(['one', 'two'])
})

test('a write is not applied again where what replaced it came from a proposer that died on the way', async () => {
  const all = await setting(5, 10, 7)
  const { ring, c, p, m, heldAt } = all
  const [q, r, s] = [3, 4, 5].map((steps) => after(ring, c, steps)) as [ChordNode, ChordNode, ChordNode]
  await ring.finish(ask(all, c, 'one'))
  // M alone hears of "two", and is one of the four who promise P the next view.
  all.lose = ({ from, to, method }) =>
    (from === c && to !== m) || (from === p && (to === r || to === s) && method === 'prepare')
  await atCAlone(all, 'two')
  await until(ring, () => heldAt(m) === 'two')
  ring.crash(c)
  await until(ring, () => heldAt(q) === 'two')
  ring.crash(p)
  // From now on nobody hears of M, and the others decide.
  all.lose = ({ from, to }) => from === m || to === m
  await until(ring, () => q.coordinates(ring.hash(KEY)))
  const before = heldAt(q)
  await ring.finish(ask(all, q, 'one', 3000))
  expect([before, await all.read(q)]).toEqual(['two', 'two'])
})
