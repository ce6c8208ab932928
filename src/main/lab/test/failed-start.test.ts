/** A saved ring that did not open is shown as a failure, and nothing starts over it. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { startRing } from '../../api/start-ring'
import type { Lab } from '../lab'
import { expectAll, expectSaved, idsIn, SavedRings } from './data-folder-testing'
import { FailingHost, ok, refusal } from './testing'

const rings = new SavedRings(startRing)
let otherRing = ''

beforeAll(async () => {
  await rings.make(1)
  const lab = rings.lab(join(rings.parent, 'other'), 1)
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 20 })
  otherRing = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  await rings.close()
})
afterEach(async () => {
  FailingHost.next = []
  await rings.close()
})
afterAll(() => rings.end())

/** A lab whose start failed at `step`, for a cause that is now gone. */
async function failedLab(folder: string, step = 'start'): Promise<Lab> {
  const lab = rings.lab(folder, 1)
  FailingHost.next = [step]
  expect(await rings.open(lab)).toBe(`The ring did not start: ${step} failed on purpose`)
  return lab
}

const healthOf = (lab: Lab) => lab.model.state().health
const namesIn = (folder: string) => readdirSync(join(folder, 'nodes')).sort()

test.each(['session', 'reset', 'start'])(
  'after a failure at %s, no node starts until the ring is open',
  async (step) => {
    const folder = rings.folder(1)
    const ids = idsIn(folder)
    const lab = await failedLab(folder, step)
    expect(healthOf(lab)).toMatchObject({
      sentence: 'The ring did not start',
      unserved: expect.stringContaining('failed on purpose. Once the cause is gone, press Try again')
    })
    const requests = [
      ['lab.start', { count: 2, sampleKeys: 5 }],
      ['node.addMany', { count: 2 }],
      ['node.add', {}],
      ['node.add', { mostKeys: true }]
    ] as const
    for (const [command, request] of requests)
      expect(await refusal(lab, command, request)).toEqual({
        code: 'conflict',
        message: expect.stringContaining('saved ring that is not open: 4 nodes (open it with Try again or lab.reopen')
      })
    expect(namesIn(folder)).toEqual(ids)
    await ok(lab, 'lab.reopen', {})
    expect(healthOf(lab).unserved).toBeUndefined()
    await expectAll(lab)
    await ok(lab, 'node.add', {})
  }
)

test('a failed start does not leave the nodes that were down on the list, so it can be repeated', async () => {
  const folder = rings.folder(1)
  const [node = ''] = idsIn(folder)
  const first = rings.lab(folder, 1)
  await rings.open(first)
  await ok(first, 'node.crash', { node })
  await first.close()
  const lab = await failedLab(folder)
  expect(lab.model.state().nodes).toEqual([])
  expect(await ok(lab, 'lab.reopen', {})).toMatchObject({ nodes: { length: 3 }, down: 1 })
})

test('the failed start of a new ring is shown too, and the next start clears it', async () => {
  const lab = rings.lab(join(rings.parent, 'new'), 1)
  FailingHost.next = ['start']
  await startRing(lab, { nodes: 2, sampleKeys: 0 })
  expect(healthOf(lab).unserved).toContain('Start failed on purpose')
  const [node = ''] = (await ok(lab, 'lab.start', { count: 1 })).nodes
  await ok(lab, 'node.crash', { node, confirm: true })
  await ok(lab, 'node.forget', { node })
  expect(healthOf(lab).sentence).toBe('No nodes running')
})

test.each(['lab.reset', 'snapshot.restore'] as const)(
  '%s keeps the folders of that ring as .forgotten',
  async (command) => {
    const folder = rings.folder(1)
    const forgotten = idsIn(folder).map((id) => `${id}.forgotten-1`)
    const lab = await failedLab(folder)
    if (command === 'snapshot.restore') await ok(lab, command, { text: otherRing, confirm: true })
    else {
      await ok(lab, command, { confirm: true })
      expect(healthOf(lab).sentence).toBe('No nodes running')
      await ok(lab, 'lab.start', { count: 2, sampleKeys: 20 })
    }
    expect(namesIn(folder)).toEqual([...forgotten, ...lab.model.nodes.keys()].sort())
    await lab.close()
    const next = rings.lab(folder, 1)
    expect(await rings.open(next)).toBe('2 nodes are back with their saved data.')
    await expect.poll(() => next.model.keys).toBe(20)
  }
)

test('a restore that fails leaves that ring saved, and still protected', async () => {
  const folder = rings.folder(1)
  const lab = await failedLab(folder)
  FailingHost.next = ['bulk', 'start']
  await refusal(lab, 'snapshot.restore', { text: otherRing, confirm: true })
  expect(lab.model.state().aside).toBeUndefined()
  expect(healthOf(lab).sentence).toBe('The ring did not start')
  expect((await refusal(lab, 'node.add', {})).code).toBe('conflict')
  await expectSaved(rings, folder, 1)
})

test('a lesson runs after a failed start, and its end opens the saved ring', async () => {
  const lab = await failedLab(rings.folder(1))
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 5 })
  await ok(lab, 'lab.reopen', {})
  await expectAll(lab)
})

test('an export after a failed start warns that it lacks the saved ring', async () => {
  const lab = await failedLab(rings.folder(1))
  expect((await ok(lab, 'snapshot.export', {})).warning).toBe('snapshot is empty because the ring did not start')
})
