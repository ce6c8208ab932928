/** A new node with the id of one whose machine is lost takes its place, even if only one node has survived. */
import { expect, test } from 'vitest'
import { MemoryRing } from '../memory-ring'
import { after, fill, missing } from '../ring-keys'

test.each([
  { count: 2, order: [1] },
  { count: 3, order: [1, 2] },
  { count: 3, order: [2, 1] }
])('the only survivor of $count nodes accepts replacements in the order $order', async ({ count, order }) => {
  const ring = new MemoryRing({ replicas: 3 })
  const survivor = (await ring.start(count))[0]!
  const keys = await fill(ring, 30)
  await ring.clock.run(10_000)
  const lost = order.map((steps) => after(ring, survivor, steps))
  for (const node of lost) {
    node.halt()
    ring.network.cutOff(node.self.address)
  }
  await ring.clock.run(10_000)
  for (const { self } of lost) {
    await ring.finish(ring.make(`new-${self.address}`, self.id).join([survivor.self]))
    await ring.clock.run(10_000)
  }
  await ring.settle()
  expect(await missing(ring, keys)).toEqual([])
})
