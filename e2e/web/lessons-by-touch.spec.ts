/** Every lesson can be finished on a phone, by touch alone. */
import { expect, type Locator, type Page, test } from '@playwright/test'
import { WEB_URL } from '../harness/web'
import { LESSONS } from '../window/lessons'

const WIDTH = 390
test.use({ hasTouch: true, isMobile: true, viewport: { width: WIDTH, height: 844 }, reducedMotion: 'reduce' })

/** Gives some answer. Positions and nodes are tapped on the ring. */
async function answer(page: Page, question: Locator) {
  const option = question.locator('.lesson-options label').first()
  const number = question.getByLabel(/^Number/)
  if ((await option.count()) > 0) await option.tap()
  else if ((await number.count()) > 0) {
    await number.tap()
    await page.keyboard.insertText('1')
  } else {
    const box = (await page.locator('[data-testid=ring] [data-node][data-state=running]').first().boundingBox())!
    await page.touchscreen.tap(box.x + box.width / 2, box.y + box.height / 2)
  }
}

/**
 * Taps a button that has replaced the one tapped before. The window drops the second tap of a double tap, so this first
 * taps the lesson's step count, which does nothing.
 */
async function tapSingly(lesson: Locator, button: Locator): Promise<void> {
  await lesson.locator('.lesson-count').tap()
  await button.tap()
}

for (const name of LESSONS)
  test(`the lesson “${name}” is finished by touch`, async ({ page }) => {
    test.slow()
    const errors: Error[] = []
    page.on('pageerror', (error) => errors.push(error))
    await page.goto(`${WEB_URL}#/lesson/${name}`)
    const lesson = page.locator('section.lesson')
    const foot = lesson.locator('.lesson-foot')
    const proceed = foot.locator('.primary')
    const skip = page.getByRole('button', { name: 'Skip to live' })
    // A walkthrough takes the lesson's place on a phone, at a moment that depends on the ring.
    await page.addLocatorHandler(skip, () => skip.tap())
    // So does the inspector, when a step selects a node.
    const tab = page.locator('.pane-tab[aria-current=false]', { hasText: 'Lesson' })
    await page.addLocatorHandler(tab, () => tab.tap())

    const steps = Number(/of (\d+)/.exec(await lesson.locator('.lesson-count span').first().innerText())![1])
    for (let step = 1; step < steps; step++) {
      await expect(lesson).toContainText(`Step ${step} of`)
      await expect(foot).not.toContainText('Preparing')
      const question = lesson.getByRole('group', { name: 'Question', exact: true })
      if ((await question.count()) > 0) await answer(page, question)
      if (!/^(Next|Continue)$/.test((await proceed.textContent())!)) await tapSingly(lesson, proceed)
      await expect(proceed).toHaveText(/^(Next|Continue)$/, { timeout: 120_000 })
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(WIDTH)
      await tapSingly(lesson, proceed)
    }
    await expect(proceed).toHaveText('Check')
    for (const question of await lesson.getByRole('group', { name: /^Question \d/ }).all()) await answer(page, question)
    await tapSingly(lesson, proceed)
    await expect(foot).toContainText(/\d of \d right/)
    await tapSingly(lesson, foot.getByRole('button', { name: 'Close' }))
    await expect(lesson).toHaveCount(0)
    expect(errors).toEqual([])
  })
