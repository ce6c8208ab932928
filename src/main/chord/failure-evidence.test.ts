/** A slow network is no evidence against a peer; a peer that is silent while others answer is. */
import { expect, test } from 'vitest'
import { MemoryRing } from './test/memory-ring'

test.each([
  { nodes: 2, replicas: 1, delayMs: 700 },
  { nodes: 12, replicas: 3, delayMs: 700 },
  { nodes: 6, replicas: 1, delayMs: 1500 }
])('a sudden delay of $delayMs ms changes no pointer of $nodes nodes', async ({ nodes, replicas, delayMs }) => {
  const ring = new MemoryRing({ replicas })
  await ring.start(nodes)
  await ring.clock.run(10_000)
  ring.events.length = 0
  ring.network.latencyMs = delayMs
  await ring.clock.run(120_000)
  expect(ring.events.filter(({ type }) => type === 'peer-dead' || type === 'successors-changed')).toEqual([])
})

test('a hung peer is found after two timeouts while other peers answer', async () => {
  const ring = new MemoryRing()
  const [hung] = await ring.start(6)
  await ring.clock.run(10_000)
  ring.events.length = 0
  ring.network.hang(hung?.self.address ?? '')
  const isFound = (): boolean => ring.events.some((event) => event.type === 'peer-dead' && event.peer === hung?.self.id)
  // One maintenance interval and two timeouts of 500 ms, with some jitter.
  expect(await ring.clock.run(3500, isFound)).toBe(true)
})
