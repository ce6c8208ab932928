import { expect, test } from 'vitest'
import { clockwiseFrom, idSpace, inArc } from '../../../shared/ring/ids'
import { MemoryRing } from '../test/memory-ring'
import { after, bytes, keysOf, ownerOf, text, until } from '../test/ring-keys'
import { KEY, setting } from '../test/three-replicas'
import { idBefore } from '../arcs'
import type { StoredRecord } from '../messages'
import type { ChordNode } from '../node'
import type { Store } from '../ports'
import { recordWith } from '../test/testing'
import { NO_PAST, type View } from './view'

/** A view from before the ring grew. Its only member was an earlier incarnation of the node. */
const outdatedView = (id: string): View => ({
  ...{ start: '10', end: 'f0', epoch: 0, ...NO_PAST },
  members: [{ id, address: id, life: 'earlier' }]
})

test.each([
  ['no view', []],
  ['an outdated view of this node', [outdatedView('10')]],
  ['an outdated view of another node', [outdatedView('a0')]]
])('orphans are handed off past a range that waits for an unresponsive node, and has %s', async (_, views) => {
  const ring = new MemoryRing({ space: idSpace(8) })
  const nodes = ['10', '40', '70', 'a0'].map((id) => ring.make(id, id))
  // No node serves (10, 30].
  for (const [i, node] of nodes.entries()) {
    const others = [...nodes.slice(i + 1), ...nodes.slice(0, i)].map(({ self }) => self)
    const predecessor = others[others.length - 1] ?? node.self
    const servedFrom = node.self.id === '40' ? '30' : predecessor.id
    node.place({ predecessor, successors: others, others, servedFrom })
  }
  ring.network.cutOff('a0')
  await nodes[0]?.handle('install', { views }, 1000)
  const keyIn = (start: string, end: string): string => {
    for (let i = 0; ; i++) if (inArc(start, ring.hash(`key-${i}`), end)) return `key-${i}`
  }
  const [waiting, served] = [keyIn('10', '30'), keyIn('40', '70')]
  const holds = (id: string, key: string): boolean => ring.stores.get(id)?.get(ring.hash(key), key) !== undefined
  for (const key of [waiting, served]) ring.stores.get('10')?.set(recordWith({ keyId: ring.hash(key), key }))
  await until(ring, () => holds('70', served))
  expect([holds('10', waiting), holds('40', waiting)]).toEqual([true, false])
})

test('a member that has missed its view keeps its replicas, because they count towards the quorum', async () => {
  const { ring, c, p, client } = await setting()
  const record = ring.stores.get(p.self.id)?.get(ring.hash(KEY), KEY)
  if (record === undefined) throw new Error('no copy')
  const bring = async (from: ChordNode) => {
    const { life } = await from.handle('ping', {}, 1000)
    const request = { from: { id: from.self.id, life }, records: [record], range: null }
    return ring.finish(Promise.resolve(c.handle('bringHome', request, 1000)))
  }
  expect(await bring(p)).toEqual({ refused: [0] })
  expect(await bring(client)).toEqual({ refused: [] })
})

test('an orphan being handed off is not dropped if its owner starts to transfer the range back', async () => {
  const ring = new MemoryRing({ latencyMs: 20 })
  await ring.start(2)
  const owner = ownerOf(ring, KEY)
  const holder = after(ring, owner, 1)
  const record = recordWith({
    keyId: ring.hash(KEY),
    key: KEY,
    version: { wallMs: 1, counter: 0, writer: owner.self.id }
  })
  const store = ring.stores.get(holder.self.id)
  store?.set(record)
  await until(ring, () => ring.stores.get(owner.self.id)?.size === 1)
  const range = { start: holder.self.id, end: owner.self.id, whole: false }
  await holder.handle('bringHome', { from: { id: owner.self.id, life: '' }, records: [record], range }, 1000)
  await ring.clock.run(100)
  expect(store?.get(record.keyId, KEY)).toEqual(record)
})

