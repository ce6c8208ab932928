import { expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { SystemClock } from '../time/system-clock'
import type { NodeServer } from '../../rpc/link/network'
import { KeyIndex } from '../keys/key-index'
import { NodeFactory } from './node-factory'
import { SYSTEM } from '../platform/system'

const settings = { successors: 8, stabilizeIntervalMs: 2000, bits: 160 }
const clock = new SystemClock()
const index = new KeyIndex({ space: SPACE_160, wall: () => clock.wall(), atMs: () => clock.now() })
const silent = { emit: () => {}, servicesChanged: () => undefined, moved: () => {}, isOurs: () => true }
const factory = new NodeFactory({ platform: SYSTEM, settings, startedAt: 0, clock, index, ...silent })

test('a system-assigned port that belongs to a down node is skipped', async () => {
  const passedOver: NodeServer[] = []
  const server = await factory.bindAny((one) => passedOver.length < 3 && passedOver.push(one) > 0)
  const ports = [server, ...passedOver].map((one) => one.port)
  expect(new Set(ports).size).toBe(4)
  // The skipped ports are free again.
  for (const { port } of passedOver)
    await expect
      .poll(() =>
        factory.bind(port).then(
          (one) => one.crash() ?? port,
          () => 0
        )
      )
      .toBe(port)
  server.crash()
  await expect(factory.bindAny(() => true)).rejects.toThrow('no unassigned port found: 32 tried')
})
