import { expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import { after, inOrder, until } from '../test/ring-keys'
import type { ChordNode } from '../node'

test('a node that leaves during a round does not send notify at the end of it', async () => {
  const ring = new MemoryRing()
  await ring.start(6)
  const [contact] = inOrder(ring) as [ChordNode]
  const leaver = ring.make('newcomer')
  const next = after(ring, leaver)
  ring.network.hang(next.self.address)
  // Its first round waits for its silent successor, and it has no range to hand off yet.
  await ring.finish(leaver.join([contact.self]))
  await ring.clock.run(1)
  const from = ring.events.length
  const left = leaver.leave(5000)
  await ring.clock.run(100)
  ring.network.resume(next.self.address)
  expect(await ring.finish(left)).toMatchObject({ complete: true, stays: false })
  ring.crash(leaver)
  const taken = ring.events
    .slice(from)
    .filter((one) => one.type === 'predecessor-changed' && one.after === leaver.self.id)
  expect(taken).toEqual([])
  await ring.settle()
})

test('a node that restarts just after it was found silent is adopted without waiting for a timeout', async () => {
  const ring = new MemoryRing({ successors: 2 })
  const [before] = await ring.start(6)
  const { self } = after(ring, before!)
  ring.network.hang(self.address)
  await until(ring, () => before!.beliefs().successors[0] !== self.id)
  ring.crash(ring.nodes.get(self.id)!)
  ring.network.resume(self.address)
  // An answer to a call of the replication layer would clear the verdict too.
  ring.network.lose = (method, to) => to === self.address && method !== 'neighbours'
  await ring.finish(ring.make(self.address).join([before!.self]))
  await ring.clock.run(100)
  expect(before!.beliefs().successors[0]).toBe(self.id)
})
