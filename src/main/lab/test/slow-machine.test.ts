/** Growing a ring on a machine that has little CPU time to spare. */
import { expect, onTestFinished, test } from 'vitest'
import { VirtualTime } from '../../sim/virtual-time'
import { VirtualLab } from '../virtual-lab'
import { ok, settled } from './testing'

/** The code reads the clock several times per call, so the cost of a reading models a slow processor. */
const READING_MS = 0.4
const ADDED = 24

test('on a slow machine, all nodes are running when node.addMany returns, and the ring becomes ideal', async () => {
  const lab = new VirtualLab({ time: new VirtualTime(undefined, READING_MS), settings: { replicas: 3 } })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 12, sampleKeys: 20 })
  const { nodes } = await ok(lab, 'node.addMany', { count: ADDED })
  const states = [...lab.model.nodes.values()].map(({ state }) => state)
  expect(states.filter((state) => state !== 'running')).toEqual([])
  expect(nodes).toHaveLength(ADDED)
  expect((await settled(lab, 12 + ADDED)).keys).toBe(20)
})
