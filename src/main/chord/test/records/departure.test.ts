/** Regression tests for leaves that once lost data: docs/internals/protocol.md §7. */
import { describe, expect, test } from 'vitest'
import { MemoryRing } from '../memory-ring'
import type { ChordNode } from '../../node'
import { after, bytes, fill, inOrder, missing, ownerOf, until } from '../ring-keys'

describe('a leave', () => {
  test('loses no record if the receiver crashes in the middle', async () => {
    const ring = new MemoryRing()
    await ring.start(8)
    const keys = await fill(ring, 400)
    const leaver = inOrder(ring)[3] as ChordNode
    const taker = after(ring, leaver)
    const held = new Set([...(ring.stores.get(taker.self.id)?.range('', '') ?? [])].map((record) => record.key))
    const before = ring.network.calls.get('push')
    const leave = leaver.leave(10_000)
    await until(ring, () => ring.network.calls.get('push') !== before)
    ring.crash(taker)
    const outcome = await ring.finish(leave)
    expect(outcome).toMatchObject({ complete: true, keysAtRisk: 0, stays: false })
    ring.crash(leaver)
    await ring.settle()
    expect(await missing(ring, keys)).toEqual(keys.filter((key) => held.has(key)))
  })

  test.each([300, 1500, 3000])(
    'whose receiver hangs for %i ms loses no write that the leaving node acknowledged',
    async (ms) => {
      const ring = new MemoryRing()
      await ring.start(8)
      const keys = await fill(ring, 200)
      const leaver = inOrder(ring)[3] as ChordNode
      const mine = keys.filter((key) => ownerOf(ring, key) === leaver)
      const taker = after(ring, leaver)
      const before = ring.network.calls.get('push')
      const leave = leaver.leave(10_000)
      await until(ring, () => ring.network.calls.get('push') !== before)
      ring.network.hang(taker.self.address)
      const written: string[] = []
      for (const key of mine) {
        const put = leaver.put(key, bytes(`value of ${key}`), 0).then(
          () => written.push(key),
          () => {}
        )
        await ring.finish(put)
      }
      await ring.clock.run(ms)
      ring.network.resume(taker.self.address)
      const outcome = await ring.finish(leave)
      expect(outcome.complete).toBe(true)
      ring.crash(leaver)
      await ring.settle()
      expect(await missing(ring, keys)).toEqual([])
    }
  )

  test('that cannot be finished reports the keys at risk, and the node keeps running', async () => {
    const ring = new MemoryRing()
    await ring.start(2)
    const keys = await fill(ring, 60)
    const [leaver, other] = inOrder(ring) as [ChordNode, ChordNode]
    const mine = keys.filter((key) => ownerOf(ring, key) === leaver)
    ring.network.hang(other.self.address)
    const outcome = await ring.finish(leaver.leave(3000))
    expect(outcome).toMatchObject({ complete: false, keysAtRisk: mine.length, stays: true })
    expect(outcome.reason).toMatch(/before the deadline|no other node/)
    expect(leaver.state).toBe('running')
    ring.network.resume(other.self.address)
    await ring.settle()
    expect(await missing(ring, keys)).toEqual([])
    expect(await ring.finish(leaver.leave(3000))).toMatchObject({ complete: true, stays: false })
  })

  test('drops no tombstone while the other nodes are silent', async () => {
    const ring = new MemoryRing()
    await ring.start(2)
    const keys = await fill(ring, 20)
    const [leaver, other] = inOrder(ring) as [ChordNode, ChordNode]
    for (const key of keys) await ring.finish(leaver.delete(key))
    ring.network.hang(other.self.address)
    // Long enough for it to conclude that it is alone.
    await ring.clock.run(30_000)
    expect(await ring.finish(leaver.leave(3000))).toMatchObject({ complete: false, keysAtRisk: 0, stays: true })
    ring.network.resume(other.self.address)
    await ring.settle()
    expect(await ring.finish(leaver.leave(3000))).toMatchObject({ complete: true, stays: false })
  })

  test('drops no tombstone while the other nodes refuse connections, unless told to', async () => {
    const ring = new MemoryRing()
    await ring.start(2)
    const keys = await fill(ring, 20)
    const [leaver, other] = inOrder(ring) as [ChordNode, ChordNode]
    for (const key of keys) await ring.finish(leaver.delete(key))
    ring.crash(other)
    await ring.settle()
    expect(await ring.finish(leaver.leave(3000))).toMatchObject({ complete: false, keysAtRisk: 0, stays: true })
    expect(await ring.finish(leaver.leave(3000, { abandonKeys: true }))).toMatchObject({ keysAtRisk: 0, stays: false })
  })

  test('abandons its records when told to', async () => {
    const ring = new MemoryRing()
    await ring.start(1)
    await fill(ring, 3)
    const [only] = inOrder(ring) as [ChordNode]
    const outcome = await ring.finish(only.leave(1000, { abandonKeys: true }))
    expect(outcome).toMatchObject({ complete: false, keysAtRisk: 3, stays: false })
    expect(only.state).toBe('stopped')
  })

  test.each([1500, 12_000, 20_000])('just after a hang of %i ms completes and loses no key', async (ms) => {
    const ring = new MemoryRing()
    await ring.start(8)
    const keys = await fill(ring, 300)
    const hung = inOrder(ring)[4] as ChordNode
    ring.network.hang(hung.self.address)
    await ring.clock.run(ms)
    ring.network.resume(hung.self.address)
    const outcome = await ring.finish(hung.leave(10_000))
    expect(outcome).toMatchObject({ complete: true, stays: false })
    ring.crash(hung)
    await ring.settle()
    expect(await missing(ring, keys)).toEqual([])
  })

  test('right after a restart loses no record that came back from the disk', async () => {
    // At one of these times the node finds its range unserved while it is already handing off its records.
    for (let moment = 0; moment <= 15; moment++) {
      const ring = new MemoryRing()
      await ring.start(5)
      const keys = await fill(ring, 40)
      const crashed = inOrder(ring)[2] as ChordNode
      const disk = ring.stores.get(crashed.self.id)
      ring.crash(crashed)
      const back = ring.make(crashed.self.address, crashed.self.id, disk)
      await ring.finish(back.join([(inOrder(ring)[0] as ChordNode).self]))
      await ring.clock.run(moment / 10)
      const outcome = await ring.finish(back.leave(10_000))
      expect(outcome).toMatchObject({ complete: true, stays: false })
      ring.crash(back)
      await ring.settle()
      expect({ moment, missing: await missing(ring, keys) }).toEqual({ moment, missing: [] })
    }
  })

  test('of a new node whose range arrives during the leave loses no acknowledged write', async () => {
    // At some of these times its range is in transit to it. The silent peer prolongs the leave.
    for (let moment = 10; moment <= 20; moment++) {
      const ring = new MemoryRing()
      await ring.start(6)
      const [contact] = inOrder(ring) as [ChordNode]
      const leaver = ring.make('newcomer')
      const [next, silent] = [after(ring, leaver), after(ring, leaver, 3)]
      const keys = Array.from({ length: 200 }, (_, i) => `key-${i}`).filter((key) => ownerOf(ring, key) === leaver)
      ring.network.hang(silent.self.address)
      await ring.finish(leaver.join([contact.self]))
      await ring.clock.run(moment / 10)
      const leave = leaver.leave(5000)
      const written: string[] = []
      const puts = keys.map(async (key, i) => {
        await new Promise<void>((resolve) => ring.clock.deadline(2 * i, resolve))
        return next.put(key, bytes(`value of ${key}`), 0).then(
          () => written.push(key),
          () => {}
        )
      })
      await ring.clock.run(100)
      ring.network.resume(silent.self.address)
      expect(await ring.finish(leave)).toMatchObject({ complete: true, stays: false })
      ring.crash(leaver)
      await ring.finish(Promise.all(puts))
      await ring.settle()
      expect({ moment, missing: await missing(ring, written) }).toEqual({ moment, missing: [] })
    }
  })

  test('is announced to every node that may point there, so none finds the node silent', async () => {
    const ring = new MemoryRing()
    await ring.start(24)
    await ring.clock.run(20_000)
    const leaver = inOrder(ring)[7] as ChordNode
    const from = ring.events.length
    await ring.leave(leaver)
    await ring.clock.run(5000)
    const evidence = ring.events
      .slice(from)
      .flatMap((event) => (event.type === 'peer-dead' && event.peer === leaver.self.id ? [event.evidence] : []))
    expect(evidence.filter((one) => one === 'told').length).toBeGreaterThan(8)
    expect(evidence).not.toContain('timeout')
  })
})
