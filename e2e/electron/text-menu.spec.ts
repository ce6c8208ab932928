/** The native menu of a right click on text. */
import type { Menu } from 'electron'
import { expect, test } from '../harness/electron'
import { LabWindow } from '../window/lab-window'

/** In the main process: the menus that were opened. Playwright cannot see a native menu. */
declare const openedMenus: Menu[]

test.use({ nodes: 2, sampleKeys: 5 })

test('a text field has Cut, Copy and Paste, and a node keeps its own menu', async ({ page, desktop: { app } }) => {
  const win = new LabWindow(page)
  await win.expectIdeal(2)
  await app.evaluate(({ Menu }) => {
    Object.assign(globalThis, { openedMenus: [] })
    Menu.prototype.popup = function (this: Menu) {
      openedMenus.push(this)
    }
  })
  const enabledRoles = () =>
    app.evaluate(() => openedMenus.map(({ items }) => items.flatMap(({ role, enabled }) => (enabled && role) || [])))
  const choose = (role: 'cut' | 'paste') =>
    app.evaluate(({ BrowserWindow }, wanted) => {
      const [window] = BrowserWindow.getAllWindows()
      const item = openedMenus.at(-1)?.items.find((one) => one.role === wanted)
      // macOS performs these roles natively, and ignores a click from JavaScript.
      if (process.platform === 'darwin') window?.webContents[wanted]()
      else item?.click({}, window, window?.webContents)
    }, role)

  await win.ring.locator('[data-node]').first().click({ button: 'right' })
  await expect(page.getByRole('menu')).toBeVisible()
  await win.escape()

  const key = page.getByLabel('Key', { exact: true })
  await key.fill('apple')
  await key.selectText()
  await key.click({ button: 'right', position: { x: 20, y: 10 } })
  await expect.poll(enabledRoles).toEqual([expect.arrayContaining(['cut', 'copy'])])
  await choose('cut')
  await expect(key).toHaveValue('')
  await key.click({ button: 'right' })
  await expect.poll(enabledRoles).toEqual([expect.anything(), ['paste']])
  await choose('paste')
  await expect(key).toHaveValue('apple')
})
