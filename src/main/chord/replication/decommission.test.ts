import { expect, onTestFinished, test, vi } from 'vitest'
import { MAX_REPLICAS } from '../../../shared/ring/limits'
import { MemoryRing } from '../test/memory-ring'
import { after, bytes, fill, missing, ownerOf, until } from '../test/ring-keys'
import { KEY, setting } from '../test/three-replicas'
import { ChordError } from '../errors'
import type { ChordNode } from '../node'
import { Peers } from '../peers'

test('a node that announces its leave acknowledges no write that would be lost with it', async () => {
  const ring = new MemoryRing({ latencyMs: 20 })
  const leaver = ring.make('leaver')
  leaver.bootstrap()
  const joiner = ring.make('joiner')
  void joiner.join([leaver.self])
  // The leaving node knows the joining node, which will get its farewell, but its successor list still has only itself.
  await until(ring, () => leaver.beliefs().predecessor === joiner.self.id)
  expect(leaver.beliefs().successors).toEqual([leaver.self.id])
  const left = leaver.leave(5000)
  await ring.clock.run(1)
  const isAcknowledged = await ring.finish(
    leaver.put('key', bytes('value of key'), 0, 1000).then(
      () => true,
      () => false
    )
  )
  expect(await left).toMatchObject({ complete: true, stays: false })
  ring.crash(leaver)
  expect(isAcknowledged ? await missing(ring, ['key']) : []).toEqual([])
})

test.each([
  ['while it announces its leave', 0],
  ['just before it announces its leave', 1]
])('a node refuses a range that a foreign node hands over %s', async (_, aheadMs) => {
  const ring = new MemoryRing({ latencyMs: 20 })
  await ring.start(3)
  const contact = ownerOf(ring, 'any').self
  const leaver = ring.make('leaver')
  // It is on the ring but has no range, as when its successor is foreign.
  ring.network.lose = (method, to) => method === 'branches' && to === leaver.self.address
  await ring.finish(leaver.join([contact]))
  const range = { start: leaver.beliefs().predecessor, end: leaver.self.id, whole: true }
  const from = { id: leaver.beliefs().successors[0] as string, life: '' }
  const bring = (): Promise<string> =>
    Promise.resolve(leaver.handle('bringHome', { from, records: [], range }, 1000)).then(
      () => 'taken',
      (cause) => ChordError.from(cause).code
    )
  const early = aheadMs > 0 ? bring() : null
  await ring.clock.run(aheadMs)
  void leaver.leave(5000)
  await until(ring, () => !leaver.isOnRing)
  expect(await ring.finish(early ?? bring())).toBe('unavailable')
})

test('a leaving node refuses the range that its foreign successor hands back', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const [before, node] = ['20', '80'].map((id) => ring.make(id, id.padEnd(40, '0'))) as [ChordNode, ChordNode]
  await ring.startAll([before, node])
  void node.leave(5000)
  // The successor's view is decided, but the leaving node is not released.
  ring.network.lose = (method, to) => method === 'prepare' && to === node.self.address
  await until(ring, () => node.views()?.length === 0)
  const range = { start: before.self.id, end: node.self.id, whole: true }
  const request = { from: { id: before.self.id, life: 'a1' }, records: [], range }
  await expect(ring.finish(Promise.resolve(node.handle('bringHome', request, 1000)))).rejects.toMatchObject({
    code: 'refused'
  })
})

test('a node that handed off its whole range regains it if it rejoins as the same incarnation, as Torus nodes do', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const [node, back] = ['80', '20'].map((id) => ring.make(id, id.padEnd(40, '0'))) as [ChordNode, ChordNode]
  node.bootstrap()
  const from = { id: back.self.id, life: (await back.handle('ping', {}, 1000)).life }
  const range = { start: node.self.id, end: from.id, whole: true }
  await ring.finish(Promise.resolve(node.handle('bringHome', { from, records: [], range }, 1000)))
  void back.join([node.self])
  await ring.settle()
  expect(back.views()).toHaveLength(1)
})

test('a leaving node discovers that a view has removed it', async () => {
  const ring = new MemoryRing({ latencyMs: 5, replicas: 3 })
  const [leaver] = (await ring.start(6)) as [ChordNode]
  const keys = await fill(ring, 30)
  await ring.clock.run(1000)
  ring.network.lose = (method, to) => ['install', 'prepare', 'accept'].includes(method) && to === leaver.self.address
  const startedMs = ring.clock.now()
  expect(await ring.leave(leaver)).toMatchObject({ complete: true, stays: false })
  expect(ring.clock.now() - startedMs).toBeLessThan(2000)
  expect(await missing(ring, keys)).toEqual([])
})

