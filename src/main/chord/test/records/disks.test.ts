/** Nodes die while their disks refuse writes: every acknowledged write must have been durable. */
import { expect, test } from 'vitest'
import { simulate } from '../../../verify/simulation/simulation'

// These seeds lose a write if it is acknowledged before it is on disk.
test.each([5, 6, 7])(
  'a simulated ring with one copy violates no invariant while disks fill up, seed %i',
  async (seed) => {
    const faults = Array.from({ length: 8 }, (_, i) => {
      return { atEvent: 1200 + 40 * i, kind: 'disk-full' as const, a: (i * 0.37) % 1, b: 0.01, c: 0.5, ms: 4000 }
    })
    const { failure, acknowledged } = await simulate(seed, { events: 1500, replicas: 1, clients: 'busy', faults })
    expect(failure).toBeNull()
    expect(acknowledged).toBeGreaterThan(0)
  }
)
