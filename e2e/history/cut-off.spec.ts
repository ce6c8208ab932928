/** What the window says about work that the end of its ring cuts off, and how it cancels a restore. */
import type { SocketClient } from '../window/client'
import { expect, test } from '../window/test'
import { openFile, plainSnapshot } from './shown-ring'

/** Enough keys that a task outlasts the test, on a ring whose every message takes `LATENCY`. */
const KEYS = 20_000
const LATENCY = { from: null, to: null, ms: 100 }

const tasksOf = async (lab: SocketClient) => (await lab.call('lab.state', {})).tasks

test('a lesson names the task that it cancels, and the task stays listed', { tag: '@ci' }, async ({ win, lab }) => {
  await lab.call('latency.set', LATENCY)
  await lab.call('key.generate', { count: KEYS })
  await expect(win.messages).toContainText('Generate 20,000 keys')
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

test('Cancel stops a restore while its file is open', { tag: ['@ci', '@served'] }, async ({ win, lab }) => {
  const before = (await lab.call('lab.state', {})).keys
  const small = await plainSnapshot(lab)
  await lab.call('key.generate', { count: KEYS })
  await expect.poll(async () => (await tasksOf(lab)).map(({ state }) => state)).not.toContain('running')
  const large = await plainSnapshot(lab)
  await lab.call('snapshot.restore', { text: small, confirm: true })
  await openFile(win, large)
  await win.button('Restore as live ring').click()
  await win.page.getByRole('alertdialog').getByRole('button', { name: 'Restore', exact: true }).click()
  await win.page.getByRole('list', { name: 'Running tasks' }).getByRole('button', { name: 'Cancel' }).click()
  await expect(win.messages).toContainText('the previous ring is back')
  expect((await lab.call('lab.state', {})).keys).toBe(before)
})
