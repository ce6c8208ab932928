/**
 * A node that was cut off holds an outdated view, whose other members have since stopped. It must not decide without
 * them while a silent node may know the newer view.
 */
import { expect, test } from 'vitest'
import { ChordError } from '../../errors'
import type { ChordNode } from '../../node'
import { MemoryRing } from '../memory-ring'
import { after, bytes, ownerOf, text, until } from '../ring-keys'
import { KEY, setting } from '../three-replicas'

const lossyViews = (ring: MemoryRing) => ring.events.filter((event) => event.type === 'view-changed' && event.lossy)
const awaited = (node: ChordNode) => new Set(node.waits.flatMap(({ nodes }) => nodes.map(({ id }) => id)))

/** Separates a node from all others, except from those in `reached`. */
function cutOff(ring: MemoryRing, { self }: ChordNode, reached: readonly ChordNode[] = []): void {
  const isCut = (address: string) => !reached.some((one) => one.self.address === address)
  ring.network.separates = (a, b) => (a === self.address && isCut(b)) || (b === self.address && isCut(a))
}

/** The distinct results of reads through a node over some time. A read that fails has none. */
async function readsThrough(ring: MemoryRing, node: ChordNode, ms: number): Promise<(string | undefined)[]> {
  const results = new Set<string | undefined>()
  for (const endMs = ring.clock.now() + ms; ring.clock.now() < endMs; await ring.clock.run(100))
    node.get(KEY).then(
      ({ record }) => results.add(text(record?.value)),
      () => {}
    )
  return [...results]
}

/** Cuts off one of the key's three holders, stops the other two in turn, and then sets the key to `new`. */
async function outdated(position: number, stop: 'crash' | 'leave') {
  const { ring, c, p, m, client } = await setting()
  const isolated = [c, p, m][position] as ChordNode
  const stopped = [c, p, m].filter((one) => one !== isolated)
  cutOff(ring, isolated)
  await ring.clock.run(15_000)
  for (const node of stopped) {
    await ring[stop](node)
    await ring.clock.run(15_000)
  }
  await ring.finish(client.put(KEY, bytes('new'), 0))
  return { ring, isolated, stopped, client }
}

const CASES = [0, 1, 2].flatMap((position) => (['crash', 'leave'] as const).map((stop) => [position, stop] as const))

test.each(CASES)('reads no old value after a heal: member %i, whose peers %s', async (position, stop) => {
  const { ring, isolated } = await outdated(position, stop)
  ring.network.separates = () => false
  expect(await readsThrough(ring, isolated, 15_000)).toEqual(['new'])
  expect(lossyViews(ring)).toEqual([])
})

test.each(CASES)(
  'serves nothing while it reaches only closed ports: member %i, whose peers %s',
  async (position, stop) => {
    const { ring, isolated, stopped, client } = await outdated(position, stop)
    cutOff(ring, isolated, stopped)
    expect(await readsThrough(ring, isolated, 20_000)).toEqual([])
    await expect(ring.finish(isolated.put(KEY, bytes('lost'), 0))).rejects.toBeInstanceOf(ChordError)
    expect(awaited(isolated)).toContain(client.self.id)

    ring.network.separates = () => false
    expect(await readsThrough(ring, isolated, 15_000)).toEqual(['new'])
    expect([isolated.waits, lossyViews(ring)]).toEqual([[], []])
  }
)

test('a survivor waits for a node that only its neighbours have found silent', async () => {
  const { ring, c, p, m } = await setting(5, 24)
  // No pointer of the survivor leads to this node, and the survivor makes no lookups.
  const silent = [...ring.nodes.values()].find(
    ({ self }) => ![c, p, m].some((one) => one.self === self) && !JSON.stringify(c.beliefs()).includes(self.id)
  ) as ChordNode
  ring.network.hang(silent.self.address)
  await ring.clock.run(10_000)
  for (const node of [p, m]) ring.crash(node)
  await ring.clock.run(10_000)
  expect([...awaited(c)]).toEqual([silent.self.id])
})

test.each(['answers', 'crashes', 'is declared gone'])(
  'a range with a dead majority recovers once the silent node %s',
  async (how) => {
    const { ring, c, p, m, client, reader, read } = await setting()
    ring.network.hang(reader.self.address)
    await ring.clock.run(5000)
    for (const node of [p, m]) ring.crash(node)
    await ring.clock.run(10_000)
    expect(c.waits).toContainEqual(
      expect.objectContaining({ end: c.self.id, reason: 'newer-view', nodes: [reader.self] })
    )

    if (how === 'answers') ring.network.resume(reader.self.address)
    else if (how === 'crashes') ring.crash(reader)
    else for (const node of ring.nodes.values()) node.declareGone(reader.self.id)
    if (how === 'crashes') ring.network.resume(reader.self.address)
    await until(ring, () => c.waits.length === 0)
    expect(await read(client)).toBe('old')
  }
)

test('a coordinator that outlives the other members reports that writes may be missing', async () => {
  const { ring, c, p, m } = await setting()
  for (const node of [p, m]) ring.crash(node)
  await ring.settle()
  expect(lossyViews(ring)).toContainEqual(expect.objectContaining({ node: c.self.id, end: c.self.id }))
})

