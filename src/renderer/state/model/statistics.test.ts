import { expect, it } from 'vitest'
import { pathOfHops } from '../../test/hop-path'
import type { LabSettings, LookupView, NodeView } from '../../../shared/model/types'
import {
  expectedHops,
  hopHistogram,
  keysPerNode,
  lastSeconds,
  mean,
  percentile,
  whyHopsDiffer,
  whyKeysAreEven
} from './statistics'

const lookup = (hops: number, ok = true) => ({ path: pathOfHops(hops), ok }) as LookupView

it('counts lookups by hops, ignoring failed ones', () => {
  expect(hopHistogram([lookup(0), lookup(2), lookup(2), lookup(5, false)])).toEqual([
    { label: '0', value: 1 },
    { label: '1', value: 0 },
    { label: '2', value: 2 }
  ])
  expect(hopHistogram([])).toEqual([])
})

it('expects half the logarithm of the ring', () => {
  expect([expectedHops(0), expectedHops(1), expectedHops(16), expectedHops(256)]).toEqual([0, 0, 2, 4])
})

it('says that a ring is spaced out, unless it is large, has machines, or has the gaps of random ids', () => {
  const ring = (count: number, step: number, more = {}) =>
    Array.from({ length: count }, (_, i) => ({ id: (i * step).toString(16).padStart(2, '0'), ...more }) as NodeView)
  expect(whyKeysAreEven(ring(16, 16), 8)).toMatch(/^The lab spaces out its own rings of up to 32 nodes/)
  expect(whyKeysAreEven([...ring(16, 16), { id: '11' } as NodeView], 8)).not.toBe('')
  for (const nodes of [ring(64, 4), ring(16, 16, { machine: 'm1' }), ring(16, 2), ring(1, 0)])
    expect(whyKeysAreEven(nodes, 8)).toBe('')
})

it('takes percentiles by nearest rank', () => {
  const values = [5, 1, 4, 2, 3]
  expect([percentile(values, 0.5), percentile(values, 0.99), percentile(values, 0)]).toEqual([3, 5, 1])
  expect(percentile([], 0.5)).toBeNaN()
  expect(mean([])).toBe(0)
})

it('lists the seconds up to now, with zeros for quiet ones', () => {
  const at = (atMs: number, rpcs: number) => ({ atMs, rpcs, requests: 0, bytes: 0, dropped: 0 })
  const shown = lastSeconds([at(0, 9), at(1000, 5), at(3000, 7)], 5_000, 4)
  expect(shown.map(({ atMs, rpcs }) => [atMs, rpcs])).toEqual([
    [1000, 5],
    [2000, 0],
    [3000, 7],
    [4000, 0]
  ])
  // The samples are also found when the time is not a whole second.
  expect(lastSeconds([at(0, 9), at(3000, 7)], 5_400, 4).map(({ rpcs }) => rpcs)).toEqual([0, 7, 0, 0])
  expect(lastSeconds([], 5_000, 4)).toEqual([])
})

it('spreads keys over live nodes only', () => {
  const node = (start: string, keys: number, state = 'running') =>
    ({ id: start.padEnd(40, '0'), keys, state }) as NodeView
  expect(keysPerNode([node('4', 10), node('8', 0), node('cccc1', 99, 'crashed')], 100, 160)).toEqual({
    bars: [
      { label: '4000', value: 10, expected: 75 },
      { label: '8000', value: 0, expected: 25 }
    ],
    mean: 5,
    most: 10,
    least: 0
  })
})

it('says why the mean differs from ½·log₂ N under the ring’s routing rule', () => {
  const settings: LabSettings = { bits: 160, successors: 8, stabilizeIntervalMs: 2000 }
  const lookups = [lookup(0), lookup(0), lookup(2), lookup(0, false)]
  expect(whyHopsDiffer(lookups, settings)).toMatch(/successor lists save hops: in 2 of 3,/)
  expect(whyHopsDiffer(lookups, { ...settings, fingersOnly: true })).not.toMatch(/successor/)
  expect(whyHopsDiffer([], settings)).toBe('')
})
