import { expect, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { RingWatch } from './ring-watch'

const state = (atMs: number, node: string, after: string) => ({ type: 'node-state', atMs, node, after }) as Recorded
const head = (atMs: number, node: string, id: string) =>
  ({ type: 'successors-changed', atMs, node, after: [id] }) as Recorded
const watchOf = () =>
  new RingWatch(
    ['ab', 'bd', 'da'].map(([id, next]) => ({ id: id!, state: 'running', successors: [next!] })),
    100,
    200
  )

test('a first successor is wrong from a crash or a join until it changes, within the sample', () => {
  const watch = watchOf()
  const crash = [state(110, 'b', 'crashed'), head(130, 'a', 'd')]
  const join = [head(150, 'c', 'd'), state(150, 'c', 'joining'), state(160, 'c', 'running'), head(250, 'a', 'c')]
  for (const event of [...crash, ...join]) watch.see(event)
  expect(watch.totals()).toEqual({ nodeMs: 3 * 10 + 2 * 40 + 3 * 50, wrongMs: 20 + 50 })
})

test('a change that is reported late does not count as one during a lookup', () => {
  const watch = watchOf()
  const rings = watch.ringsFrom(120)
  for (const event of [state(110, 'b', 'crashed'), state(130, 'c', 'joining')]) watch.see(event)
  expect(rings().map((ring) => ring.join(''))).toEqual(['ad', 'acd'])
})
