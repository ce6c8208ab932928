/** Toasts leave the buttons under the ring uncovered. */
import type { Locator } from '@playwright/test'
import { chooseFile } from '../window/choose-file'
import { expect, test } from '../window/test'

test.use({ messageMs: 5000 })

/** Whether two elements overlap; null if one is not on the screen. */
async function overlap(one: Locator, other: Locator): Promise<boolean | null> {
  const [a, b] = [await one.boundingBox(), await other.boundingBox()]
  if (a === null || b === null) return null
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height
}

for (const [width, height] of [
  [1366, 768],
  [880, 600],
  [390, 844]
] as const)
  test(`a toast covers neither Skip nor Replay at ${width} × ${height}`, async ({ win, page }) => {
    await page.setViewportSize({ width, height })
    // An error stays until it is dismissed.
    await chooseFile(page, () => page.keyboard.press('ControlOrMeta+o'), {
      name: 'broken.torus.json',
      mimeType: 'application/json',
      buffer: Buffer.from('{')
    })
    await expect(win.messages.locator('[data-tone=bad]')).toBeVisible()
    await page.keyboard.press('n')
    for (const name of ['Skip', 'Replay step by step', /^(Skip to live|Close)$/]) {
      const button = page.getByTestId('stage').getByRole('button', { name })
      await expect.poll(() => overlap(win.messages, button), { message: String(name) }).toBe(false)
      await button.click()
    }
  })
