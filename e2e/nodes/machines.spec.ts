/** Machines with several virtual nodes: added, shown on the ring, and stopped as a unit. */
import { expect, test } from '../window/test'

test(
  'machines are added, one virtual node shows the others, and the machine stops as a whole',
  { tag: '@ci' },
  async ({ win, lab }) => {
    const { page } = win
    await lab.call('lab.reset', { confirm: true, replicas: 3 })
    await lab.call('lab.start', { count: 3, places: 3, sampleKeys: 60 })
    await win.expectIdeal(9)
    await page.keyboard.press('Shift+N')
    const dialog = win.dialog('Add many nodes')
    await dialog.getByLabel('Virtual nodes each').fill('3')
    await dialog.getByLabel('Weight').fill('1000')
    await dialog.getByLabel('Number of machines').fill('1')
    await dialog.getByRole('button', { name: 'Add', exact: true }).click()
    await expect(dialog).toContainText('Weight is not from 0.1 to 100: 1000')
    await dialog.getByLabel('Weight').fill('1')
    await dialog.getByRole('button', { name: 'Add', exact: true }).click()
    await win.expectIdeal(12)

    const { nodes } = await lab.call('lab.state', {})
    const virtualNodes = nodes.filter(({ machine }) => machine === 'm2')
    expect(virtualNodes).toHaveLength(3)
    await win.select(virtualNodes[0]!.id)
    await expect(page.getByTestId('ring-machine')).toContainText('Machine 2')
    await win.inspector.getByRole('button', { name: 'Machine 2 · 3 virtual nodes' }).click()
    const machines = win.inspector.getByRole('region', { name: 'Machines' })
    await expect(machines.getByRole('listitem')).toHaveCount(4)
    await expect(page.getByRole('main', { name: 'Ring' }).getByText('Virtual nodes', { exact: true })).toBeVisible()

    await win.inspector.getByRole('button', { name: 'Stop the machine' }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Crash 3 nodes' }).click()
    await win.expectIdeal(9)
    await expect(win.health).not.toContainText('lost')
  }
)
