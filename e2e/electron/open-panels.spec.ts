import { expect, labState, test } from '../harness/electron'
import { LabWindow } from '../window/lab-window'
import { hashId, ownerOf, successorsOf } from '../window/ring'

test.use({ nodes: 16, sampleKeys: 200 })

const KEY = 'watermelon'

test('the Keys table and the key’s panel follow the four steps of the README', async ({ page }) => {
  const win = new LabWindow(page)
  const skip = async (): Promise<void> => {
    await page.waitForFunction(() => document.querySelector('[data-labelled]') !== null)
    await win.button('Skip').click()
  }
  /** Returns the owner. */
  const expectPlacement = async (nodes: number): Promise<string> => {
    await win.expectIdeal(nodes)
    const live = (await labState(page)).nodes.filter(({ state }) => state === 'running').map(({ id }) => id)
    const owner = ownerOf(live, hashId(KEY))
    const holders = [owner, ...successorsOf(live, owner).slice(0, 2)].map((id) => id.slice(0, 4))
    const cells = win.rows('Keys').getByRole('gridcell')
    await expect(cells.nth(2)).toHaveText(owner.slice(0, 4))
    await expect(cells.nth(3)).toHaveText(holders.join(' '))
    await expect(win.inspector.locator('.facts').getByRole('button', { name: /^Node / })).toHaveText([
      owner.slice(0, 4),
      ...holders
    ])
    await expect(win.inspector.getByRole('region', { name: 'Copies' }).getByRole('listitem')).toHaveCount(3)
    await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText('green')
    return owner
  }

  await expect(win.health).toContainText('200 keys')
  await win.showTab('Keys')
  await page.getByRole('searchbox', { name: 'Search keys' }).fill(KEY)
  await win.request('Put', KEY, { value: 'green' })
  await win.rows('Keys').filter({ hasText: KEY }).click()
  await win.inspector.getByRole('button', { name: 'Pin the inspector' }).click()
  await expectPlacement(16)

  await win.button('Add node').click()
  await skip()
  const owner = await expectPlacement(17)

  await win.click(owner)
  await page.keyboard.press('x')
  await skip()
  expect(await expectPlacement(16)).not.toBe(owner)

  await win.request('Get', KEY)
  await expect(win.outcome).toContainText('found at')
  await expectPlacement(16)
})
