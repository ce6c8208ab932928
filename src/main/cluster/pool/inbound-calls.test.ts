import { expect, test } from 'vitest'
import type { NodeView } from '../../../shared/model/types'
import type { RpcColumns } from '../../../shared/recording/rpc-columns'
import { InboundCalls } from './inbound-calls'

/** The rates that are reported for node b, if it gets this many calls from another thread in each second. */
function reportedRates(ringNodes: number, seconds: number[], view = { state: 'running', rpcPerSecond: 1 }) {
  const views = new Map([['b', { id: 'b', ...view } as NodeView]])
  const inbound = new InboundCalls(() => true)
  return seconds.flatMap((count) => {
    const [from, to] = [Array(count).fill(0), Array(count).fill(1)]
    if (count > 0) inbound.take({ nodes: ['a', 'b'], from, to, atMs: from } as unknown as RpcColumns)
    inbound.closeSecond(ringNodes)
    return inbound.withRates([], views).map(({ rpcPerSecond }) => rpcPerSecond)
  })
}

test('calls from other threads are added to the rate of a node each second', () => {
  expect(reportedRates(16, [2, 6, 6, 0, 0])).toEqual([3, 7, 1])
})

test('a large ring reports the mean of ten seconds, and zero as soon as all calls end', () => {
  expect(reportedRates(1000, [2, 6, 2, 6, 2, 6, 2, 6, 2, 6, 0])).toEqual([5, 1])
})

test('calls to a crashed node do not count as its rate', () => {
  expect(reportedRates(16, [2, 6], { state: 'crashed', rpcPerSecond: 0 })).toEqual([0, 0])
})
