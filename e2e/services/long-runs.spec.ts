/** Runs of many requests that the window sends one after another: Kademlia's Many keys, and the lookups of Traces. */
import { steadyDelay } from '../../src/shared/model/fault'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { RING_16 } from '../window/ring'
import { type Call, expect, test } from '../window/test'

test.use({ seed: RING_16 })

const countOf = (calls: readonly Call[], name: string): number => calls.filter(({ command }) => command === name).length

/** Latency makes a run last until the test has acted. */
const setLatency = (lab: SocketClient, ms: number) =>
  ms === 0 ? lab.call('fault.clear', {}) : lab.call('fault.set', { faults: [steadyDelay(null, null, ms)] })

async function startManyKeys(win: LabWindow, lab: SocketClient, calls: readonly Call[]): Promise<void> {
  await win.chooseFromMenu('View', 'Kademlia')
  await win.button('Compare a key').click()
  await setLatency(lab, 50)
  await win.button('Many keys').click()
  await expect.poll(() => countOf(calls, 'node.order')).toBeGreaterThan(2)
}

/** A run that went on would send several requests in the time that ten others take. */
async function expectEnded(lab: SocketClient, calls: readonly Call[]): Promise<void> {
  const answered = () => countOf(calls, 'key.lookup') + countOf(calls, 'node.order')
  const before = answered()
  for (const key of Object.keys(RING_16.keys).slice(0, 10)) await lab.call('key.lookup', { key })
  // One request may have been under way.
  expect(answered()).toBeLessThanOrEqual(before + 1)
}

test('Many keys ends when its panel closes', async ({ win, lab, calls }) => {
  await startManyKeys(win, lab, calls)
  await win.inspector.getByRole('button', { name: /^Close / }).click()
  await expect(win.inspector).toHaveCount(0)
  await expectEnded(lab, calls)
  await expect(win.inspector).toHaveCount(0)
})

test('What if opens during Many keys, and stays open', async ({ win, lab, calls }) => {
  await startManyKeys(win, lab, calls)
  await win.command('What if')
  const form = win.page.getByRole('form', { name: 'What if' })
  await expect(form).toBeVisible()
  await expectEnded(lab, calls)
  await expect(form).toBeVisible()
})

test('What if stays open while the lookups of Traces go on', async ({ win, lab, calls }) => {
  await setLatency(lab, 100)
  await win.showTab('Traces')
  await win.page.getByRole('radio', { name: 'Hops' }).click()
  await win.button('Look up 1,000 ids').click()
  await win.command('What if')
  const form = win.page.getByRole('form', { name: 'What if' })
  await expect(form).toBeVisible()
  const before = countOf(calls, 'key.lookup')
  await expect.poll(() => countOf(calls, 'key.lookup')).toBeGreaterThan(before + 32)
  await expect(form).toBeVisible()
})
