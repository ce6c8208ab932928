/** Nodes die while their disks take no writes: what was acknowledged was on a disk by then, and is there. */
import { expect, test } from 'vitest'
import { simulate } from '../../../verify/simulation/simulation'

// Seeds that lose a write where it is acknowledged before the disk has it.
test.each([5, 6, 7])('seed %i', async (seed) => {
  const faults = Array.from({ length: 8 }, (_, i) => {
    return { atEvent: 1200 + 40 * i, kind: 'disk-full' as const, a: (i * 0.37) % 1, b: 0.01, c: 0.5, ms: 4000 }
  })
  const { failure, acknowledged } = await simulate(seed, { events: 1500, replicas: 1, clients: 'busy', faults })
  expect(failure).toBeNull()
  expect(acknowledged).toBeGreaterThan(0)
})
