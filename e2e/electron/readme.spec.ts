/** The README's four steps in the desktop app, on a laptop's screen and with the default slow motion. */
import { expect, labState, setContentSize, test } from '../harness/electron'
import { contentsOf, play, pointerSteps, type Steps } from '../harness/readme-steps'
import { rewind } from '../history/shown-ring'
import { LabWindow } from '../window/lab-window'
import { putTenKeys } from '../window/put-form'

test.use({ nodes: 16, sampleKeys: 200 })

test.beforeEach(async ({ desktop, page }) => {
  await setContentSize(desktop, 1366, 768)
  await expect.poll(() => page.evaluate(() => [innerWidth, innerHeight])).toEqual([1366, 768])
  await new LabWindow(page).expectIdeal(16)
  await expect.poll(async () => (await labState(page)).keys).toBe(200)
})

test('the README’s steps work with a drifting pointer', { tag: '@ci' }, async ({ page }) => {
  const win = new LabWindow(page)
  await play(win, pointerSteps(win), 'watermelon', 'green')
})

test('the README’s steps work again after a lesson and a rewind', async ({ page }) => {
  const win = new LabWindow(page)
  await play(win, pointerSteps(win), 'watermelon', 'green')

  await win.barButton('Lessons').click()
  await win.button('Start: Hashing on a circle').click()
  await win.button('Begin').click()
  await expect(page.getByRole('region', { name: /^Lesson: / })).toContainText('Answer first')
  await rewind(win)
  await win.button('Close the lesson').click()
  await expect(win.messages).toContainText('Your ring is back')
  await win.button('Close the lessons').click()
  await win.expectIdeal(16)
  await rewind(win)
  await win.banner.getByRole('button', { name: 'Return to live' }).click()

  await page.getByRole('form', { name: 'Request' }).getByLabel('Key', { exact: true }).clear()
  await play(win, pointerSteps(win), 'dragonfruit', 'vivid pink')
})

test('the README’s steps work twice in a row by keyboard, with two keys', { tag: '@ci' }, async ({ page }) => {
  const win = new LabWindow(page)
  const { keyboard } = page
  const press = async (...keys: string[]): Promise<void> => {
    for (const key of keys) await keyboard.press(key)
  }
  const steps = (open: string[]): Steps => ({
    put: async (key, value) => {
      await press(...open)
      await keyboard.type(key)
      await press('Tab')
      await keyboard.type(value)
      await press('Enter')
    },
    addNode: () => press('Escape', 'n'),
    crash: async (id) => {
      for (let left = 20; left > 0 && (await win.row(id).getAttribute('aria-selected')) !== 'true'; left--)
        await press('ArrowDown')
      await press('x')
    },
    get: () => press('g', 'Enter')
  })
  await play(win, steps(['p']), 'watermelon', 'green')
  // The caret is still in the key field, and Tab leads to Get. As shortcuts, these letters would delete a key.
  await play(win, steps([]), 'dragonfruit', 'vivid pink')
})

test('ten keys in a row are stored exactly, by keyboard and by mouse', async ({ page }) => {
  const win = new LabWindow(page)
  const { nodes, keys } = await contentsOf(page)
  const typed = { ...(await putTenKeys(win, 'keyboard')), ...(await putTenKeys(win, 'mouse')) }
  await expect.poll(() => contentsOf(page)).toEqual({ nodes, keys: { ...keys, ...typed } })
})
