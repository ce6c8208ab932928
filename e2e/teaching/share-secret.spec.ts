/** The share dialog offers only the choices that the lab follows. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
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
      await expect(form.getByRole('checkbox', { name: 'Save this address' })).toHaveCount(hasFile ? 1 : 0)
    } finally {
      await lab.stop()
    }
  })

test('with --share-secret, a start that does not save its address leaves the settings folder alone', async ({
  page
}, info) => {
  const folder = info.outputPath('torus-lab')
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${folder}/share-secret`, 'secret-of-another-link')
  const flags = ['--share', '127.0.0.1:0', '--share-secret', info.outputPath('secret')]
  const lab = await serveLab({ nodes: 2, sampleKeys: 2 }, flags, { XDG_CONFIG_HOME: info.outputDir })
  try {
    await page.goto(lab.link)
    const win = new LabWindow(page)
    await page.getByRole('group', { name: 'Sharing' }).getByRole('button', { name: 'Stop sharing' }).click()
    await win.chooseFromMenu('More', 'Share this ring…')
    const form = win.dialog('Share this ring')
    await form.getByRole('combobox', { name: 'Address' }).click()
    await page.getByRole('option', { name: /^127\.0\.0\.1/ }).click()
    await form.getByLabel('Port').fill('0')
    await form.getByRole('checkbox', { name: 'Save this address' }).uncheck()
    await form.getByRole('button', { name: 'Start sharing' }).click()
    await expect(page.getByRole('img', { name: 'QR code of the link' })).toBeVisible()
    expect(readdirSync(folder).filter((name) => name.startsWith('share-'))).toEqual(['share-secret'])
  } finally {
    await lab.stop()
  }
})
