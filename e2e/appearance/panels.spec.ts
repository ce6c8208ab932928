/** The panel that the user asked for last is the one shown. */
import type { Locator } from '@playwright/test'
import type { LabWindow } from '../window/lab-window'
import { RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

const [A = ''] = RING_8.ids

/** Something in the panel that each button of the bottom bar opens. */
const contentsOf = (win: LabWindow): Record<string, Locator> => ({
  Lessons: win.button('Start: Hashing on a circle'),
  Experiments: win.page.getByRole('button', { name: /^Partition the network/ }),
  Timeline: win.panel('Timeline'),
  Tables: win.rows('Nodes').first(),
  Statistics: win.panel('Statistics')
})

/** Opens each panel from its button after `prepare`, and closes it with the same button. */
async function openEach(win: LabWindow, prepare: () => Promise<void> = async () => undefined): Promise<void> {
  const contents = contentsOf(win)
  const buttons = win.page.getByRole('navigation', { name: 'Panels', exact: true }).getByRole('button')
  await expect(buttons).toHaveText(Object.keys(contents))
  for (const [name, content] of Object.entries(contents)) {
    await prepare()
    await expect(win.barButton(name)).toHaveAttribute('aria-expanded', 'false')
    await win.barButton(name).click()
    await expect(content, name).toBeInViewport()
    // Hovering fails if something covers the content.
    await content.hover()
    await win.barButton(name).click()
    await expect(content, name).toBeHidden()
  }
}

for (const [width, height] of [
  [880, 600],
  [1024, 768],
  [1366, 768],
  [1440, 900]
] as const)
  test(
    `every panel opens from its button at ${width} px, with and without a selection`,
    { tag: width === 1366 ? ['@ci'] : [] },
    async ({ win, page }) => {
      await page.setViewportSize({ width, height })
      await openEach(win)
      await page.keyboard.press('ArrowDown')
      await openEach(win, () => expect(win.inspector).toBeVisible())
      await win.button('Pin the inspector').click()
      await openEach(win, () => expect(win.inspector).toBeVisible())
    }
  )

test.describe('on a laptop', () => {
  test.use({ viewport: { width: 1366, height: 768 } })

  test('the inspector and a left panel take turns, and the selection stays', async ({ win, page }) => {
    const experiments = page.getByRole('complementary', { name: 'Experiments' })
    await win.barButton('Experiments').click()
    await win.disc(A).click()
    await expect(win.inspector).toBeVisible()
    await expect(win.barButton('Experiments')).toHaveAttribute('aria-expanded', 'false')
    await win.barButton('Experiments').click()
    await expect(experiments).toBeVisible()
    await expect(win.row(A)).toHaveAttribute('aria-selected', 'true')
    await win.click(A)
    await expect(win.inspector).toBeVisible()
    await page.keyboard.press('Shift+E')
    await expect(experiments).toBeVisible()
    await page.keyboard.press('Alt+2')
    await expect(win.inspector).toBeVisible()
  })

  test('every panel opens from What if', async ({ win, page }) => {
    const openFork = async (): Promise<void> => {
      await page.keyboard.press('f')
      await expect(page.getByRole('form', { name: 'What if' })).toBeVisible()
    }
    await openEach(win, openFork)
    // What if hides a panel that is open.
    await win.barButton('Tables').click()
    await openFork()
    await win.barButton('Tables').click()
    await expect(win.grid('Nodes')).toBeVisible()
  })

  test('Experiments opens during a lesson, which returns afterwards', async ({ win, page }) => {
    await win.barButton('Lessons').click()
    await win.button('Start: Hashing on a circle').click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }).click()
    const lesson = page.getByRole('region', { name: 'Lesson: Hashing on a circle' })
    await expect(lesson).toContainText('Answer first, then watch.')
    for (const back of [win.button('Close the experiments'), win.barButton('Lessons')]) {
      await win.barButton('Experiments').click()
      await expect(page.getByRole('complementary', { name: 'Experiments' })).toBeVisible()
      await back.click()
      await expect(lesson).toBeVisible()
    }
  })
})

test('a left panel opens in place of the details of a replay', async ({ win, lab, page }) => {
  await page.setViewportSize({ width: 880, height: 600 })
  await lab.call('node.leave', { node: A })
  await win.expectIdeal(7)
  await win.barButton('Lessons').click()
  await win.command('Replay the last change')
  await win.button('Details').click()
  await expect(page.getByRole('complementary', { name: 'Walkthrough' })).toBeVisible()
  await win.barButton('Lessons').click()
  await expect(win.button('Start: Hashing on a circle')).toBeVisible()
})
