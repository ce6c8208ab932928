/** The HTML file in two tabs, with other keyboard layouts, and with a panel that fails. */
import { readFile } from 'node:fs/promises'
import { expect, type Page, test } from '@playwright/test'
import { WEB_URL } from '../harness/web'
import { LabWindow } from '../window/lab-window'

async function open(page: Page, hash = '') {
  await page.goto(WEB_URL + hash)
  const win = new LabWindow(page)
  await expect(win.health).toContainText('ring ideal')
  return win
}

test('two tabs keep each other’s lesson answers', async ({ context }) => {
  const first = await open(await context.newPage(), '#/lesson/hashing')
  const second = await open(await context.newPage(), '#/lesson/modulo')
  await first.page.getByLabel('Position, in hex').fill('2c00')
  await first.button('Show').click()
  await expect(first.page.getByText('1 of 1 right')).toBeVisible()
  await second.page.getByLabel('About half').check()
  await second.button('Answer').click()
  await expect(second.page.getByText('0 of 1 right')).toBeVisible()
  await Promise.all([first.page.close(), second.page.close()])

  const third = await open(await context.newPage())
  await third.barButton('Lessons').click()
  const download = third.page.waitForEvent('download')
  await third.button('Export results').click()
  const csv = await readFile(await (await download).path(), 'utf8')
  expect(csv).toContain(',hashing,')
  expect(csv).toContain(',modulo,')
})

test('a bracket typed with Option or AltGr steps back to an event', async ({ page }) => {
  await open(page)
  const german = { Option: { code: 'Digit5', altKey: true }, AltGr: { code: 'Digit8', altKey: true, ctrlKey: true } }
  for (const [modifier, keys] of Object.entries(german)) {
    await page.locator('body').dispatchEvent('keydown', { key: '[', ...keys })
    await expect(page.getByTestId('live-pill'), modifier).toHaveText('PAST')
    await page.keyboard.press('l')
    await expect(page.getByTestId('live-pill')).toHaveText('LIVE')
  }
})

test('a panel that throws shows an error, and the rest of the window keeps working', async ({ page }) => {
  const win = await open(page)
  // Of all panels, only Build Chord asks for the operating system.
  await page.evaluate(() => {
    const { includes } = String.prototype
    String.prototype.includes = function (this: string, text: string, from?: number) {
      if (text === 'Windows') throw new Error('injected failure')
      return includes.call(this, text, from)
    }
  })
  await win.chooseFromMenu('More', 'Build Chord')
  await expect(page.getByRole('alert')).toContainText('Build Chord cannot be shown: injected failure')
  await win.button('Add node').click()
  await win.expectIdeal(17)
})
