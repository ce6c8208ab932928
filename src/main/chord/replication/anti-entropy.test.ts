import { expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import { bytes, ownerOf } from '../test/ring-keys'

test('a comparison of copies asks for no past writes only because new ones are on their way', async () => {
  const ring = new MemoryRing({ replicas: 3, latencyMs: 20 })
  await ring.start(3)
  await ring.clock.run(5000)
  const asked = new Set<string>()
  ring.network.lose = (method) => {
    asked.add(method)
    return false
  }
  const owner = ownerOf(ring, 'key')
  for (let i = 0; i < 3000; i++) {
    void owner.put('key', bytes(`${i}`), 0)
    await ring.clock.run(10)
  }
  expect(asked).toContain('fetch')
  expect(asked).not.toContain('replacedWrites')
})
