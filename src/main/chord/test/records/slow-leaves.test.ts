/** A leave gives up when it is stuck, not when it is slow. */
import { expect, test } from 'vitest'
import { MemoryRing, seeded } from '../memory-ring'
import { after, fill, inOrder, missing } from '../ring-keys'
import type { ChordNode } from '../../node'
import { type LeaveOutcome, MAX_LEAVE_MS } from '../../replication/decommission'

const TIMEOUT_MS = 10_000

test('leaves that overlap with joins over slow, lossy links finish within a minute of the last one', async () => {
  const ring = new MemoryRing({ replicas: 3 })
  await ring.start(10)
  const keys = await fill(ring, 60)
  const random = seeded('churn')
  ring.network.latencyMs = 100
  // Only requests get lost here, so this stands for 5 % in each direction.
  ring.network.lose = () => random.chance(0.1)
  const leaves: Promise<LeaveOutcome>[] = []
  for (let i = 0; i < 8; i++) {
    const running = inOrder(ring).filter(({ state }) => state === 'running')
    const joiner = ring.make(`joiner-${i}`)
    joiner.join(running.map(({ self }) => self)).catch(() => ring.crash(joiner))
    const leaver = random.pick(running)
    const left = leaver.leave(TIMEOUT_MS, { maxMs: MAX_LEAVE_MS })
    leaves.push(left.finally(() => leaver.state === 'stopped' && ring.crash(leaver)))
    await ring.clock.run(1000)
  }
  const outcomes = await ring.finish(Promise.all(leaves), 60_000)
  expect(outcomes.filter(({ stays, complete }) => stays || !complete)).toEqual([])
  ring.network.latencyMs = 0.1
  ring.network.lose = () => false
  expect(await missing(ring, keys)).toEqual([])
})

test('a leave that makes no progress ends after its timeout', async () => {
  const ring = new MemoryRing()
  const [leaver] = (await ring.start(2)) as [ChordNode]
  await fill(ring, 20)
  ring.network.hang(after(ring, leaver).self.address)
  const left = leaver.leave(TIMEOUT_MS, { maxMs: MAX_LEAVE_MS })
  expect(await ring.finish(left, TIMEOUT_MS + 2000)).toMatchObject({ stays: true })
})
