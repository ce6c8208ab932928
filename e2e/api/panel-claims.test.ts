/** What the panels say about a ring, against what its nodes did. */
import { expect, it, onTestFinished } from 'vitest'
import { ok, settled, virtualLab, waitFor } from '../../src/main/lab/test/testing'
import { guarantee } from '../../src/renderer/state/text/predicates'

async function started(count: number) {
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count })
  return { lab, ids: (await settled(lab, count)).nodes.map(({ id }) => id) }
}

it('the Invariants panel guarantees a predicate only while it holds', async () => {
  const { lab, ids } = await started(16)
  const health = () => lab.model.state().health
  const whole = guarantee(health())
  expect(whole).toMatch(/are guaranteed/)
  // One crash violates only L0, which is not part of the invariant.
  await ok(lab, 'node.crash', { node: ids[15]! })
  await waitFor(lab, () => expect(health().broken).toEqual(['L0']))
  expect(guarantee(health())).toBe(whole)
  await settled(lab, 15)

  await ok(lab, 'fault.preset', { preset: 'split-brain', nodes: ids.slice(0, 8) })
  await waitFor(lab, () => expect(health().predicates.find(({ name }) => name === 'D4')?.level).toBe('broken'))
  expect(health().regime).toBe('full')
  expect(guarantee(health())).not.toMatch(/are guaranteed/)

  await ok(lab, 'fault.clear', {})
  await settled(lab, 15)
  expect(guarantee(health())).toBe(whole)
})