test('an orphan is handed off as soon as its range is taken over, even if the ring is not calm', async () => {
  const { ring, c, m, p, reader, read } = await setting(5, 6, 1)
  const keyId = ring.hash(KEY)
  const record = ring.stores.get(c.self.id)?.get(keyId, KEY)
  // M still has the record from when it held the range.
  if (record !== undefined) ring.stores.get(m.self.id)?.set(record)
  ring.crash(c)
  await until(ring, () => p.coordinates(keyId))
  await ring.clock.run(100)
  expect(await read(reader)).toBe('old')
})

test('an orphan is not dropped while only its coordinator holds it', async () => {
  const all = await setting()
  const { ring, c, p, client, reader } = all
  const keys = keysOf(ring, c, 20).sort((a, b) => clockwiseFrom(c.self.id)(ring.hash(a), ring.hash(b)))
  const key = keys.pop() as string
  const keyId = ring.hash(key)
  for (const one of keys) await ring.finish(c.put(one, bytes('x'), 0, 5000, 'all'))
  // A disk brings the range back, with one record that the view has lost.
  const disk = ring.stores.get(reader.self.id) as Store
  for (const record of ring.stores.get(c.self.id)?.range(c.beliefs().predecessor, c.self.id) ?? []) disk.set(record)
  disk.set(recordWith({ keyId, key, value: bytes('only copy'), version: { wallMs: 1, counter: 0, writer: c.self.id } }))
  all.lose = ({ from, method }) => from === c && (method === 'replicate' || method === 'push')
  await ring.clock.run(15_000, () => disk.get(keyId, key) === undefined)
  ring.crash(c)
  await until(ring, () => p.coordinates(keyId))
  await ring.clock.run(30_000)
  expect(text((await ring.finish(client.get(key))).record?.value)).toBe('only copy')
})

test('records imported from a foreign node stay while the other neighbour also transfers a range', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  await ring.start(3)
  const leaver = ownerOf(ring, KEY)
  const next = after(ring, leaver, 1)
  const joiner = ring.make('joiner', idBefore(next.self.id))
  // It is on the ring but has no range, as when its successor is foreign.
  ring.network.lose = (method, to) => method === 'branches' && to === joiner.self.address
  await ring.finish(joiner.join([leaver.self]))
  const version = { wallMs: Math.floor(ring.clock.wall()), counter: 0, writer: leaver.self.id }
  const record = recordWith({ keyId: ring.hash(KEY), key: KEY, version })
  const bring = ({ self }: ChordNode, start: string, end: string, records: StoredRecord[]) =>
    joiner.handle('bringHome', { from: { id: self.id, life: '' }, records, range: { start, end, whole: false } }, 1000)
  await bring(leaver, leaver.beliefs().predecessor, leaver.self.id, [record])
  await bring(next, leaver.self.id, joiner.self.id, [])
  // It hands off orphans as soon as it learns of a takeover.
  const [view] = (await next.handle('viewsOf', { start: leaver.self.id, end: next.self.id }, 1000)).views as [View]
  await joiner.handle('install', { views: [{ ...view, lossy: true, epoch: 99 }] }, 1000)
  await ring.clock.run(8000)
  expect(ring.stores.get(joiner.self.id)?.get(record.keyId, KEY)).toEqual(record)
})

test('a range imported from a foreign node gets a higher epoch than old views that no neighbour knew', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const [contact] = (await ring.start(2)) as [ChordNode]
  const joiner = ring.make('joiner')
  ring.network.lose = (method, to) => method === 'branches' && to === joiner.self.address
  await ring.finish(joiner.join([contact.self]))
  const arc = { start: joiner.beliefs().predecessor, end: joiner.self.id }
  const handOff = { from: { id: contact.self.id, life: '' }, records: [], range: { ...arc, whole: true } }
  await ring.finish(Promise.resolve(joiner.handle('bringHome', handOff, 1000)))
  const members = [{ ...contact.self, life: 'of a foreign node' }]
  await joiner.handle('install', { views: [{ ...arc, epoch: 500, members, ...NO_PAST }] }, 1000)
  expect(joiner.coordinates(joiner.self.id)).toBe(true)
})
