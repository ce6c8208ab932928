import { expect, test } from '@playwright/test'
import { chooseFile } from './choose-file'

test('chooseFile answers every picker that a key opens on a busy page', { tag: '@ci' }, async ({ page }) => {
  await page.setContent('<input type="file">')
  const input = page.locator('input')
  await input.evaluate((element: HTMLInputElement) => addEventListener('keydown', () => element.click()))
  for (let round = 0; round < 50; round++) {
    await page.evaluate(() => {
      setTimeout(() => {
        const endMs = performance.now() + 30
        while (performance.now() < endMs);
      })
    })
    const file = { name: `${round}.txt`, mimeType: 'text/plain', buffer: Buffer.from('text') }
    await chooseFile(page, () => page.keyboard.press('o'), file)
    await expect(input).toHaveValue(`C:\\fakepath\\${file.name}`)
  }
})
