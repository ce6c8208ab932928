import { expect, it, onTestFinished, vi } from 'vitest'
import { inlineLab, ok, refusal, settled, virtualLab } from './testing'

it('the load figures count bytes and requests, and measure the host’s event loop lag', async () => {
  const lab = inlineLab()
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 0 })
  await settled(lab, 4)
  const load = () => lab.model.state().load
  const before = load()
  expect(before.bytes).toBeGreaterThan(0)
  const value = { encoding: 'utf8', data: 'x'.repeat(50_000) } as const
  for (let i = 0; i < 8; i++) await ok(lab, 'key.put', { key: `load:${i}`, value })
  await vi.waitFor(() => expect(load().requests).toBe(before.requests + 8))
  // A key that the contacted node owns causes no traffic; with eight keys, some do.
  await vi.waitFor(() => expect(load().bytes).toBeGreaterThan(before.bytes + 50_000))

  await vi.waitFor(() => expect(load().lag).not.toBeNull())
  const until = performance.now() + 300
  while (performance.now() < until);
  await vi.waitFor(() => expect(load().lag?.maxMs).toBeGreaterThan(200), { interval: 20 })
  await lab.close()
})

it('a load stops with its ring, and writes nothing to the next one', async () => {
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 2 })
  await ok(lab, 'load.start', { ratePerSecond: 50 })
  await lab.time.pass(500)
  expect(lab.model.keys).toBeGreaterThan(0)
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await ok(lab, 'lab.start', { count: 2 })
  await lab.time.pass(1000)
  expect([lab.model.keys, lab.model.workload?.state]).toEqual([0, 'stopped'])
  expect((await refusal(lab, 'load.stop', {})).message).toBe('no load is running')
})
