/** The caption under the ring in an opened snapshot and on a narrow stage, and the framing of exported pictures. */
import { readFile } from 'node:fs/promises'
import sharp from 'sharp'
import { chooseFile } from '../window/choose-file'
import type { LabWindow } from '../window/lab-window'
import { idOf } from '../window/ring'
import { expect, test } from '../window/test'

test('the caption of a snapshot keeps its time apart from its text', async ({ win, lab, page }) => {
  await lab.call('node.leave', { node: idOf('8f22') })
  await expect(win.outcome).toContainText('8f22 left')
  const buffer = Buffer.from(JSON.stringify(await lab.call('snapshot.export', {})))
  await chooseFile(page, () => win.chooseFromMenu('More', 'Open snapshot…'), {
    name: 'left.torus.json',
    mimeType: 'application/json',
    buffer
  })
  await expect(win.banner).toContainText('left.torus.json')
  await expect(win.outcome).toHaveText(/^[\d:]+\.\d+ 8f22 left/, { useInnerText: true })
})

test('the narrow caption of a phone keeps Replay', async ({ win, lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 })
  await lab.call('node.leave', { node: idOf('8f22') })
  await expect(win.outcome).toContainText('8f22 left')
  const replay = win.outcome.getByRole('button', { name: 'Replay' })
  await expect(replay).toBeInViewport({ ratio: 1 })
  await replay.click()
  await expect(page.getByRole('group', { name: 'Walkthrough: 8f22 leaves' })).toBeVisible()
})

async function exported(win: LabWindow, menu: string, item: RegExp): Promise<Buffer> {
  const download = win.page.waitForEvent('download')
  await win.chooseFromMenu(menu, item)
  return readFile(await (await download).path())
}

/** How far the middle of the drawing is from that of the picture, as a share of its width. */
async function offCentre(picture: Buffer): Promise<number> {
  const { width, height } = await sharp(picture).metadata()
  // A band through the ring, clear of the title and the legend.
  const band = { left: 0, top: Math.round(height * 0.3), width, height: Math.round(height * 0.3) }
  const cut = await sharp(picture).extract(band).png().toBuffer()
  const { info } = await sharp(cut).trim().toBuffer({ resolveWithObject: true })
  return Math.abs((info.width / 2 - (info.trimOffsetLeft ?? 0)) / width - 0.5)
}

test('an exported picture or animation has the ring in its middle, although a panel is open', async ({
  win,
  lab,
  page
}) => {
  await page.emulateMedia({ reducedMotion: 'reduce' })
  await lab.call('node.leave', { node: idOf('8f22') })
  await win.select(idOf('47d0'))
  expect(await offCentre(await exported(win, 'More', /picture as PNG/))).toBeLessThan(0.04)
  await win.outcome.getByRole('button', { name: 'Replay' }).click()
  const gif = await exported(win, 'Export the walkthrough', /^An animation/)
  expect(await offCentre(gif)).toBeLessThan(0.04)
})
