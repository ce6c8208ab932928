/**
 * Load generation from the window: clients use the chosen nodes, results show live, and histories are checked at the
 * end.
 */
import { expectClean } from '../window/axe'
import { RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

const [A = '', B = ''] = RING_8.ids

test(
  'load is typed, started and stopped by keyboard, from the chosen nodes, and its histories are checked',
  { tag: '@ci' },
  async ({ win, lab, calls }) => {
    const { page } = win
    await win.click(A)
    await win.click(B, { modifiers: ['Shift'] })
    await page.keyboard.press('9')
    const form = page.getByRole('form', { name: 'Load' })
    const start = form.getByRole('button', { name: 'Start' })
    const keys = form.getByRole('textbox', { name: 'Number of keys' })
    await expect(form, 'a ring without a Raft group has one target').not.toContainText('Target')
    await keys.fill('0')
    await expect(form).toContainText('Number of keys is not a whole number from 1 to 10,000: 0')
    await expect(start).toBeDisabled()
    await keys.fill('7')
    await form.getByRole('textbox', { name: 'For, s' }).fill('600')
    await form.getByRole('textbox', { name: 'Requests per second' }).fill('50')
    await form.getByRole('combobox', { name: 'From' }).click()
    await page.getByRole('option', { name: 'the 2 chosen nodes' }).click()
    await keys.press('Enter')

    const seen = page.getByRole('group', { name: 'What clients see' })
    const card = seen.getByRole('region', { name: 'Load' })
    await expect(card).toHaveAttribute('data-state', 'running')
    await expect(card).toContainText(/p99[\d.]+ ms/)
    await expect(card).toContainText('stale reads0')
    await expectClean(win, 'load is running')
    await form.getByRole('button', { name: 'Stop' }).press('Enter')
    await expect(card).toHaveAttribute('data-state', 'stopped')
    await expect(page.getByTestId('load-verdict')).toContainText(
      /Linearizable: one order explains the [\d,]+ operations on 7 keys/
    )
    expect(calls.find(({ command }) => command === 'load.start')?.request).toMatchObject({ keys: 7, from: [A, B] })
    expect((await lab.call('lab.state', {})).workload).toMatchObject({ state: 'stopped', failed: 0, staleReads: 0 })
  }
)

test('a load without puts says that it proves little, and the next load does not', async ({ win, lab }) => {
  await win.page.keyboard.press('9')
  const card = win.page.getByRole('group', { name: 'What clients see' }).getByRole('region', { name: 'Load' })
  await lab.call('load.start', { mix: { get: 100, put: 0, delete: 0 }, ratePerSecond: 50, forMs: 600_000 })
  await expect(card).toContainText('A load without puts reads only its own keys')
  await lab.call('load.stop', {})
  await lab.call('load.start', { ratePerSecond: 50, forMs: 600_000 })
  await expect(card).not.toContainText('without puts')
})

test('a lost write is explained in a sentence and as client lanes with the crashes', async ({ win, lab }) => {
  await win.page.keyboard.press('9')
  const mix = { get: 95, put: 5, delete: 0 }
  await lab.call('load.start', { mix, keys: 200, inFlight: 4, forMs: 600_000 })
  const workload = async () => (await lab.call('lab.state', {})).workload
  await expect.poll(async () => (await workload())?.answered).toBeGreaterThan(2000)
  for (const node of RING_8.ids.slice(0, 4)) await lab.call('node.crash', { node, confirm: true })
  await expect.poll(async () => (await workload())?.staleReads).toBeGreaterThan(0)
  await lab.call('load.stop', {})
  const figure = win.page.getByRole('figure', { name: 'First violation' })
  await expect(figure).toContainText(/client \d found the key absent at .* no client deleted it afterwards/)
  await expect(figure.getByRole('img')).toHaveAccessibleName(/put \d+.*get: absent.*node \w+ crashed/)
  await expectClean(win, 'load is not linearizable')
})
