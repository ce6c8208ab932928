import { describe, expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import { after, bytes, inOrder, text, until } from '../test/ring-keys'
import { KEY, setting } from '../test/three-replicas'
import type { ChordNode } from '../node'

test('a member that restarted elsewhere is not awaited at its old address', async () => {
  const ring = new MemoryRing({ replicas: 2 })
  await ring.start(5)
  const [first, contact] = [0, 3].map((at) => inOrder(ring)[at]) as [ChordNode, ChordNode]
  const members = [first, after(ring, first)]
  await until(ring, () => first.views()?.every((view) => view.members.length === 2) === true)
  // Nothing proves that their hosts are gone.
  for (const { self } of members) ring.network.cutOff(self.address)
  const back = members.map(({ self }) => ring.make(`${self.address} elsewhere`, self.id))
  for (const one of back) void one.join([contact.self])
  await until(ring, () => back.every(({ state }) => state === 'running'))
  expect(back.map((one) => one.views()?.some(({ end }) => end === one.self.id))).toEqual([true, true])
})

test('unresponsive members are not declared dead because of a single refused connection', async () => {
  const all = await setting()
  const { ring, c, m, client } = all
  // All messages to and from M are lost, and every second connection that it opens is refused.
  all.lose = ({ from, to }) => from === m || to === m
  const transport = ring.network.transports.get(m.self.address)
  if (transport === undefined) throw new Error('no transport')
  const probe = transport.probe.bind(transport)
  let probes = 0
  transport.probe = (to, timeoutMs) => (probes++ % 2 === 0 ? Promise.resolve('refused') : probe(to, timeoutMs))
  const before = m.get(KEY).catch(() => {})
  await ring.finish(client.put(KEY, bytes('new'), 0))
  await ring.finish(before)
  await ring.clock.run(10_000)
  const found = await ring.finish(
    m.get(KEY).then(
      ({ record }) => text(record?.value),
      () => 'no answer'
    )
  )
  expect({ found, serves: m.coordinates(c.self.id) }).toEqual({ found: 'no answer', serves: false })
})

test('a member that restarts unnoticed is replaced by its new incarnation', async () => {
  const { ring, c, m, client } = await setting()
  // No connection closes or is refused, so only its replies reveal the restart.
  m.halt()
  const again = ring.make(m.self.address, m.self.id)
  ring.network.hang(c.self.address)
  void again.join([client.self])
  await ring.clock.run(100)
  ring.network.resume(c.self.address)
  await ring.clock.run(5000)
  expect(await ring.finish(client.put(KEY, bytes('new'), 0, 5000, 'all'))).toMatchObject({ replicas: 3 })
  expect(c.views()[0]?.members.map((member) => member.life)).toContain(again.life)
})

test('a coordinator that waits for its members does not suspect itself', async () => {
  const all = await setting()
  const { ring, c } = all
  let callsItself = false
  all.lose = ({ from, to, method }) => {
    callsItself ||= from === to
    return method === 'replicate'
  }
  await expect(ring.finish(c.put(KEY, bytes('new'), 0))).rejects.toMatchObject({ code: 'unavailable' })
  expect(callsItself).toBe(false)
})

describe('a member whose connection attempts to the coordinator time out', () => {
  /** The coordinator's ring predecessor still reaches it, so no pointer changes. */
  async function cutOffMember() {
    const all = await setting()
    const { ring, c, p } = all
    const transport = ring.network.transports.get(p.self.address)!
    const probe = transport.probe.bind(transport)
    transport.probe = (to, timeoutMs) =>
      to.id === c.self.id
        ? new Promise((resolve) => ring.clock.deadline(timeoutMs, () => resolve('silent')))
        : probe(to, timeoutMs)
    const { views } = await c.handle('viewsOf', { start: c.beliefs().predecessor, end: c.self.id }, 500)
    ring.events.length = 0
    const hasGivenUp = async () => {
      await ring.clock.run(3000)
      return ring.events.some((one) => one.type === 'peer-dead' && one.node === p.self.id && one.peer === c.self.id)
    }
    return { all, views, hasGivenUp }
  }

  test('gives up on it when a waiting node repeats the view', async () => {
    const { all, views, hasGivenUp } = await cutOffMember()
    all.lose = ({ from, to }) => from === all.p && to === all.c
    await all.p.handle('install', { views }, 500)
    expect(await hasGivenUp()).toBe(true)
  })

  test('keeps it if it answers a ping within three timeouts', async () => {
    const { all, views, hasGivenUp } = await cutOffMember()
    const slow = [all.c.self.address, all.p.self.address]
    all.ring.network.delayOf = (from, to) => (slow.includes(from) && slow.includes(to) ? 600 : 5)
    await all.p.handle('install', { views }, 500)
    expect(await hasGivenUp()).toBe(false)
  })

  test('keeps it if only a client’s request caused the probe', async () => {
    const { all, hasGivenUp } = await cutOffMember()
    all.lose = ({ from, to }) => from === all.p && to === all.c
    const reply = await all.p.handle('read', { keyId: all.ring.hash(KEY), key: KEY, consistency: 'quorum' }, 500)
    expect(reply).toMatchObject({ kind: 'moved', hint: all.c.self })
    expect(await hasGivenUp()).toBe(false)
  })
})
