import { expect, test } from 'vitest'
import { VirtualTime } from '../sim/virtual-time'
import { virtualPlatform } from './platform/memory'
import { PlatformHost } from './platform-host'

test.each([
  [false, ['record-written', 'rpc']],
  [true, []]
])('a host with isUnobserved: %s reports the traffic %j', async (isUnobserved, reported) => {
  const time = new VirtualTime()
  const settings = { bits: 160, successors: 8, stabilizeIntervalMs: 2000, rpcTimeoutMs: 500, replicas: 1 }
  const host = new PlatformHost(virtualPlatform(time, 1), { settings, startedAt: 0, protoDir: '', isUnobserved })
  const types = new Set<string>()
  host.onBatch(({ events }) => events.forEach(({ type }) => types.add(type)))
  await time.run(host.call('start', { count: 2, ids: [null, null] }))
  const value = { encoding: 'utf8', data: 'value' } as const
  await time.run(host.call('request', { from: null, op: 'put', key: 'key', id: null, value, ttlMs: 0 }))
  await time.pass(5000)
  await time.run(host.close())
  expect(types).toContain('node-state')
  expect(['record-written', 'rpc'].filter((type) => types.has(type))).toEqual(reported)
})
