/** Answers the browser's file picker. */
import type { FileChooser, Page } from '@playwright/test'

type Files = Parameters<FileChooser['setFiles']>[0]

/** Chooses `file` in the picker that `open` opens. */
export async function chooseFile(page: Page, open: () => Promise<unknown>, file: Files): Promise<void> {
  const chooser = page.waitForEvent('filechooser')
  // Playwright does not wait until the page intercepts pickers, and a busy page handles input before that request.
  await page.evaluate(() => undefined)
  await open()
  // oxlint-disable-next-line no-restricted-properties -- the one permitted use
  await (await chooser).setFiles(file)
}
