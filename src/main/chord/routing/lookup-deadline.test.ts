import { expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'

test('a get passes a silent node although a late reply has raised the timeout to the deadline', async () => {
  const ring = new MemoryRing({ successors: 2 })
  const [origin, ...others] = (await ring.start(12)).sort((a, b) => (a.self.id < b.self.id ? -1 : 1))
  const { path } = await ring.finish(origin!.put('key', new Uint8Array([1]), 0))
  expect(path.length).toBeGreaterThan(1)

  // One reply takes 12 s, as from a node that was paused.
  const [from, to] = [others[0]!.self.address, origin!.self.address]
  let isLate = false
  ring.network.delayOf = (sender, receiver) => {
    if (isLate || sender !== from || receiver !== to) return ring.network.latencyMs
    isLate = true
    return 12_000
  }
  await ring.clock.run(60_000, () => isLate)
  await ring.clock.run(12_001)

  ring.network.hang(ring.nodes.get(path[0]!.to)!.self.address)
  const { record, path: taken } = await ring.finish(origin!.get('key'))
  expect(record?.value).toEqual(new Uint8Array([1]))
  expect(taken[0]).toMatchObject({ ok: false, tookMs: expect.closeTo(2500, -2) })
})
