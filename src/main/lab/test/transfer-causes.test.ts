import { afterEach, expect, test } from 'vitest'
import type { VirtualLab } from '../virtual-lab'
import { Listener, ok, settled, virtualLab } from './testing'

let lab: VirtualLab
afterEach(() => lab.close())

/** The causes of the transfers that follow an action on the ring. */
async function causesAfter(act: (ids: string[]) => Promise<unknown>): Promise<string[]> {
  lab = virtualLab({ replicas: 3 })
  await ok(lab, 'lab.start', { count: 8, sampleKeys: 100 })
  const { nodes } = await settled(lab, 8)
  await lab.time.pass(5000)
  const listener = new Listener(lab)
  await act(nodes.map(({ id }) => id))
  await lab.time.pass(20_000)
  const events = listener.batches.flatMap((batch) => batch.events)
  return [...new Set(events.flatMap((event) => (event.type === 'transfer' ? [event.cause] : [])))].sort()
}

test.each([0, 3, 6])('the copies that replace crashed node %i are a repair', async (at) => {
  expect(await causesAfter((ids) => ok(lab, 'node.crash', { node: ids[at]! }))).toEqual(['repair'])
})

test('the copies that replace a hung node are a repair', async () => {
  expect(await causesAfter((ids) => ok(lab, 'node.hang', { node: ids[3]! }))).toEqual(['repair'])
})

test('no transfer after a leave is a join', async () => {
  expect(await causesAfter((ids) => ok(lab, 'node.leave', { node: ids[3]! }))).toEqual(['leave', 'repair'])
})

test('the range that a new node receives is a join', async () => {
  expect(await causesAfter(() => ok(lab, 'node.add', {}))).toEqual(['join', 'repair'])
})
