/** The HTML files on a Mac: its keys in the editor, and Safari's short-lived storage. */
import type { Page } from '@playwright/test'
import { EDITOR_URL, WEB_URL } from '../harness/web'
import { chooseFile } from '../window/choose-file'
import { dropFile } from '../window/drop'
import { EditorWindow } from '../window/editor'
import { LabWindow } from '../window/lab-window'
import { expect, test } from './test'

async function poseAsSafari(page: Page): Promise<void> {
  await page.addInitScript(() => {
    Object.defineProperties(navigator, { platform: { value: 'MacIntel' }, vendor: { value: 'Apple Computer, Inc.' } })
  })
}

test('in the editor, the key for Open and a dropped file both replace the code', async ({ page }) => {
  await poseAsSafari(page)
  await page.goto(EDITOR_URL)
  const editor = new EditorWindow(page)
  await expect(editor.button('Run')).toContainText('⌘ ↵')
  await expect(editor.button('Run')).toBeEnabled()
  await expect(page.getByText('may delete your code after seven days without a visit')).toBeVisible()
  await chooseFile(page, () => editor.code.press('Meta+o'), {
    name: 'node.py',
    mimeType: 'text/plain',
    buffer: Buffer.from('chosen = 1')
  })
  await expect(editor.code).toHaveText('chosen = 1')
  await dropFile(editor.code, 'node.txt', 'dropped = 1')
  await expect(editor.code).toHaveText('dropped = 1')

  await editor.code.press('Meta+k')
  await expect(page.getByRole('dialog', { name: 'Search or run a command' })).toBeVisible()
  await page.keyboard.press('Escape')
  await expect(editor.code).toHaveText('dropped = 1')
})

test('only Safari tells the student to export the results of lessons', async ({ page }) => {
  const win = new LabWindow(page)
  const lessons = page.getByRole('complementary', { name: 'Lessons' })
  await page.goto(WEB_URL)
  await win.barButton('Lessons').click()
  await expect(lessons).toContainText('Export results')
  await expect(lessons).not.toContainText('may delete')
  await poseAsSafari(page)
  await page.reload()
  await expect(win.health).toHaveAttribute('data-level', 'ideal')
  if (!(await lessons.isVisible())) await win.barButton('Lessons').click()
  await expect(lessons).toContainText('may delete your results after seven days without a visit')
})
