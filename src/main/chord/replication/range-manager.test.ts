import { describe, expect, test } from 'vitest'
import { after, bytes, fill, inOrder, missing, ownerOf, text, until } from '../test/ring-keys'
import { MemoryRing } from '../test/memory-ring'
import type { Consistency } from '../../../shared/ring/consistency'
import type { Method } from '../messages'
import type { ChordNode } from '../node'
import type { RangeView } from '../../../shared/model/types'
import { NO_PAST } from './view'

const REPLICAS = 3

/** Describes the views that do not match the ring and the replication factor. */
function wrongViews(ring: MemoryRing, replicas = REPLICAS): string[] {
  const nodes = inOrder(ring)
  return nodes.flatMap((node) => {
    const wanted = Array.from({ length: Math.min(replicas, nodes.length) }, (_, i) => after(ring, node, i).self.id)
    return (node.views() ?? []).flatMap(({ start, end, members, state }) => {
      const ids = members.map((one) => one.id)
      const isRight = ids[0] === node.self.id && wanted.every((id) => ids.includes(id)) && ids.length === wanted.length
      return isRight && state === 'serving'
        ? []
        : [`(${start.slice(0, 4)}, ${end.slice(0, 4)}] ${ids.map((id) => id.slice(0, 4)).join(' ')} ${state}`]
    })
  })
}

async function quiet(ring: MemoryRing, replicas = REPLICAS): Promise<void> {
  await ring.settle()
  for (let tries = 0; wrongViews(ring, replicas).length > 0; tries++) {
    if (tries > 60_000) throw new Error(wrongViews(ring, replicas).join('; '))
    await ring.clock.run(1)
  }
}

/** How many nodes hold a key. */
function holders(ring: MemoryRing, key: string): number {
  return [...ring.stores.values()].filter((store) => store.get(ring.hash(key), key) !== undefined).length
}

async function filled(nodes: number, keys: number): Promise<{ ring: MemoryRing; keys: string[] }> {
  const ring = new MemoryRing({ replicas: REPLICAS })
  await ring.start(nodes)
  await quiet(ring)
  return { ring, keys: await fill(ring, keys) }
}

