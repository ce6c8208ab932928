/** Versions only increase, whatever the clocks show and whichever node dies, so the later write wins. */
import { expect, test } from 'vitest'
import { inArc } from '../../../../shared/ring/ids'
import type { MemoryRing } from '../memory-ring'
import { after, bytes, inOrder, ownerOf, text, until } from '../ring-keys'
import { KEY, setting } from '../three-replicas'
import type { ChordNode } from '../../node'
import type { Store } from '../../ports'
import { CEILING_LEAD_MS, type View } from '../../replication/view'

const HOUR_MS = 3_600_000

function setClock(ring: MemoryRing, aheadMs: number): void {
  ring.clock.wall = () => 1_700_000_000_000 + ring.clock.now() + aheadMs
}

test('a clock that was ahead blocks no writes once it is corrected and all nodes have restarted', async () => {
  const { ring, client } = await setting()
  setClock(ring, HOUR_MS)
  await ring.finish(client.put(KEY, bytes('ahead'), 0, 5000, 'all'))
  const disks = [...ring.stores]
  const addresses = new Map(inOrder(ring).map(({ self }) => [self.id, self.address]))
  for (const one of inOrder(ring)) ring.crash(one)
  setClock(ring, 0)
  await ring.startAll(disks.map(([id, disk]) => ring.make(addresses.get(id) as string, id, disk)))
  const again = ring.nodes.get(client.self.id) as ChordNode
  await until(ring, () => (ownerOf(ring, KEY).views() ?? []).some(({ members }) => members.length === 3))
  const read = async (): Promise<string | undefined> => text((await ring.finish(again.get(KEY))).record?.value)
  expect(await read()).toBe('ahead')
  await ring.finish(again.put(KEY, bytes('right'), 0))
  expect(await read()).toBe('right')
  await ring.finish(again.delete(KEY))
  expect(await read()).toBeUndefined()
})

test('a write just after a ring restarts wins over the records on the disks of later nodes', async () => {
  const { ring, c, client } = await setting()
  const old = await ring.finish(client.put(KEY, bytes('old'), 0, 5000, 'all'))
  const disk = ring.stores.get(c.self.id)
  for (const one of inOrder(ring)) ring.crash(one)
  expect(old.version?.wallMs).toBeGreaterThan(ring.clock.wall())
  const first = ring.make('first')
  first.bootstrap(true)
  await ring.finish(first.put(KEY, bytes('new'), 0))
  void ring.make(c.self.address, c.self.id, disk).join([first.self])
  await ring.settle()
  await ring.clock.run(5000)
  expect(text((await ring.finish(first.get(KEY))).record?.value)).toBe('new')
})

test('versions do not run further ahead with each view change', async () => {
  const { ring, client } = await setting()
  const aheadMs = async (): Promise<number> => {
    const { version } = await ring.finish(client.put(KEY, bytes('x'), 0))
    return (version?.wallMs ?? 0) - ring.clock.wall()
  }
  for (let joins = 0; joins < 10; joins++) {
    const joiner = ring.make(`joiner-${joins}`)
    void joiner.join([client.self])
    await ring.finish(joiner.ready())
    expect(await aheadMs()).toBeLessThan(2500)
  }
})

test.each([
  [0, 'always'],
  [HOUR_MS, 'always'],
  [HOUR_MS, 'since its last change']
])(
  'a write after a view was lost wins over the records of its returning members, whose clocks were %i ms ahead %s',
  async (wasAheadMs, since) => {
    const { ring, client, read } = await setting(5, 9)
    if (since === 'always') setClock(ring, wasAheadMs)
    // Each node that joins at this position causes another view change.
    for (let joins = 0; joins < 5; joins++) {
      const joiner = ring.make(`joiner-${joins}`, `${ring.hash(KEY).slice(0, -1)}${joins + 1}`)
      void joiner.join([client.self])
      await ring.finish(joiner.ready())
    }
    setClock(ring, wasAheadMs)
    for (let i = 0; i < 20; i++) await ring.finish(client.put(KEY, bytes('old'), 0, 5000, 'all'))
    const owner = ownerOf(ring, KEY)
    const members = [0, 1, 2].map((steps) => after(ring, owner, steps))
    expect(members).not.toContain(client)
    const disks = members.map(({ self }) => ring.stores.get(self.id))
    for (const one of members) ring.crash(one)
    setClock(ring, 0)
    await ring.finish(client.put(KEY, bytes('new'), 0, 60_000))
    for (const [i, { self }] of members.entries()) {
      const back = ring.make(self.address, self.id, disks[i])
      void back.join([client.self])
      await ring.finish(back.ready())
    }
    await ring.settle()
    await ring.clock.run(5000)
    expect(await read(client)).toBe('new')
  }
)

