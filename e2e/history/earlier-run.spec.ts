/** The recording that a lab has saved of an earlier run. */
import { readFile } from 'node:fs/promises'
import { expect, test } from '@playwright/test'
import { serveLab } from '../harness/lab'
import { chooseFile } from '../window/choose-file'
import { enterLab, SocketClient } from '../window/client'
import { LabWindow } from '../window/lab-window'
import { read } from '../../src/main/lab/import/read'

test(
  'Ctrl+E saves an earlier run with its recording, and a file unchanged',
  { tag: '@ci' },
  async ({ page }, { outputDir }) => {
    const serve = (sampleKeys: number) => serveLab({ nodes: 2, sampleKeys }, [], { XDG_CONFIG_HOME: outputDir })
    const first = await serve(3)
    try {
      const client = await SocketClient.open(first.origin, await enterLab(first.link, first.origin))
      await client.call('settings.set', { keepRecord: true })
      client.close()
    } finally {
      await first.stop()
    }
    const lab = await serve(0)
    try {
      await page.goto(lab.link)
      const win = new LabWindow(page)
      await win.expectIdeal(2)
      const exported = async () => {
        const download = page.waitForEvent('download')
        await page.keyboard.press('Control+e')
        return {
          name: (await download).suggestedFilename(),
          text: await readFile(await (await download).path(), 'utf8')
        }
      }
      await win.chooseFromMenu('More', 'Recordings…')
      await page.getByRole('button', { name: /^Open the run of/ }).click()
      await expect(win.button('Restore as live ring')).toBeVisible()
      const { name, text } = await exported()
      expect(name).toMatch(/\.torus\.json$/)
      const { snapshot, record } = await read('snapshot', { text })
      expect(snapshot.keys).toHaveLength(3)
      expect(record?.blocks.length).toBeGreaterThan(0)

      await chooseFile(page, () => page.keyboard.press('Control+o'), {
        name: 'mine.torus.json',
        mimeType: 'application/json',
        buffer: Buffer.from(text)
      })
      await expect(page.getByText('mine.torus.json').first()).toBeVisible()
      expect(await exported()).toEqual({ name: 'mine.torus.json', text })
    } finally {
      await lab.stop()
    }
  }
)
