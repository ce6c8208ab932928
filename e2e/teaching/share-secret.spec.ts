/** The share dialog offers only the choices that the lab follows. */
import { serveLab } from '../harness/lab'
import { LabWindow } from '../window/lab-window'
import { expect, test } from '@playwright/test'

for (const hasFile of [false, true])
  test(`${hasFile ? 'with' : 'without'} --share-secret, the dialog says how to get a new link`, async ({
    page
  }, info) => {
    const flags = hasFile ? ['--share', '127.0.0.1:0', '--share-secret', info.outputPath('secret')] : []
    const lab = await serveLab({ nodes: 2, sampleKeys: 2 }, flags)
    try {
      await page.goto(lab.link)
      const win = new LabWindow(page)
      if (hasFile)
        await page.getByRole('group', { name: 'Sharing' }).getByRole('button', { name: 'Stop sharing' }).click()
      await win.chooseFromMenu('More', 'Share this ring…')
      const form = win.dialog('Share this ring')
      await expect(form).toContainText(hasFile ? 'To revoke the link, delete that file' : 'Use the same link next time')
      await expect(form.getByRole('checkbox', { name: 'Use the same link next time' })).toHaveCount(hasFile ? 0 : 1)
      await expect(form.getByRole('checkbox', { name: 'Use the same address next time' })).toHaveCount(hasFile ? 1 : 0)
    } finally {
      await lab.stop()
    }
  })
