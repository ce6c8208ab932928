import { expect, test } from 'vitest'
import { MemoryRing } from '../memory-ring'
import { after, inOrder, until } from '../ring-keys'

test('a view change goes on at once if only the reply to its prepare shows that a member has restarted', async () => {
  const ring = new MemoryRing({ replicas: 2 })
  await ring.start(4)
  await ring.clock.run(10_000)
  const coordinator = inOrder(ring)[0]!
  const member = after(ring, coordinator)
  const { id, address } = member.self
  ring.network.cutOff(address)
  await until(ring, () => coordinator.views()!.some(({ state }) => state === 'unreachable'))

  // Until then, no other call of the coordinator meets the new incarnation.
  let preparedMs = Infinity
  const restarted = ring.make(address, id)
  member.halt()
  restarted.place({
    predecessor: coordinator.self,
    successors: [after(ring, coordinator, 2).self],
    others: [],
    servedFrom: coordinator.self.id,
    views: []
  })
  ring.network.resume(address)
  ring.network.lose = (method, to) => {
    if (to === address && method === 'prepare') preparedMs = Math.min(preparedMs, ring.clock.now())
    return to === address && ring.clock.now() < preparedMs
  }
  await until(ring, () =>
    coordinator.views()!.every(({ members }) => members.every(({ life }) => life !== member.life))
  )
  expect(ring.clock.now() - preparedMs).toBeLessThan(100)
})