test.each([1, 3])(
  'with %i copies, an owner that was cut off does not restart a range that moved on',
  async (replicas) => {
    const ring = new MemoryRing({ replicas, latencyMs: 5 })
    await ring.start(8)
    await ring.finish(ownerOf(ring, KEY).put(KEY, bytes('value'), 0, 5000, 'all'))
    const holders = Array.from({ length: replicas }, (_, i) => after(ring, ownerOf(ring, KEY), i))
    const isolated = after(ring, ownerOf(ring, KEY), replicas)
    const companion = after(ring, isolated, 3)
    // Two nodes form a ring of their own, in which the first owns the key without holding it.
    const divide = (reached: readonly ChordNode[]) => {
      const side = [isolated, companion].map(({ self }) => self.address)
      const isOpen = (address: string) => reached.some(({ self }) => self.address === address)
      ring.network.separates = (a, b) => side.includes(a) !== side.includes(b) && !isOpen(a) && !isOpen(b)
    }
    divide([])
    await ring.clock.run(30_000)
    for (const node of holders) {
      expect(await ring.leave(node)).toMatchObject({ complete: true })
      await ring.clock.run(5000)
    }
    divide(holders)
    expect(await readsThrough(ring, isolated, 20_000)).toEqual([])
    ring.network.separates = () => false
    expect(await readsThrough(ring, isolated, 20_000)).toEqual(['value'])
  }
)

test.each(['leave', 'crash'] as const)(
  'the range of a cut-off node is not restarted after all nodes that found it silent %s',
  async (stop) => {
    const ring = new MemoryRing({ successors: 2, latencyMs: 1 })
    const nodes = [...'123456789'].map((digit) => ring.make(`node-${digit}`, digit.repeat(40)))
    await ring.startAll(nodes)
    const [isolated, owner] = [nodes[2], nodes[6]] as [ChordNode, ChordNode]
    // A node that crashes passes nothing on, so the later owner must have met the node itself.
    if (stop === 'crash') await ring.finish(owner.lookup(isolated.self.id, true))
    cutOff(ring, isolated)
    await ring.clock.run(10_000)
    for (const node of [3, 1, 4, 0, 5].map((i) => nodes[i] as ChordNode)) {
      await ring[stop](node)
      await ring.clock.run(3000)
    }
    await ring.clock.run(10_000)
    expect(owner.coordinates(isolated.self.id)).toBe(false)
    expect(awaited(owner)).toContain(isolated.self.id)
  }
)

test('a new owner keeps waiting for a cut-off node after the neighbour that told it of that node has died', async () => {
  const ring = new MemoryRing({ latencyMs: 1 })
  const [isolated, witness, owner] = ['3', '9', '5'].map((digit) => ring.make(`node-${digit}`, digit.repeat(40))) as [
    ChordNode,
    ChordNode,
    ChordNode
  ]
  const other = ring.make('node-c', 'c'.repeat(40))
  const place = (node: ChordNode, pred: ChordNode, succ: ChordNode[]) =>
    node.place({
      predecessor: pred.self,
      successors: succ.map(({ self }) => self),
      others: [],
      servedFrom: pred.self.id
    })
  // The partition begins before the nodes have announced their views.
  cutOff(ring, isolated)
  place(isolated, other, [witness, other])
  place(witness, isolated, [other, isolated])
  place(other, witness, [isolated, witness])
  await ring.clock.run(10_000)
  await ring.finish(owner.join([witness.self]))
  await ring.clock.run(10_000)
  for (const node of [witness, other]) ring.crash(node)
  await ring.clock.run(10_000)
  expect([owner.coordinates(isolated.self.id), [...awaited(owner)]]).toEqual([false, [isolated.self.id]])
})

test('a node reports a join contact that it never reached as silent, with its address', async () => {
  const ring = new MemoryRing({ latencyMs: 1 })
  const [first] = (await ring.start(1)) as [ChordNode]
  const [unreached, joiner] = [ring.make('unreached'), ring.make('joiner')]
  ring.network.cutOff(unreached.self.address)
  await ring.finish(joiner.join([first.self, unreached.self]))
  const { silent } = await joiner.handle('viewsOf', { start: first.self.id, end: first.self.id }, 500)
  expect(silent).toEqual([unreached.self])
})

test('the survivor of a view recovers its range although one call in ten is lost', async () => {
  const all = await setting(5, 24)
  const { ring, c, p, m } = all
  const seen = new Map<ChordNode, number>()
  all.lose = ({ from, method }) => {
    if (method !== 'viewsOf') return false
    seen.set(from, (seen.get(from) ?? 0) + 1)
    return (seen.get(from) as number) % 10 === 0
  }
  ring.crash(c)
  ring.crash(p)
  await until(ring, () => m.coordinates(ring.hash(KEY)), 15_000)
  expect(await all.read(m)).toBe('old')
})

test('a survivor waits for the nodes that exceed the limit of its search', async () => {
  const { ring, c, p, m, reader } = await setting()
  // All their ports are closed, but the search cannot try so many.
  const named = Array.from({ length: 300 }, (_, i) => ({ id: ring.hash(`closed-${i}`), address: `closed-${i}` }))
  ring.network.serve(reader.self.address, {
    handle: async (method, request, timeoutMs) => {
      const reply = await reader.handle(method, request, timeoutMs)
      return method === 'viewsOf' ? { ...reply, hasSilent: true, silent: named } : reply
    }
  })
  for (const node of [p, m]) ring.crash(node)
  await ring.clock.run(3000)
  expect(awaited(c)).toContain(named.at(-1)?.id)
  expect(lossyViews(ring)).toEqual([])
})
