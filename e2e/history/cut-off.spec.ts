/** What the window says about work that the end of its ring cuts off, and how it cancels a restore. */
import { steadyDelay } from '../../src/shared/model/fault'
import type { LabWindow } from '../window/lab-window'
import { RING_8, sampleKeys, snapshotOf } from '../window/ring'
import { expect, test } from '../window/test'
import { openFile } from './shown-ring'

/** Enough keys that a task outlasts the test, on a ring whose every message takes `LATENCY`. */
const KEYS = 20_000
const LATENCY = { faults: [steadyDelay(null, null, 50)] }

const tasksIn = ({ page }: LabWindow) => page.getByRole('list', { name: 'Running tasks' })

test('a lesson names the task that it cancels, and the task stays listed', { tag: '@ci' }, async ({ win, lab }) => {
  await lab.call('fault.set', LATENCY)
  await lab.call('key.generate', { count: KEYS })
  await expect(tasksIn(win)).toContainText('Generate 20,000 keys')
  await win.command('Copies and quorums')
  const question = win.page.getByRole('alertdialog')
  await expect(question).toContainText('This cancels “Generate 20,000 keys”.')
  await expect(question).not.toContainText('unchanged')
  await win.button('Begin').click()
  const words = /Generate 20,000 keys: cancelled after [\d,]+, because the ring was set aside/
  await expect(win.messages).toContainText(words)
  await win.button('Close the lesson').click()
  await expect(win.messages).toContainText('Your ring is back')
  await win.showTab('Keys')
  await expect(win.panel('Keys').getByRole('alert')).toContainText(words)
})

for (const table of ['closed', 'open'])
  test(`Cancel stops a restore while the Keys table is ${table}`, { tag: ['@ci', '@served'] }, async ({ win, lab }) => {
    await openFile(win, JSON.stringify(snapshotOf({ ...RING_8, keys: sampleKeys(KEYS) })))
    if (table === 'open') await win.showTab('Keys')
    await win.button('Restore as live ring').click()
    await win.page.getByRole('alertdialog').getByRole('button', { name: 'Restore', exact: true }).click()
    const isFilling = async () => (await lab.call('lab.state', {})).tasks.some(({ state }) => state === 'running')
    await expect.poll(isFilling, { intervals: [10] }).toBe(true)
    await lab.call('fault.set', LATENCY)
    await expect(tasksIn(win).getByRole('progressbar')).toBeVisible()
    await tasksIn(win).getByRole('button', { name: 'Cancel' }).click()
    await expect(win.messages).toContainText('Restore cancelled. Your ring is back.')
    await expect(win.page.getByText('failed')).toHaveCount(0)
    expect((await lab.call('lab.state', {})).keys).toBe(60)
  })

test('the return of the ring after a cancelled restore offers no Cancel', { tag: '@served' }, async ({ win, lab }) => {
  const large = JSON.stringify(snapshotOf({ ...RING_8, keys: sampleKeys(KEYS) }))
  await lab.call('snapshot.restore', { text: large, confirm: true })
  const running = async () => (await lab.call('lab.state', {})).tasks.find(({ state }) => state === 'running')?.task
  const restored = lab.call('snapshot.restore', { text: large, confirm: true }).catch(() => 'cancelled')
  await expect.poll(running, { intervals: [10] }).toBeDefined()
  const first = await running()
  await lab.call('task.cancel', { task: first ?? '' })
  await expect.poll(async () => ((await running()) ?? first) !== first, { intervals: [10] }).toBe(true)
  await lab.call('fault.set', LATENCY)
  await expect(tasksIn(win)).toContainText('Bringing your ring back')
  await expect(tasksIn(win).getByRole('button')).toHaveCount(0)
  await lab.call('fault.clear', {})
  expect([await restored, (await lab.call('lab.state', {})).keys]).toEqual(['cancelled', KEYS])
})
