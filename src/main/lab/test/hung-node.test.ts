/** The timers of a hung node keep running, but the lab must not report the work that they attempt. */
import { expect, onTestFinished, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { keysSettled, Listener, ok, settled, virtualLab, waitFor } from './testing'

async function startedRing(replicas: number) {
  const lab = virtualLab({ replicas })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 6, sampleKeys: 30 })
  await keysSettled(lab, 30)
  return { lab, ids: (await settled(lab, 6)).nodes.map(({ id }) => id) }
}

const eventsOf = (listener: Listener): Recorded[] => listener.batches.flatMap(({ events }) => events)

test('a hung node reports no transfers, and repairs again once it resumes', async () => {
  const { lab, ids } = await startedRing(3)
  const [node = '', next = ''] = ids
  await ok(lab, 'node.hang', { node })
  const listener = new Listener(lab)
  const transfers = () => eventsOf(listener).flatMap((e) => (e.type === 'transfer' && e.from === node ? e.phase : []))
  await lab.time.pass(15_000)
  expect(transfers()).toEqual([])

  await ok(lab, 'node.resume', { node })
  await settled(lab, 6)
  await lab.time.pass(5000)
  expect(transfers(), 'those that began during the hang time out after it').not.toContain('failed')
  await ok(lab, 'node.crash', { node: next })
  await waitFor(lab, () => expect(transfers()).toEqual(expect.arrayContaining(['started', 'committed'])))
})

test('a transfer ends when its sender hangs', async () => {
  const { lab, ids } = await startedRing(3)
  const moving = () => lab.model.state().transfers.filter(({ state }) => state === 'moving')
  await ok(lab, 'fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: 100 }] })
  await ok(lab, 'node.crash', { node: ids[0]! })
  await waitFor(lab, () => expect(moving()).not.toEqual([]))
  const node = moving()[0]!.from
  await ok(lab, 'node.hang', { node })
  expect(moving().filter(({ from }) => from === node)).toEqual([])
})
