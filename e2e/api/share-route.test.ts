/** A viewer's computed route against the nodes' real lookups. */
import { expect, it, onTestFinished } from 'vitest'
import { ok, settled, virtualLab } from '../../src/main/lab/test/testing'
import { idOfKey, routeOf } from '../../src/renderer/state/model/route'
import type { LookupView } from '../../src/shared/model/types'

const shapeOf = ({ target, owner, predecessor, hops, path }: LookupView) => ({
  ...{ target, owner, predecessor, hops },
  path: path.map(({ from, to, via, exponent, ok: isAnswered }) => ({ from, to, via, exponent, isAnswered }))
})

async function started(count: number, settings = {}) {
  const lab = virtualLab(settings)
  onTestFinished(() => lab.close())
  const { nodes } = await ok(lab, 'lab.start', { count })
  await settled(lab, count)
  return { lab, nodes }
}

it.each([
  [1, {}],
  [24, {}],
  [24, { fingersOnly: true }],
  [10, { bits: 6, successors: 2 }]
])('is the route of a real lookup among %i nodes with %j', async (count, settings) => {
  const { lab, nodes } = await started(count, settings)
  for (let i = 0; i < 40; i++) {
    const [key, from] = [`ключ ${i}`, nodes[i % count]!]
    const state = lab.model.state()
    const computed = routeOf(state, from, idOfKey(key, state.settings.bits), key)
    expect(shapeOf(computed)).toEqual(shapeOf(await ok(lab, 'key.lookup', { key, from })))
  }
})

it('goes around a node that does not answer, as a real lookup does', async () => {
  const { lab, nodes } = await started(24)
  const [from, key] = [nodes[0]!, 'apple']
  const target = idOfKey(key, 160)
  const origin = [from, ...nodes].find((id) => routeOf(lab.model.state(), id, target, key).hops > 1)!
  await ok(lab, 'clock.set', { paused: true })
  await ok(lab, 'node.hang', { node: routeOf(lab.model.state(), origin, target, key).path[0]!.to })
  const computed = routeOf(lab.model.state(), origin, target, key)
  expect(computed.timeouts).toBe(1)
  expect(shapeOf(computed)).toEqual(shapeOf(await ok(lab, 'key.lookup', { key, from: origin })))
})
