/** A restored or temporary ring has settings of its own, apart from the saved ones. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Lab } from '../lab'
import { keysSettled, ok, settled, virtualLab, waitFor } from './testing'

const OWN = { replicas: 1, stabilizeIntervalMs: 700, fingersOnly: true, periodicOnly: true }
let lab: Lab
let text = ''

beforeEach(async () => {
  const other = virtualLab(OWN)
  await ok(other, 'lab.start', { count: 4, sampleKeys: 10 })
  await settled(other, 4)
  text = JSON.stringify(await ok(other, 'snapshot.export', {}))
  await other.close()
  lab = virtualLab({ replicas: 3 })
})
afterEach(() => lab.close())

/** A snapshot omits `replicas` if it is 1. */
const ringSettings = () => ({ replicas: 1, ...lab.model.settings })

async function restore(isTemporary = false): Promise<void> {
  await ok(lab, 'snapshot.restore', { text, confirm: true, aside: isTemporary })
  await keysSettled(lab, 10)
}

test('settings.set applies a value that is already saved', async () => {
  await restore()
  await ok(lab, 'settings.set', { replicas: 3 })
  expect(lab.model.settings).toMatchObject({ ...OWN, replicas: 3 })
  const held = () => [...lab.model.nodes.values()].reduce((sum, node) => sum + node.keys + (node.copies ?? 0), 0)
  await waitFor(lab, () => expect(held()).toBe(30))
  await ok(lab, 'settings.set', { stabilizeIntervalMs: 2000 })
  expect(lab.model.settings).toMatchObject({ ...OWN, replicas: 3, stabilizeIntervalMs: 2000 })
})

test.each([false, true])('other settings leave the ring alone (temporary: %s)', async (isTemporary) => {
  await restore(isTemporary)
  await ok(lab, 'settings.set', {})
  await ok(lab, 'settings.set', { rpcTimeoutMs: 400, nodes: 5, writes: 'all' })
  expect(ringSettings()).toMatchObject(OWN)
})

test("settings.reset changes the ring's copies only together with the saved value", async () => {
  await restore()
  await ok(lab, 'settings.reset', {})
  expect(lab.model.settings).toMatchObject({ replicas: 1, stabilizeIntervalMs: 2000 })
  await ok(lab, 'settings.set', { replicas: 2 })
  await ok(lab, 'settings.reset', {})
  expect(lab.model.settings.replicas).toBe(3)
})

test('after lab.reset, the new ring has the saved settings', async () => {
  await ok(lab, 'settings.set', { stabilizeIntervalMs: 900 })
  await restore()
  await ok(lab, 'lab.reset', { confirm: true })
  const { replicas, stabilizeIntervalMs, fingersOnly, periodicOnly } = lab.model.settings
  expect([replicas, stabilizeIntervalMs, fingersOnly, periodicOnly]).toEqual([3, 900, undefined, undefined])
})

test("a lesson's ring has the copies that it asks for, and the user's ring returns with its own settings", async () => {
  await restore()
  await ok(lab, 'lab.reset', { confirm: true, aside: true, replicas: 2 })
  await ok(lab, 'settings.set', { sampleKeys: 5 })
  expect(lab.model.settings.replicas).toBe(2)
  await ok(lab, 'lab.reopen', {})
  expect(ringSettings()).toMatchObject(OWN)
})

test('the copies of a temporary ring change without the saved setting', async () => {
  await ok(lab, 'settings.set', { replicas: 4 })
  await restore(true)
  expect((await ok(lab, 'settings.set', { replicas: 2, nodes: 5 })).kept).toMatchObject({ replicas: 4, nodes: 5 })
  expect(lab.model.settings.replicas).toBe(2)
  expect((await ok(lab, 'settings.reset', {})).kept.replicas).toBe(4)
  await ok(lab, 'lab.reopen', {})
  expect(lab.model.settings.replicas).toBe(4)
})
