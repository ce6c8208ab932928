import { expect, test } from 'vitest'
import { ok, virtualLab } from './testing'

test.each([1, 16])('a ring of %i is never shown at rest before its sample keys are in', async (count) => {
  const lab = virtualLab()
  await ok(lab, 'lab.reset', { confirm: true })
  const keysAtRest = new Set<number>()
  lab.subscribe(() => {
    const { health, tasks, keys } = lab.model
    if (health.live > 0 && health.level !== 'starting' && tasks.every(({ state }) => state !== 'running'))
      keysAtRest.add(keys)
  })
  await ok(lab, 'lab.start', { count, sampleKeys: 20 })
  await lab.time.pass(1000)
  expect([...keysAtRest]).toEqual([20])
  await lab.close()
})
