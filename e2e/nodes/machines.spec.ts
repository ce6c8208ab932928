/** Machines with several places: added, seen on the ring, and stopped as one. */
import { expect, test } from '../window/test'

test('machines are added, one place shows the others, and the machine stops as a whole', async ({ win, lab }) => {
  const { page } = win
  await lab.call('lab.reset', { confirm: true, replicas: 3 })
  await lab.call('lab.start', { count: 3, places: 3, sampleKeys: 60 })
  await expect(win.health).toContainText('9 nodes · ring ideal', { timeout: 30_000 })
  await page.keyboard.press('Shift+N')
  const dialog = win.dialog('Add many nodes')
  await dialog.getByLabel('Places on each machine').fill('3')
  await dialog.getByLabel('Weight').fill('1000')
  await dialog.getByLabel('Number of machines').fill('1')
  await dialog.getByRole('button', { name: 'Add', exact: true }).click()
  await expect(dialog).toContainText('Weight is not from 0.1 to 100: 1000')
  await dialog.getByLabel('Weight').fill('1')
  await dialog.getByRole('button', { name: 'Add', exact: true }).click()
  await expect(win.health).toContainText('12 nodes · ring ideal', { timeout: 30_000 })

  const { nodes } = await lab.call('lab.state', {})
  const places = nodes.filter(({ machine }) => machine === 'm2')
  expect(places).toHaveLength(3)
  await win.select(places[0]!.id)
  await expect(page.getByTestId('ring-machine')).toContainText('Machine 2')
  await win.inspector.getByRole('button', { name: 'Machine 2 · 3 places' }).click()
  const machines = win.inspector.getByRole('region', { name: 'Machines' })
  await expect(machines.getByRole('listitem')).toHaveCount(4)
  await expect(page.getByText('Places of one machine')).toBeVisible()

  await win.inspector.getByRole('button', { name: 'Stop the machine' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Crash 3 nodes' }).click()
  await expect(win.health).toContainText('9 nodes · ring ideal', { timeout: 30_000 })
  await expect(win.health).not.toContainText('lost')
})
