import { expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import { bytes, ownerOf } from '../test/ring-keys'

test('anti-entropy does not fetch replaced writes merely because new writes are in flight', async () => {
  const ring = new MemoryRing({ replicas: 3, latencyMs: 20 })
  await ring.start(3)
  await ring.clock.run(5000)
  const calls = new Set<string>()
  ring.network.lose = (method) => {
    calls.add(method)
    return false
  }
  const owner = ownerOf(ring, 'key')
  for (let i = 0; i < 3000; i++) {
    void owner.put('key', bytes(`${i}`), 0)
    await ring.clock.run(10)
  }
  expect(calls).toContain('fetch')
  expect(calls).not.toContain('replacedWrites')
})

test('anti-entropy in an idle ring compares the replicas, but sends no empty replication requests', async () => {
  const ring = new MemoryRing({ replicas: 3 })
  await ring.start(5)
  void ownerOf(ring, 'key').put('key', bytes('value'), 0)
  await ring.clock.run(30_000)
  const calls = new Set<string>()
  ring.network.lose = (method) => {
    calls.add(method)
    return false
  }
  await ring.clock.run(60_000)
  expect(calls).toContain('branches')
  expect(calls).not.toContain('replicate')
})