test('a range whose members all died is taken over by its new owner, and by no other node', async () => {
  const { ring, client } = await setting(5, 16)
  const owner = ownerOf(ring, KEY)
  const members = [0, 1, 2].map((steps) => after(ring, owner, steps))
  expect(members).not.toContain(client)
  const joiner = ring.make('joiner', ring.hash(KEY))
  const begun = ring.events.length
  for (const one of members) ring.crash(one)
  void joiner.join([client.self])
  await ring.settle()
  await until(ring, () => inOrder(ring).every((one) => (one.views() ?? []).every(({ state }) => state === 'serving')))
  await ring.clock.run(5000)
  const views = ring.events.slice(begun).filter((one) => one.type === 'view-changed')
  const coordinators = new Set(views.flatMap((one) => (inArc(one.start, ring.hash(KEY), one.end) ? [one.node] : [])))
  expect([...coordinators]).toEqual([joiner.self.id])
  await ring.finish(client.put(KEY, bytes('again'), 0))
  expect(text((await ring.finish(client.get(KEY))).record?.value)).toBe('again')
})

test('an abandoned write never wins over a later one, even if a fast clock wrote its key', async () => {
  const all = await setting()
  const { ring, c, p, client, read } = all
  setClock(ring, HOUR_MS)
  await ring.finish(client.put(KEY, bytes('ahead'), 0, 5000, 'all'))
  const disks = inOrder(ring).map(({ self }) => [self, ring.stores.get(self.id)] as const)
  for (const one of inOrder(ring)) ring.crash(one)
  setClock(ring, 0)
  await ring.startAll(disks.map(([{ id, address }, disk]) => ring.make(address, id, disk)))
  const [c2, p2, client2] = [c, p, client].map(({ self }) => ring.nodes.get(self.id)) as [
    ChordNode,
    ChordNode,
    ChordNode
  ]
  await until(ring, () => c2.views()?.some(({ end, members }) => end === c2.self.id && members.length === 3) === true)
  // No other node receives these.
  ring.network.lose = (method) => method === 'replicate'
  for (let i = 0; i < 5; i++) void c2.put(KEY, bytes('left behind'), 0, 300).catch(() => {})
  await ring.clock.run(50)
  ring.network.hang(c2.self.address)
  ring.network.lose = () => false
  await until(ring, () => p2.coordinates(ring.hash(KEY)))
  await ring.finish(client2.put(KEY, bytes('later'), 0))
  ring.network.resume(c2.self.address)
  await ring.settle()
  await ring.clock.run(30_000)
  expect(await read(client2)).toBe('later')
})

test('a coordinator whose clock is a week ahead blocks no writes once it is dead', async () => {
  const { ring, c, p, m, client } = await setting()
  const [view] = (await p.handle('viewsOf', { start: c.self.id, end: c.self.id }, 500)).views.filter(
    ({ end }) => end === c.self.id
  )
  const ceilingMs = Math.floor(ring.clock.wall()) + 7 * 24 * HOUR_MS
  const request = { view: view as View, from: { id: c.self.id, life: c.life }, ceilingMs }
  for (const member of [p, m])
    expect(await member.handle('confirm', request, 500)).toMatchObject({ verdict: 'granted' })
  ring.crash(c)
  expect(await ring.finish(client.put(KEY, bytes('new'), 0))).toMatchObject({ replicas: 2 })
})

test('a version stays below the ceiling even if the process pauses in the middle of the write', async () => {
  const { ring, c, client } = await setting()
  await ring.finish(client.put(KEY, bytes('raises the ceiling'), 0))
  const store = ring.stores.get(c.self.id) as Store
  const check = store.check.bind(store)
  const beforeMs = ring.clock.wall()
  store.check = (size) => {
    setClock(ring, HOUR_MS)
    check(size)
  }
  const { version } = await ring.finish(client.put(KEY, bytes('x'), 0))
  expect(version?.wallMs).toBeLessThan(beforeMs + 2 * CEILING_LEAD_MS)
})

test('with one copy, a write wins over the disk of an owner that was cut off while its clock was ahead', async () => {
  const { ring, c, client, read } = await setting(5, 8, 1)
  ring.network.cutOff(c.self.address)
  setClock(ring, 60_000)
  await c.put(KEY, bytes('ahead'), 0)
  setClock(ring, 0)
  await ring.clock.run(300)
  ring.network.resume(c.self.address)
  await ring.clock.run(1000)
  const disk = ring.stores.get(c.self.id)
  ring.crash(c)
  await ring.settle()
  await ring.finish(client.put(KEY, bytes('new'), 0))
  void ring.make(c.self.address, c.self.id, disk).join([client.self])
  await ring.settle()
  expect(await read(client)).toBe('new')
})

test('a ceiling is not repeated once the neighbours have acknowledged it', async () => {
  const { ring, c } = await setting(5, 8, 1)
  await ring.clock.run(5000)
  ring.network.calls.clear()
  await c.put(KEY, bytes('new'), 0)
  await ring.clock.run(10_000)
  expect(ring.network.calls.get('confirm')).toBe(3)
})

test.each(['quorum', 'all', 'two'] as const)(
  'a write at %s that fails because of clock skew reports that cause',
  async (consistency) => {
    const { ring, c, client } = await setting()
    ring.faults.set([
      { fault: 'skew', what: { kind: 'clock', nodes: c.self.id, offsetMs: 48 * HOUR_MS, driftPpm: 0 }, flap: null }
    ])
    await expect(ring.finish(client.put(KEY, bytes('new'), 0, 5000, consistency))).rejects.toThrow(
      /^clocks differ by more than a day \(node \w+: version is too far ahead of the local clock: \d+, by 48 h\): "key"$/
    )
  }
)
