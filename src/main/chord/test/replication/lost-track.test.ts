/**
 * Exceptions to the guarantees of docs/run/guarantees.md, in which a node restarts a range whose holder is
 * running. The operator's only sign is the lossy view, which the log reports.
 */
import { expect, test } from 'vitest'
import type { ChordNode } from '../../node'
import { MemoryRing } from '../memory-ring'
import { until } from '../ring-keys'
import { intercept } from '../three-replicas'

async function ringOf(digits: string, successors: number): Promise<[MemoryRing, ChordNode[]]> {
  const ring = new MemoryRing({ successors, latencyMs: 1 })
  const nodes = [...digits].map((digit) => ring.make(`node-${digit}`, digit.repeat(40)))
  await ring.startAll(nodes)
  return [ring, nodes]
}

function expectLossyView(ring: MemoryRing, node: ChordNode): void {
  expect(ring.events).toContainEqual(expect.objectContaining({ type: 'view-changed', node: node.self.id, lossy: true }))
}

test('a side that has lost track of a cut-off holder reports that writes may be lost', async () => {
  const [ring, nodes] = await ringOf('123456789', 2)
  const isolated = nodes[2] as ChordNode
  ring.network.cutOff(isolated.self.address)
  await ring.clock.run(10_000)
  const newcomer = ring.make('node-b', 'b'.repeat(40))
  await ring.finish(newcomer.join([nodes[8]!.self]))
  await ring.clock.run(5000)
  for (const node of nodes) if (node !== isolated) ring.crash(node)
  await until(ring, () => newcomer.coordinates(isolated.self.id))
  expect(isolated.coordinates(isolated.self.id)).toBe(true)
  expectLossyView(ring, newcomer)
})

test('with one copy, a node that missed a hand-off across a partition reports that writes may be lost', async () => {
  const [ring, nodes] = await ringOf('159d', 8)
  const [before, leaver, next, newOwner] = nodes as [ChordNode, ChordNode, ChordNode, ChordNode]
  // The leaver still answers the node after it, which therefore never finds it silent.
  const isFar = (node: ChordNode | undefined): boolean => node === leaver || node === newOwner
  intercept(ring, { lose: ({ from, to }) => isFar(from) !== isFar(to) && to !== leaver })
  await until(ring, () => leaver.beliefs().successors[0] === newOwner.self.id)
  expect(await ring.leave(leaver)).toMatchObject({ complete: true })
  await until(ring, () => next.beliefs().servedFrom === before.self.id)
  expect(newOwner.coordinates(leaver.self.id)).toBe(true)
  expectLossyView(ring, next)
})

test('with one copy, a node that starts during a partition, after a leave on the other side, reports that writes may be lost', async () => {
  const [ring, nodes] = await ringOf('159d', 8)
  const [before, leaver, newOwner] = nodes as [ChordNode, ChordNode, ChordNode]
  const isFar = (node: ChordNode | undefined): boolean => node === leaver || node === newOwner
  const partition = () => intercept(ring, { lose: ({ from, to }) => to !== undefined && isFar(from) !== isFar(to) })
  partition()
  await ring.clock.run(10_000)
  expect(await ring.leave(leaver)).toMatchObject({ complete: true })
  const newcomer = ring.make('node-6', '6'.repeat(40))
  partition()
  await ring.finish(newcomer.join([before.self]))
  await until(ring, () => newcomer.coordinates(leaver.self.id))
  expect(newOwner.coordinates(leaver.self.id)).toBe(true)
  expectLossyView(ring, newcomer)
})