describe('a replicated ring', () => {
  test('stores each record on its owner and the next two nodes', async () => {
    const { ring, keys } = await filled(6, 30)
    await until(ring, () => keys.every((key) => holders(ring, key) === REPLICAS))
    expect(await missing(ring, keys)).toEqual([])
  })

  test('is monitored by its coordinators: when idle, no member probes them', async () => {
    const { ring } = await filled(6, 0)
    await ring.clock.run(40_000)
    const { calls } = ring.network
    const before = new Map(calls)
    await ring.clock.run(60_000)
    const since = (method: Method): number => (calls.get(method) ?? 0) - (before.get(method) ?? 0)
    expect([since('install'), since('viewsOf')]).toEqual([0, 0])
    // Two members of each of six views, every 20 s and a round.
    expect(since('confirm')).toBeGreaterThanOrEqual(24)
  })

  test('reports how many replicas held a write when it was acknowledged', async () => {
    const { ring } = await filled(5, 0)
    const [node] = inOrder(ring)
    if (node === undefined) throw new Error('no node')
    const put = async (consistency: Consistency) => {
      const { replicas, members } = await ring.finish(node.put('colour', bytes('blue'), 0, 5000, consistency))
      return `${replicas} of ${members}`
    }
    expect(await put('quorum')).toBe('2 of 3')
    expect(await put('all')).toBe('3 of 3')
    expect(await put('one')).toBe('1 of 3')
  })

  test('of two nodes keeps two replicas of each record', async () => {
    const { ring, keys } = await filled(2, 10)
    await until(ring, () => keys.every((key) => holders(ring, key) === 2))
    expect(await missing(ring, keys)).toEqual([])
  })

  test('loses nothing when nodes die one after the other', async () => {
    const { ring, keys } = await filled(8, 60)
    for (let deaths = 0; deaths < 6; deaths++) {
      ring.crash(inOrder(ring)[(deaths * 3) % ring.nodes.size] as ChordNode)
      await quiet(ring)
    }
    expect(await missing(ring, keys)).toEqual([])
  })

  test('copies the records of a dead coordinator while failover is still in progress', async () => {
    const ring = new MemoryRing({ replicas: REPLICAS, latencyMs: 50 })
    await ring.start(6)
    await quiet(ring)
    const owner = ownerOf(ring, 'key')
    const [successor, learner] = [1, 3].map((steps) => after(ring, owner, steps)) as [ChordNode, ChordNode]
    await ring.finish(successor.put('key', bytes('x'), 0, 5000, 'all'))
    await until(ring, () => ring.stores.get(learner.self.id)?.size === 0)
    ring.crash(owner)
    await until(ring, () => ring.stores.get(learner.self.id)?.size === 1)
    expect(successor.coordinates(ring.hash('key'))).toBe(false)
  })

  test('gives a joining node its range, and drops records outside the views', async () => {
    const { ring, keys } = await filled(4, 60)
    const joiner = ring.make('joiner')
    void joiner.join([(inOrder(ring)[0] as ChordNode).self])
    await quiet(ring)
    expect(await missing(ring, keys)).toEqual([])
    await until(ring, () => keys.every((key) => holders(ring, key) === REPLICAS))
  })

  test('lets nodes leave, one by one, until one is left', async () => {
    const { ring, keys } = await filled(4, 40)
    while (ring.nodes.size > 1) {
      const outcome = await ring.leave(inOrder(ring)[0] as ChordNode)
      expect(outcome).toMatchObject({ complete: true, stays: false })
      await quiet(ring)
    }
    expect(await missing(ring, keys)).toEqual([])
  })

  test('lets a node leave when a round trip takes a third of the call timeout', async () => {
    const ring = new MemoryRing({ replicas: REPLICAS, latencyMs: 90 })
    await ring.start(6)
    await quiet(ring)
    const keys = await fill(ring, 20)
    const outcome = await ring.leave(inOrder(ring)[0] as ChordNode)
    expect(outcome).toMatchObject({ complete: true, stays: false })
    await quiet(ring)
    expect(await missing(ring, keys)).toEqual([])
  })

  test('keeps a node from leaving if it may hold the last replica because the other members are dead', async () => {
    const { ring, keys } = await filled(6, 20)
    const owner = ownerOf(ring, keys[0] as string)
    const others = [1, 2].map((steps) => after(ring, owner, steps))
    // The next view cannot be decided meanwhile.
    ring.network.lose = (method) => method === 'prepare' || method === 'push'
    for (const one of others) ring.crash(one)
    const outcome = await ring.finish(owner.leave(1000))
    expect(outcome).toMatchObject({ complete: false, stays: true })
    expect(outcome.keysAtRisk).toBeGreaterThan(0)
    ring.network.lose = () => false
    await quiet(ring)
    expect(await missing(ring, [keys[0] as string])).toEqual([])
  })

  test('keeps a node from leaving if it alone knows who takes over', async () => {
    // There are no records, because handing them off would reveal the new owner.
    const { ring } = await filled(7, 0)
    const leaver = inOrder(ring)[0] as ChordNode
    // The other members of its view die, and no node can replace them.
    ring.network.lose = (method) => method === 'push' || method === 'branches'
    for (const one of [1, 2].map((steps) => after(ring, leaver, steps))) ring.crash(one)
    await until(ring, () => leaver.views()?.every(({ members }) => members.length === 1) === true)
    ring.network.lose = (method, to) => method === 'install' && to !== leaver.self.address
    const begun = ring.events.length
    expect(await ring.finish(leaver.leave(5000))).toMatchObject({ complete: false, stays: true })
    ring.network.lose = () => false
    expect(await ring.leave(leaver)).toMatchObject({ complete: true, stays: false })
    await quiet(ring)
    const views = ring.events.slice(begun).filter((one) => one.type === 'view-changed')
    expect(views.filter(({ end, lossy }) => lossy && end === leaver.self.id)).toEqual([])
  })

  test('gives no replicas to a leaving node, however long it takes to leave', async () => {
    // A node that replicates to this one is not in this one's successor list.
    const ring = new MemoryRing({ replicas: REPLICAS, successors: 3 })
    await ring.start(8)
    await quiet(ring)
    const keys = await fill(ring, 40)
    const leaver = inOrder(ring)[0] as ChordNode
    ring.network.lose = (method) => method === 'bringHome'
    const begun = ring.events.length
    const left = leaver.leave(20_000)
    await ring.clock.run(5000)
    const given = ring.events.slice(begun).filter((one) => one.type === 'transfer' && one.to === leaver.self.id)
    expect(given).toEqual([])
    ring.network.lose = () => false
    expect(await ring.finish(left)).toMatchObject({ complete: true, stays: false })
    ring.crash(leaver)
    expect(await missing(ring, keys)).toEqual([])
  })

  test('answers within a second, and releases leaving nodes promptly, while nodes die, join and leave', async () => {
    const { ring, keys } = await filled(9, 20)
    const slow: string[] = []
    let isOver = false
    const pause = (ms: number): Promise<void> => new Promise((resolve) => ring.clock.deadline(ms, () => resolve()))
    const client = async (from: number): Promise<void> => {
      for (let i = from; !isOver; i++) {
        const running = inOrder(ring).filter((one) => one.state === 'running')
        const node = running[i % running.length] as ChordNode
        const key = keys[i % keys.length] as string
        const startedMs = ring.clock.now()
        // A dying node answers no requests.
        await Promise.race([node.get(key).catch(() => pause(2000)), pause(2000)])
        const tookMs = ring.clock.now() - startedMs
        if (tookMs > 1000 && ring.nodes.get(node.self.id) === node) slow.push(`${key} took ${tookMs} ms`)
        await pause(5)
      }
    }
    const clients = [0, 7, 13].map(client)
    const tookMs: number[] = []
    for (let turn = 0; turn < 3; turn++) {
      ring.crash(inOrder(ring)[turn] as ChordNode)
      await ring.clock.run(400)
      void ring.make(`joiner-${turn}`).join([(inOrder(ring)[3] as ChordNode).self])
      await ring.clock.run(50)
      const leaver = inOrder(ring)[(turn * 3 + 1) % ring.nodes.size] as ChordNode
      const startedMs = ring.clock.now()
      expect(await ring.leave(leaver)).toMatchObject({ complete: true, stays: false })
      tookMs.push(ring.clock.now() - startedMs)
      await ring.clock.run(400)
    }
    isOver = true
    await ring.finish(Promise.all(clients))
    expect(slow).toEqual([])
    expect(Math.max(...tookMs)).toBeLessThan(1500)
    await quiet(ring)
    expect(await missing(ring, keys)).toEqual([])
  })

  test('answers under constant load when a round trip takes half the call timeout', async () => {
    const ring = new MemoryRing({ replicas: REPLICAS, latencyMs: 125 })
    await ring.start(4)
    await quiet(ring)
    const [key = ''] = await fill(ring, 1)
    const pause = (ms: number): Promise<void> => new Promise((resolve) => ring.clock.deadline(ms, () => resolve()))
    const client = async (node: ChordNode, at: number): Promise<number> => {
      await pause(31 * at)
      let worstMs = 0
      for (let i = 0; i < 20; i++) {
        const { tookMs } = i % 2 === 0 ? await node.get(key) : await node.put(key, bytes(`value of ${key}`), 0)
        worstMs = Math.max(worstMs, tookMs)
      }
      return worstMs
    }
    const worst = await ring.finish(Promise.all([...inOrder(ring), ...inOrder(ring)].map(client)), 200_000)
    expect(Math.max(...worst)).toBeLessThan(2000)
    await quiet(ring)
  })

  test('continues without a hung owner, which learns of that when it resumes', async () => {
    const { ring, keys } = await filled(5, 40)
    const key = keys[0] as string
    const owner = ownerOf(ring, key)
    ring.network.hang(owner.self.address)
    const other = after(ring, owner, 2)
    await ring.finish(other.put(key, bytes('newer'), 0, 20_000))
    ring.network.resume(owner.self.address)
    const read = await ring.finish(owner.get(key, 20_000))
    expect(text(read.record?.value)).toBe('newer')
    await quiet(ring)
    expect((await missing(ring, keys)).filter((one) => one !== key)).toEqual([])
  })

  test('loses no record if the only node that knows a new view crashes after copying to its members', async () => {
    const { ring, keys } = await filled(7, 30)
    await until(ring, () => keys.every((key) => holders(ring, key) === REPLICAS))
    const [owner] = inOrder(ring) as [ChordNode]
    ring.network.lose = (method) => method === 'push' || method === 'branches'
    for (const one of [1, 2].map((steps) => after(ring, owner, steps))) ring.crash(one)
    await until(ring, () => owner.views()?.every(({ members }) => members.length === 1) === true)
    // It now has new members that hold everything, and dies before any of them learns of that.
    ring.network.lose = (method, to) => method === 'install' && to !== owner.self.address
    await until(ring, () => owner.views()?.some(({ members }) => members.length > 1) === true)
    const begun = ring.events.length
    ring.crash(owner)
    // Its last messages are still in flight, and are lost too.
    await ring.clock.run(10)
    ring.network.lose = () => false
    const isAnew = (): boolean => ring.events.slice(begun).some((one) => one.type === 'view-changed' && one.lossy)
    await until(ring, isAnew)
    await until(ring, () => keys.every((key) => holders(ring, key) === REPLICAS))
    expect(await missing(ring, keys)).toEqual([])
  })

  test.each(['neighbours', 'owner'])(
    'keeps a member from continuing alone with a replaced view, once it has queried its %s',
    async (who) => {
      const { ring } = await filled(12, 0)
      // A new node this far from the range's owner is not notified of its views.
      const [contact] = inOrder(ring) as [ChordNode]
      const late = ring.make('late')
      void late.join([contact.self])
      await quiet(ring)
      const [owner, second, third] = [6, 7, 8].map((steps) => after(ring, late, steps)) as [
        ChordNode,
        ChordNode,
        ChordNode
      ]
      const members = [second, third, late].map(({ self, life }) => ({ ...self, life }))
      for (const one of [second, third]) ring.crash(one)
      const { start, end } = (owner.views() ?? []).find((view) => view.end === owner.self.id) as RangeView
      const view = { start, end, epoch: 1, members, ...NO_PAST }
      const begun = ring.events.length
      ring.network.lose = (method, to) => method === 'viewsOf' && (to === owner.self.address) === (who === 'neighbours')
      void late.handle('install', { views: [view] }, 100)
      const knowsNewer = async (): Promise<boolean> =>
        (await late.handle('viewsOf', { start, end }, 100)).views.every(({ epoch }) => epoch > 1)
      expect(await knowsNewer()).toBe(false)
      while (!(await knowsNewer())) await ring.clock.run(10)
      const views = ring.events.slice(begun).filter((one) => one.type === 'view-changed')
      expect(views.filter((one) => one.node === late.self.id && one.end === end)).toEqual([])
    }
  )

  test('refuses requests for a view that has lost its majority', async () => {
    const { ring, keys } = await filled(5, 20)
    const key = keys[0] as string
    const owner = ownerOf(ring, key)
    for (const steps of [1, 2]) ring.network.hang(after(ring, owner, steps).self.address)
    const write = owner.put(key, bytes('alone'), 0, 2000)
    await expect(ring.finish(write)).rejects.toThrow(/of 3 copies of \(.*\] are unreachable/)
    // It tries to remove them, cannot get a decision, and reports that for as long as it lasts.
    const states = () => owner.views()?.map(({ state }) => state)
    await until(ring, () => states()?.includes('unreachable') === true)
    await ring.clock.run(3000)
    expect(states()).toContain('unreachable')
    for (const steps of [1, 2]) ring.network.resume(after(ring, owner, steps).self.address)
    await quiet(ring)
  })

  test('accepts 500 concurrent writes just after its views have started', async () => {
    const ring = new MemoryRing({ replicas: REPLICAS, latencyMs: 20 })
    await ring.start(8)
    const nodes = inOrder(ring)
    const puts = Array.from({ length: 500 }, (_, i) => (nodes[i % 8] as ChordNode).put(`key-${i}`, bytes(`${i}`), 0))
    expect(await ring.finish(Promise.all(puts))).toHaveLength(500)
  })

  test('reports replicas as slow if they all answer too late', async () => {
    const ring = new MemoryRing({ replicas: REPLICAS, latencyMs: 125 })
    await ring.start(4)
    await quiet(ring)
    const write = ownerOf(ring, 'key').put('key', bytes('late'), 0, 200)
    await expect(ring.finish(write)).rejects.toThrow(/^copies of \(.*\] did not agree in 200 ms: "key"$/)
  })

  test('applies a new replication factor', async () => {
    const { ring, keys } = await filled(6, 20)
    for (const replicas of [5, 2]) {
      for (const node of inOrder(ring)) node.setReplicas(replicas)
      await quiet(ring, replicas)
      await until(ring, () => keys.every((key) => holders(ring, key) === replicas))
    }
    expect(await missing(ring, keys)).toEqual([])
  })
})
