/** No key counts as owned twice. */
import { expect, onTestFinished, test } from 'vitest'
import type { VirtualLab } from '../virtual-lab'
import { ok, settled, virtualLab } from './testing'

async function start(replicas: number): Promise<VirtualLab> {
  const lab = virtualLab({ replicas })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 6, sampleKeys: 40, spaced: true })
  await settled(lab, 6)
  return lab
}

test.each([1, 3])('a joining node does not own the copies that it receives, with %i of each key', async (replicas) => {
  const lab = await start(replicas)
  const sums: number[] = []
  lab.subscribe(() => void sums.push(lab.model.live().reduce((sum, { keys }) => sum + keys, 0)))
  await ok(lab, 'clock.slow', { automatic: true, paced: true })
  await ok(lab, 'node.add', { mostKeys: true })
  await lab.time.until(() => lab.model.clock.slow === undefined, 180_000)
  expect([Math.max(...sums), sums.at(-1)]).toEqual([40, 40])
})

test('the HTML report counts the keys of a hung node only at their new owner', async () => {
  const lab = await start(3)
  await ok(lab, 'node.hang', { node: lab.model.live().find(({ keys }) => keys > 0)!.id })
  await lab.time.pass(30_000)
  const { text } = await ok(lab, 'record.export', { format: 'html' })
  const counts = [...text.matchAll(/: (?:running|hung), (\d+) keys?/g)].map(([, keys]) => Number(keys))
  expect([counts.length, counts.reduce((sum, keys) => sum + keys)]).toEqual([6, 40])
})
