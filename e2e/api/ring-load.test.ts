/** The lab reports its most recent load on any ring. The window shows it only on the ring that it ran on. */
import { expect, onTestFinished, test } from 'vitest'
import { ok, settled, virtualLab, waitFor } from '../../src/main/lab/test/testing'
import type { VirtualLab } from '../../src/main/lab/virtual-lab'
import { ringLoad } from '../../src/renderer/features/load/ring-load'
import { applyUpdate, EMPTY_LAB } from '../../src/renderer/state/model/lab-view'

/** The window's view of a ring of one node, after a load and then `act`. */
async function viewAfter(act: (lab: VirtualLab) => Promise<unknown>) {
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  let view = EMPTY_LAB
  lab.subscribe((update) => void (view = applyUpdate(view, update, 0).view))
  await ok(lab, 'lab.start', { count: 1 })
  await settled(lab, 1)
  await ok(lab, 'load.start', { forMs: 300, ratePerSecond: 20 })
  await waitFor(lab, () => expect(view.workload?.state).toBe('done'))
  await lab.time.pass(1000)
  await act(lab)
  await lab.time.pass(1000)
  expect((await ok(lab, 'lab.state', {})).workload?.state).toBe('done')
  return view
}

test.each<[string, (lab: VirtualLab) => Promise<unknown>]>([
  ['a reset', (lab) => ok(lab, 'lab.reset', { confirm: true })],
  ['a new ring', (lab) => ok(lab, 'lab.reset', { confirm: true }).then(() => ok(lab, 'lab.start', { count: 2 }))],
  [
    'a restore',
    async (lab) =>
      ok(lab, 'snapshot.restore', { text: JSON.stringify(await ok(lab, 'snapshot.export', {})), confirm: true })
  ]
])('%s hides a load, also when the log no longer has its event', async (_, act) => {
  const view = await viewAfter(act)
  expect([ringLoad(view), ringLoad({ ...view, events: [] })]).toEqual([null, null])
})

test('a load stays after a join, also when the log no longer reaches back to it', async () => {
  const view = await viewAfter((lab) => ok(lab, 'node.add', {}))
  expect([ringLoad(view), ringLoad({ ...view, events: [] })]).toEqual([view.workload, view.workload])
})

test('a load stays after a restart of every node', async () => {
  const view = await viewAfter(async (lab) => {
    const node = lab.model.live()[0]!.id
    await ok(lab, 'node.crash', { node, confirm: true })
    await ok(lab, 'node.restart', { node })
  })
  expect(ringLoad(view)).toBe(view.workload)
})
