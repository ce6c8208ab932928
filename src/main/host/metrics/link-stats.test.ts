import { expect, test } from 'vitest'
import { LinkStats } from './link-stats'

function linkAfter(...runs: [calls: number, isLost: boolean][]) {
  const stats = new LinkStats()
  const call = { type: 'rpc', from: 'a', to: 'b', method: 'ping', startedMs: 0, tookMs: 1 } as const
  for (const [calls, isLost] of runs)
    for (let i = 0; i < calls; i++) stats.note({ ...call, ok: !isLost, ...(isLost && { error: 'timeout' }) }, 1)
  return stats.pairs(0)[0]
}

test('the loss of a link is the exact share of its last 20 calls', () => {
  expect(linkAfter([3, false], [1, true])).toMatchObject({ calls: 4, loss: 0.25 })
  expect(linkAfter([31, false], [41, true])).toMatchObject({ calls: 72, loss: 1 })
  expect(linkAfter([41, true], [15, false])).toMatchObject({ calls: 56, loss: 0.25 })
})
