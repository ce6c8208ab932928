import { expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import { bytes, inOrder } from '../test/ring-keys'
import { ChordError, Unsent } from '../errors'
import type { ChordNode } from '../node'

test('an isolated node does not become a ring of one, and regains its position afterwards', async () => {
  const ring = new MemoryRing()
  await ring.start(4)
  const node = inOrder(ring)[0] as ChordNode
  ring.network.cutOff(node.self.address)
  await ring.clock.run(20_000)
  expect(node.beliefs().successors).not.toEqual([node.self.id])
  const put = node.put('k', bytes('A'), 0).catch((cause: unknown) => ChordError.from(cause).code)
  expect(await ring.finish(put)).toMatch(/^(unavailable|timeout)$/)
  ring.network.resume(node.self.address)
  await ring.settle()
  expect(ring.wrong()).toEqual([])
})

test('two halves become one ring again though a firewall refused all connections between them', async () => {
  const ring = new MemoryRing()
  await ring.start(8)
  const half = new Set(
    inOrder(ring)
      .slice(0, 4)
      .map(({ self }) => self.address)
  )
  let isBlocked = true
  for (const [address, transport] of ring.network.transports) {
    const isRefused = (to: string): boolean => isBlocked && half.has(address) !== half.has(to)
    const [call, probe] = [transport.call.bind(transport), transport.probe.bind(transport)]
    transport.call = (to, method, request, timeoutMs) =>
      isRefused(to.address)
        ? Promise.reject(new Unsent(`connection refused: ${to.address}`))
        : call(to, method, request, timeoutMs)
    transport.probe = (to, timeoutMs) => (isRefused(to.address) ? Promise.resolve('refused') : probe(to, timeoutMs))
  }
  await ring.clock.run(60_000)
  isBlocked = false
  for (let seconds = 0; seconds < 300 && ring.wrong().length > 0; seconds++) await ring.clock.run(1000)
  expect(ring.wrong()).toEqual([])
})

test('a paused node stays lost until it replies, although its port accepts connections', async () => {
  const ring = new MemoryRing()
  await ring.start(4)
  const [still, next] = inOrder(ring) as [ChordNode, ChordNode]
  ring.network.hang(still.self.address)
  // Long enough for the failure detector to give up on it.
  await ring.clock.run(5000)
  const arc = { start: next.self.id, end: next.self.id }
  for (let i = 0; i < 200; i++) {
    await ring.clock.run(100)
    expect((await next.handle('viewsOf', arc, 100)).hasSilent).toBe(true)
  }
})

test('the last node becomes a ring of one while its peer restarts, and merges with it afterwards', async () => {
  const ring = new MemoryRing()
  const [survivor, peer] = (await ring.start(2)) as [ChordNode, ChordNode]
  ring.crash(peer)
  const { address, id } = peer.self
  // A restarted process listens before it enters a ring.
  ring.network.serve(address, { handle: () => Promise.reject(new ChordError('off-ring', 'not serving yet')) })
  await ring.clock.run(5000)
  const seen = ring.events.length
  await ring.clock.run(20_000)
  expect(ring.events.slice(seen).filter(({ type }) => type === 'successors-changed').length).toBe(0)
  expect(survivor.beliefs()).toMatchObject({ predecessor: survivor.self.id, successors: [survivor.self.id] })
  ring.make(address, id).bootstrap()
  await ring.settle()
})

test('nodes that join a ring of one form one ring, although that node crashes before they know each other', async () => {
  const ring = new MemoryRing({ latencyMs: 5, replicas: 3 })
  const [first] = (await ring.start(1)) as [ChordNode]
  const joiners = ['a', 'b', 'c', 'd'].map((address) => ring.make(address))
  const laterContacts = () => joiners.slice(0, 3).map(({ self }) => self)
  await ring.finish(Promise.all(joiners.map((node) => node.join([first.self], laterContacts))))
  ring.crash(first)
  await ring.settle()
  expect(ring.wrong()).toEqual([])
})
