/** The main workflow in the HTML file. */
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { useRing } from '../harness/main-job'
import { WEB_FILE } from '../harness/web'
import { expect, test } from './test'

test('the main job, in a file copied alone to an empty folder', { tag: '@ci' }, async ({ win, lab }, { outputDir }) => {
  const { page } = win
  mkdirSync(outputDir, { recursive: true })
  copyFileSync(WEB_FILE, `${outputDir}/copy.html`)
  await page.goto(pathToFileURL(`${outputDir}/copy.html`).href)
  await expect(page.getByRole('contentinfo')).toContainText('Network in memory')
  await useRing(win, () => lab.call('lab.state', {}))

  await test.step('a snapshot is downloaded, and a second worker reads it', async () => {
    await win.escape()
    const download = page.waitForEvent('download')
    await page.keyboard.press('Control+e')
    const text = readFileSync(await (await download).path(), 'utf8')
    const { snapshot, warning } = await lab.call('snapshot.read', { text })
    expect(warning).toBeUndefined()
    expect(snapshot.nodes).toHaveLength(17)
    expect(snapshot.keys.find(({ key }) => key === 'desktop')?.value).toBe('works')
  })
})
