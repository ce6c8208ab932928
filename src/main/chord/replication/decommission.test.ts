import { expect, onTestFinished, test, vi } from 'vitest'
import { MAX_REPLICAS } from '../../../shared/limits'
import { MemoryRing } from '../test/memory-ring'
import { after, bytes, fill, missing, ownerOf, until } from '../test/ring-keys'
import { KEY, setting } from '../test/three-copies'
import { ChordError } from '../errors'
import type { ChordNode } from '../node'
import { Peers } from '../peers'

test('a node that says goodbye acknowledges no write, for the record would go with it', async () => {
  const ring = new MemoryRing({ latencyMs: 20 })
  const leaver = ring.make('leaver')
  leaver.bootstrap()
  const joiner = ring.make('joiner')
  void joiner.join([leaver.self])
  // The leaver has heard of the joiner, to whom it will say goodbye, and is alone on its own list still.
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
  ['while it says goodbye', 0],
  ['a moment before it says goodbye', 1]
])('a node does not take the range that a plain node brings %s', async (_, aheadMs) => {
  const ring = new MemoryRing({ latencyMs: 20 })
  await ring.start(3)
  const contact = ownerOf(ring, 'any').self
  const leaver = ring.make('leaver')
  // It has a place and no range, as before a plain successor.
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

test('a leaver refuses the range that its plain heir gives back', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const [before, node] = ['20', '80'].map((id) => ring.make(id, id.padEnd(40, '0'))) as [ChordNode, ChordNode]
  await ring.startAll([before, node])
  void node.leave(5000)
  // The heir's view is decided, and the leaver is not let go.
  ring.network.lose = (method, to) => method === 'prepare' && to === node.self.address
  await until(ring, () => node.views()?.length === 0)
  const range = { start: before.self.id, end: node.self.id, whole: true }
  const request = { from: { id: before.self.id, life: 'a1' }, records: [], range }
  await expect(ring.finish(Promise.resolve(node.handle('bringHome', request, 1000)))).rejects.toMatchObject({
    code: 'refused'
  })
})

test('a node that gave all gets its range again when it stays in the same life, as a node of Torus comes back', async () => {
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

test('a leaver finds out that a view went on without it', async () => {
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

test('members that leave at the same time do not count on each other', async () => {
  const all = await setting()
  const { ring, c, p, m } = all
  // Nobody else gets the records in time.
  all.lose = ({ method }) => method === 'push'
  const outcomes = await ring.finish(Promise.all([c, p, m].map((node) => node.leave(2000))))
  expect(outcomes.filter(({ stays }) => stays).length).toBeGreaterThanOrEqual(2)
})

test('a write that waits for the ceiling when its coordinator says goodbye is not acknowledged without copies', async () => {
  const all = await setting(20)
  const { ring, c, client, reader } = all
  // The ceiling lies behind, and no node can take the range over.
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

test('the only member of a view leaves while the ring goes to the most copies', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const nodes = await ring.start(MAX_REPLICAS + 2)
  const keys = await fill(ring, 20)
  for (const node of nodes) node.setCopies(MAX_REPLICAS)
  expect(await ring.leave(ownerOf(ring, 'key-0'))).toMatchObject({ stays: false })
  expect(await missing(ring, keys)).toEqual([])
})

test('a plain leaver is refused where another node lies between, so that it looks for that one', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  await ring.start(3)
  const leaver = ownerOf(ring, KEY)
  const range = { start: leaver.beliefs().predecessor, end: leaver.self.id, whole: false }
  const request = { from: { id: leaver.self.id, life: '' }, records: [], range }
  await expect(after(ring, leaver, 2).handle('bringHome', request, 1000)).rejects.toMatchObject({ code: 'refused' })
})

test('a leaver hands its records over again when its heir is gone before it could drop them', async () => {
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

test('a leaver gives its range to a plain node in one view', async () => {
  const ring = new MemoryRing({ latencyMs: 5 })
  const [leaver, heir] = ['80', 'f0'].map((id) => ring.make(id, id.padEnd(40, '0'))) as [ChordNode, ChordNode]
  await ring.startAll([leaver, heir])
  const guest = ring.make('guest', '40'.padEnd(40, '0'))
  void guest.join([leaver.self])
  await ring.settle()
  await ring.leave(guest)
  expect(leaver.views()).toHaveLength(2)
  const isForeign = vi.spyOn(Peers.prototype, 'isForeign').mockImplementation((id) => id === heir.self.id)
  onTestFinished(() => isForeign.mockRestore())
  await ring.leave(leaver)
  expect(heir.views()).toHaveLength(2)
})