test('members that leave at the same time do not rely on each other', async () => {
  const all = await setting()
  const { ring, c, p, m } = all
  // No other node gets the records in time.
  all.lose = ({ method }) => method === 'push'
  const outcomes = await ring.finish(Promise.all([c, p, m].map((node) => node.leave(2000))))
  expect(outcomes.filter(({ stays }) => stays).length).toBeGreaterThanOrEqual(2)
})

test('a write that is waiting for the ceiling when its coordinator leaves is not acknowledged unreplicated', async () => {
  const all = await setting(20)
  const { ring, c, client, reader } = all
  // The ceiling has fallen behind, and no node can take the range over.
  await ring.clock.run(5000)
  all.lose = ({ method }) => method === 'branches'
  const left = c.leave(1000)
  await ring.clock.run(900)
  all.delayMs = ({ method }) => (method === 'confirm' ? 80 : 0)
  const written = client.put(KEY, bytes('new'), 0)
  expect(await ring.finish(left)).toMatchObject({ stays: false })
  ring.crash(c)
  all.lose = () => false
  await ring.finish(written)
  expect(await all.read(reader)).toBe('new')
})

test('the only member of a view leaves while the replication factor rises to its maximum', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const nodes = await ring.start(MAX_REPLICAS + 2)
  const keys = await fill(ring, 20)
  for (const node of nodes) node.setReplicas(MAX_REPLICAS)
  expect(await ring.leave(ownerOf(ring, 'key-0'))).toMatchObject({ stays: false })
  expect(await missing(ring, keys)).toEqual([])
})

test('a node refuses the range of a leaving foreign node if another node lies between them', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  await ring.start(3)
  const leaver = ownerOf(ring, KEY)
  const range = { start: leaver.beliefs().predecessor, end: leaver.self.id, whole: false }
  const request = { from: { id: leaver.self.id, life: '' }, records: [], range }
  await expect(after(ring, leaver, 2).handle('bringHome', request, 1000)).rejects.toMatchObject({ code: 'refused' })
})

test('a leaving node hands its records off again if the recipient dies before they are dropped', async () => {
  const all = await setting(5, 6, 1)
  const { ring, c, p, reader } = all
  all.lose = ({ method }) => method === 'bringHome'
  const left = c.leave(10_000)
  await until(ring, () => c.views()?.length === 0 && p.coordinates(ring.hash(KEY)))
  await ring.clock.run(200)
  ring.crash(p)
  all.lose = () => false
  expect(await ring.finish(left)).toMatchObject({ complete: true, stays: false })
  ring.crash(c)
  expect(await all.read(reader)).toBe('old')
})

test('a leaving node gives its range to a foreign node as one view', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const [leaver, successor] = ['80', 'f0'].map((id) => ring.make(id, id.padEnd(40, '0'))) as [ChordNode, ChordNode]
  await ring.startAll([leaver, successor])
  const guest = ring.make('guest', '40'.padEnd(40, '0'))
  void guest.join([leaver.self])
  await ring.settle()
  await ring.leave(guest)
  expect(leaver.views()).toHaveLength(2)
  const isForeign = vi.spyOn(Peers.prototype, 'isForeign').mockImplementation((id) => id === successor.self.id)
  onTestFinished(() => isForeign.mockRestore())
  await ring.leave(leaver)
  expect(successor.views()).toHaveLength(2)
})

test('with one copy, a leaving node passes on the view of a new owner that is cut off before it releases the node', async () => {
  const ring = new MemoryRing({ latencyMs: 1 })
  const nodes = [...'159d'].map((digit) => ring.make(`node-${digit}`, digit.repeat(40)))
  const [before, leaver, newOwner, next] = nodes as [ChordNode, ChordNode, ChordNode, ChordNode]
  await ring.startAll(nodes)
  ring.network.lose = (method, to) => method === 'install' && [before, next].some(({ self }) => self.address === to)
  const left = leaver.leave(5000, { abandonKeys: true })
  await until(ring, () => newOwner.coordinates(leaver.self.id))
  ring.network.cutOff(newOwner.self.address)
  await ring.clock.run(10)
  ring.network.lose = () => false
  await ring.finish(left)
  ring.crash(leaver)
  await ring.clock.run(20_000)
  expect(next.coordinates(leaver.self.id)).toBe(false)
  ring.network.resume(newOwner.self.address)
  await ring.settle()
  expect(ring.events.filter((event) => event.type === 'view-changed' && event.lossy)).toEqual([])
})
