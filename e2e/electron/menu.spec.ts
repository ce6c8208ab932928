/** The native File menu runs the window's commands. */
import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '../harness/electron'
import { LabWindow } from '../window/lab-window'

test.use({ nodes: 2, sampleKeys: 5 })

test('the File menu exports a snapshot, starts a new ring and opens a snapshot', async ({ page, desktop }) => {
  const choose = (label: string) =>
    desktop.app.evaluate(({ Menu }, wanted) => {
      const file = Menu.getApplicationMenu()?.items.find((menu) => menu.label === '&File')
      file?.submenu?.items.find((item) => item.label === wanted)?.click()
    }, label)
  const win = new LabWindow(page)
  await win.expectIdeal(2)

  await choose('&Export snapshot…')
  const exported = () => readdirSync(desktop.downloads).filter((name) => name.endsWith('.torus.json'))
  await expect.poll(exported).toHaveLength(1)
  const file = join(desktop.downloads, exported()[0] ?? '')
  await expect(() => expect(JSON.parse(readFileSync(file, 'utf8')).keys).toHaveLength(5)).toPass()

  await choose('&New ring…')
  const dialog = page.getByRole('dialog', { name: 'New ring' })
  await dialog.getByRole('button', { name: 'Cancel' }).click()
  await expect(dialog).toBeHidden()

  await desktop.app.evaluate(({ dialog }, path) => {
    dialog.showOpenDialog = async () => ({ canceled: false, filePaths: [path] })
  }, file)
  await choose('&Open…')
  await expect(win.banner).toContainText(`Viewing ${exported()[0]}`)
})
