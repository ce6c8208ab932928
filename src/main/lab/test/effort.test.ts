/** Work that the lab avoids while its ring is idle, counted on virtual time. */
import { expect, onTestFinished, test } from 'vitest'
import { CALM_AFTER_MS } from '../../../shared/ring/limits'
import { ok, virtualLab } from './testing'

test('an idle ring rarely sends node updates, and RPC rates fall to zero during a pause', async () => {
  const lab = virtualLab({ replicas: 3 })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 16 })
  await lab.time.pass(3 * CALM_AFTER_MS)
  let reported = 0
  lab.subscribe((update) => (reported += update.kind === 'batch' ? update.nodes.length : 0))
  await lab.time.pass(20_000)
  expect(reported).toBeLessThanOrEqual(3 * 16)
  const rates = (): number[] => lab.model.live().map((node) => node.rpcPerSecond)
  expect(Math.min(...rates())).toBeGreaterThan(0)
  await ok(lab, 'clock.set', { paused: true })
  await lab.time.pass(4000)
  expect(Math.max(...rates())).toBe(0)
})

test('a large ring that serves requests does not send every node each second', async () => {
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 130 })
  await lab.time.pass(5000)
  let reported = 0
  lab.subscribe((update) => (reported += update.kind === 'batch' ? update.nodes.length : 0))
  for (let second = 0; second < 20; second++) {
    await ok(lab, 'key.put', { key: 'k', value: { encoding: 'utf8', data: `${second}` } })
    await lab.time.pass(1000)
  }
  expect(reported).toBeLessThanOrEqual(3 * 130)
  expect(Math.min(...lab.model.live().map((node) => node.rpcPerSecond))).toBeGreaterThan(0)
})
